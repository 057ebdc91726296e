package io.millrace.broker.replica;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.control.IsrChange;
import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ImageChangedException;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks the supplied leaders for an ISR shrink or an ISR expansion, and commits all changes to the
 * metadata quorum in one batch. Also gives up leadership of partitions whose disk accepts no writes.
 */
final class IsrUpdater implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IsrUpdater.class);
    private static final long INTERVAL_MILLIS = 200;

    private final int self;
    private final Images images;
    private final Supplier<Collection<LeaderReplica>> leaders;
    private final CountDownLatch closing = new CountDownLatch(1);

    IsrUpdater(int self, Images images, Supplier<Collection<LeaderReplica>> leaders) {
        this.self = self;
        this.images = images;
        this.leaders = leaders;
        Thread.ofVirtual().name("ISR updater").start(this::run);
    }

    private void run() {
        try {
            while (!closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    check();
                } catch (RuntimeException e) {
                    LOG.error("ISR check failed, will retry: {}", e.getMessage(), e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() {
        leaders.get().stream().filter(leader -> !leader.log().takesRecords()).forEach(this::resign);
        Map<IsrChangeRequest, LeaderReplica> requests = new LinkedHashMap<>();
        leaders.get().forEach(leader -> leader.proposeIsrChange().ifPresent(request -> requests.put(request, leader)));
        if (!requests.isEmpty()) {
            commit(requests.keySet())
                    .forEach((request, error) -> requests.get(request).onIsrChangeResponse(request, error));
        }
    }

    private void resign(LeaderReplica leader) {
        ClusterImage image = images.image();
        List<MetadataRecord> records = image.topic(leader.log().topicId())
                .map(topic -> DiskFailure.withdraw(
                        image,
                        topic,
                        leader.log().topicPartition().partition(),
                        self,
                        !leader.log().isOnline()))
                .orElse(List.of());
        try {
            if (!records.isEmpty()) {
                images.commit(image, records);
                LOG.warn(
                        "{}: this node's disk accepts no writes; leadership moved to another node",
                        leader.log().topicPartition());
            }
        } catch (ImageChangedException | KafkaException e) {
            LOG.debug(
                    "{}: cannot move leadership now, will retry: {}",
                    leader.log().topicPartition(),
                    e.toString());
        }
    }

    private Map<IsrChangeRequest, Errors> commit(Collection<IsrChangeRequest> requests) {
        while (true) {
            ClusterImage image = images.image();
            Map<IsrChangeRequest, Errors> results = new LinkedHashMap<>();
            List<MetadataRecord> records = new ArrayList<>();
            for (IsrChangeRequest request : requests) {
                Decision decision = IsrChange.decide(image, request);
                results.put(request, decision.error());
                records.addAll(decision.records());
            }
            try {
                if (!records.isEmpty()) {
                    images.commit(image, records);
                    describeShrinks(image, records).ifPresent(LOG::info);
                }
                return results;
            } catch (ImageChangedException e) {
                LOG.trace("{}", e.getMessage());
            } catch (KafkaException e) {
                LOG.warn(
                        "ISR change for {} partitions was not confirmed by the metadata quorum: {}",
                        requests.size(),
                        e.getMessage());
                requests.forEach(request -> results.put(request, Errors.REQUEST_TIMED_OUT));
                return results;
            }
        }
    }

    /** Returns one line for the whole batch, which may have thousands of partitions. */
    static Optional<String> describeShrinks(ClusterImage before, List<MetadataRecord> records) {
        List<String> shrinks = new ArrayList<>();
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.PartitionSet set) {
                TopicImage topic = before.topic(set.topic()).orElseThrow();
                PartitionState old = before.partition(topic, set.index());
                PartitionState next = set.state();
                // A completed reassignment removes replicas that do not lag.
                if (old.isr().stream()
                        .anyMatch(node ->
                                next.replicas().contains(node) && !next.isr().contains(node))) {
                    shrinks.add("%s-%d from %s to %s".formatted(topic.name(), set.index(), old.isr(), next.isr()));
                }
            }
        }
        return shrinks.stream()
                .findFirst()
                .map(first -> "Shrinking ISR of " + first
                        + (shrinks.size() > 1 ? ", and of " + (shrinks.size() - 1) + " more partitions" : "")
                        + ", because followers lag");
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
