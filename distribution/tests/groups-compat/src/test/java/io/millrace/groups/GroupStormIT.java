package io.millrace.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.serialization.LongSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** 100 members join, leave and freeze while the coordinator's node is killed again and again. */
@Tag(Suite.FAULTS)
@Timeout(900)
class GroupStormIT {

    private static final int MEMBERS = 100;
    private static final int PARTITIONS = 120;
    private static final int KILLS = Integer.getInteger("storm.kills", 3);
    private static final Duration STEP = Duration.ofSeconds(1);
    private static final Duration BETWEEN_KILLS = Duration.ofSeconds(15);
    private static final Duration CATCH_UP = Duration.ofMinutes(2);

    /** A member leaves in one of so many steps, and freezes in another. */
    private static final int STEPS_PER_FAULT = 40;

    private final StormLedger ledger = new StormLedger(System::nanoTime);
    private final Queue<Long> acknowledged = new ConcurrentLinkedQueue<>();
    private volatile MetadataResponseData metadata;
    private volatile boolean storming = true;
    private volatile boolean running = true;

    @ParameterizedTest
    @ValueSource(strings = {"consumer", "streams"})
    void noRecordIsLostAndNoPartitionHasTwoOwners(String type) throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions",
                "1",
                "group." + type + ".session.timeout.ms",
                String.valueOf(StormMember.SESSION.toMillis()));
        Random seeds = new Random(Seed.get());
        try (ExternalCluster cluster = ExternalCluster.start(null, Collections.nCopies(3, settings));
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            try (Admin admin = Admin.create(Map.of("bootstrap.servers", cluster.bootstrapServers()))) {
                admin.createTopics(List.of(new NewTopic(StormMember.TOPIC, PARTITIONS, (short) 3)))
                        .all()
                        .get();
            }
            while (metadata == null) {
                refresh(cluster);
            }
            List<Future<?>> tasks = new ArrayList<>();
            try {
                Future<?> producer = threads.submit(() -> produce(cluster));
                tasks.add(threads.submit(() -> followMetadata(cluster)));
                for (int i = 0; i < MEMBERS; i++) {
                    Random random = new Random(seeds.nextLong());
                    tasks.add(threads.submit(() -> participate(type.equals("streams"), random)));
                }
                killCoordinators(cluster);
                storming = false;
                producer.get();
                for (long end = System.nanoTime() + CATCH_UP.toNanos();
                        !ledger.hasRead(acknowledged) && System.nanoTime() < end; ) {
                    Thread.sleep(STEP);
                }
            } finally {
                storming = false;
                running = false;
            }
            for (Future<?> task : tasks) {
                task.get();
            }
        }
        System.out.println(type + ": " + acknowledged.size() + " records, " + ledger.handovers() + " handovers, "
                + ledger.lateAssignments() + " assignments later than a session");

        assertThat(ledger.violations()).isEmpty();
        assertThat(acknowledged).isNotEmpty();
        assertThat(ledger.hasRead(acknowledged))
                .as("every acknowledged record was read")
                .isTrue();
        assertThat(ledger.handovers()).isGreaterThan(PARTITIONS);
    }

    private void killCoordinators(ExternalCluster cluster) throws IOException, InterruptedException {
        for (int kill = 0; kill < KILLS; kill++) {
            Thread.sleep(BETWEEN_KILLS);
            int coordinator = metadata.topics()
                    .find(Topic.GROUP_METADATA_TOPIC_NAME)
                    .partitions()
                    .getFirst()
                    .leaderId();
            NodeProcess node = cluster.nodes().get(Math.max(coordinator, 0));
            node.kill();
            Thread.sleep(StormMember.SESSION);
            cluster.restart(node);
        }
        Thread.sleep(BETWEEN_KILLS);
    }

    private Void participate(boolean streams, Random random) throws InterruptedException {
        StormMember member = new StormMember(streams, () -> metadata, ledger);
        while (running) {
            Thread.sleep(STEP.plusMillis(random.nextInt(200)));
            member.step();
            int fault = storming ? random.nextInt(STEPS_PER_FAULT) : -1;
            if (fault == 0) {
                member.leave();
                member = new StormMember(streams, () -> metadata, ledger);
            } else if (fault == 1) {
                Thread.sleep(random.nextLong(2 * StormMember.SESSION.toMillis()));
            }
        }
        return null;
    }

    private Void produce(ExternalCluster cluster) throws InterruptedException {
        try (Producer<Long, Long> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.bootstrapServers(), "linger.ms", "200"),
                new LongSerializer(),
                new LongSerializer())) {
            for (long next = 0; storming; next++) {
                long id = next;
                producer.send(
                        new ProducerRecord<>(StormMember.TOPIC, (int) (id % PARTITIONS), null, id), (_, failure) -> {
                            if (failure == null) {
                                acknowledged.add(id);
                            }
                        });
                Thread.sleep(Duration.ofMillis(20));
            }
        }
        return null;
    }

    private Void followMetadata(ExternalCluster cluster) throws InterruptedException {
        while (running) {
            refresh(cluster);
        }
        return null;
    }

    private void refresh(ExternalCluster cluster) throws InterruptedException {
        Thread.sleep(STEP.dividedBy(2));
        for (NodeProcess node : cluster.running()) {
            try {
                MetadataResponseData latest = ExternalCluster.metadata(node);
                if (latest.topics().find(StormMember.TOPIC) != null) {
                    metadata = latest;
                    return;
                }
            } catch (UncheckedIOException _) {
                // The node is starting.
            }
        }
    }
}
