package io.millrace.broker.replica;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.control.IsrChange;
import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ImageChangedException;
import io.millrace.broker.metadata.Images;
import io.millrace.broker.metadata.MetadataRecord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Periodically checks every partition that this node leads for an ISR shrink or an ISR expansion, and commits all
 * changes to the metadata quorum in one batch. Also gives up leadership of partitions whose disk accepts no writes.
 */
final class IsrWishes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(IsrWishes.class);
    private static final long INTERVAL_MILLIS = 200;

    private final int self;
    private final Images images;
    private final Supplier<Collection<Leadership>> leaderships;
    private final CountDownLatch closing = new CountDownLatch(1);

    IsrWishes(int self, Images images, Supplier<Collection<Leadership>> leaderships) {
        this.self = self;
        this.images = images;
        this.leaderships = leaderships;
        Thread.ofVirtual().name("ISR updater").start(this::work);
    }

    private void work() {
        try {
            while (!closing.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                try {
                    look();
                } catch (RuntimeException e) {
                    LOG.error("ISR check failed, will retry: {}", e.getMessage(), e);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void look() {
        leaderships.get().stream().filter(leadership -> !leadership.log().takesRecords()).forEach(this::handOver);
        Map<IsrChangeRequest, Leadership> wishes = new LinkedHashMap<>();
        leaderships.get().forEach(leadership -> leadership.wish().ifPresent(wish -> wishes.put(wish, leadership)));
        if (!wishes.isEmpty()) {
            answers(wishes.keySet()).forEach((wish, error) -> wishes.get(wish).answered(wish, error));
        }
    }

    private void handOver(Leadership leadership) {
        ClusterImage now = images.image();
        List<MetadataRecord> records = now.topic(leadership.log().topicId()).map(topic -> DiskFailure.withdraw(now, topic,
                leadership.log().topicPartition().partition(), self, !leadership.log().isOnline())).orElse(List.of());
        try {
            if (!records.isEmpty()) {
                images.commit(now, records);
                LOG.warn("{}: this node's disk accepts no writes; leadership moved to another node", leadership.log().topicPartition());
            }
        } catch (ImageChangedException | KafkaException e) {
            LOG.debug("{}: cannot move leadership now, will retry: {}", leadership.log().topicPartition(), e.toString());
        }
    }

    private Map<IsrChangeRequest, Errors> answers(Collection<IsrChangeRequest> wishes) {
        while (true) {
            ClusterImage now = images.image();
            Map<IsrChangeRequest, Errors> answers = new LinkedHashMap<>();
            List<MetadataRecord> records = new ArrayList<>();
            for (IsrChangeRequest wish : wishes) {
                Decision decision = IsrChange.decide(now, wish);
                answers.put(wish, decision.error());
                records.addAll(decision.records());
            }
            try {
                if (!records.isEmpty()) {
                    images.commit(now, records);
                }
                return answers;
            } catch (ImageChangedException e) {
                LOG.trace("{}", e.getMessage());
            } catch (KafkaException e) {
                LOG.warn("ISR change for {} partitions was not confirmed by the metadata quorum: {}", wishes.size(), e.getMessage());
                wishes.forEach(wish -> answers.put(wish, Errors.REQUEST_TIMED_OUT));
                return answers;
            }
        }
    }

    @Override
    public void close() {
        closing.countDown();
    }
}
