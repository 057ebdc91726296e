package io.millrace.itest.queues;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A producer and share group members that join, leave and freeze. A record may be delivered more than once, but only
 * one accept of it may ever succeed: a second one means two owners, or an acknowledgement that the cluster forgot.
 */
public final class QueueWorkload implements AutoCloseable {

    static final String QUEUE = "jobs";
    static final int LOCK_MS = 3_000;
    /** The node options that the workload needs. */
    public static final List<String> OPTIONS = List.of(
            "--set",
            "group.share.record.lock.duration.ms=" + LOCK_MS,
            "--set",
            "group.share.min.record.lock.duration.ms=1000",
            "--set",
            "group.share.delivery.count.limit=25",
            "--set",
            "group.share.max.delivery.count.limit=25");

    private static final String DELIVER_AT = "millrace.deliver.at";

    private final Map<String, Object> client;
    private final int recordsPerSecond;
    private final Set<String> produced = ConcurrentHashMap.newKeySet();
    private final Set<String> processed = ConcurrentHashMap.newKeySet();
    private final Set<String> accepted = ConcurrentHashMap.newKeySet();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();
    private final LongAdder joins = new LongAdder();
    private final LongAdder freezes = new LongAdder();
    private final LongAdder redeliveries = new LongAdder();
    private final List<Thread> members = new ArrayList<>();
    private final Thread producer;
    private final Admin admin;
    private volatile boolean calm;
    private volatile boolean closed;

    QueueWorkload(String bootstrap, int partitions, int replicas, int memberCount, long seed) throws Exception {
        this(Map.of("bootstrap.servers", bootstrap), partitions, replicas, memberCount, 200, seed);
    }

    /** @param client the settings that all clients share */
    public QueueWorkload(
            Map<String, Object> client, int partitions, int replicas, int memberCount, int recordsPerSecond, long seed)
            throws Exception {
        this.client = client;
        this.recordsPerSecond = recordsPerSecond;
        this.admin = Admin.create(client);
        admin.createTopics(Set.of(new NewTopic(QUEUE, partitions, (short) replicas)))
                .all()
                .get();
        admin.incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.GROUP, QUEUE),
                        List.of(new AlterConfigOp(
                                new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET))))
                .all()
                .get();
        Random random = new Random(seed);
        for (int i = 0; i < memberCount; i++) {
            Random own = new Random(random.nextLong());
            members.add(Thread.ofPlatform().daemon().start(() -> work(own)));
        }
        producer = Thread.ofPlatform().daemon().start(() -> produce(random));
    }

    private void produce(Random random) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.put("batch.size", 1_024);
        try (var sender = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int number = 0; !calm; number++) {
                String value = "job " + number;
                ProducerRecord<String, String> record = new ProducerRecord<>(QUEUE, value, value);
                if (random.nextInt(10) == 0) {
                    record.headers()
                            .add(
                                    DELIVER_AT,
                                    Long.toString(System.currentTimeMillis() + random.nextInt(5_000))
                                            .getBytes(StandardCharsets.UTF_8));
                }
                var _ = sender.send(record, (_, failure) -> {
                    if (failure == null) {
                        produced.add(value);
                    }
                });
                if (number % 20 == 0) {
                    LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(20) / recordsPerSecond);
                }
            }
        }
    }

    private void work(Random random) {
        Map<String, Object> settings = new HashMap<>(client);
        settings.putAll(Map.of(
                "group.id",
                QUEUE,
                "share.acknowledgement.mode",
                "explicit",
                "share.acquire.mode",
                "record_limit",
                "max.poll.records",
                10,
                "fetch.max.wait.ms",
                2_000,
                "enable.metrics.push",
                false));
        while (!closed) {
            KafkaShareConsumer<String, String> member =
                    new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
            try {
                member.subscribe(List.of(QUEUE));
                joins.increment();
                for (int polls = 10 + random.nextInt(60); !closed && (calm || polls > 0); polls--) {
                    process(member, member.poll(Duration.ofSeconds(1)), random);
                }
            } catch (RuntimeException e) {
                violations.add("a member failed: " + e);
            } finally {
                // Without time to close, a member just drops its connections.
                leave(member, Duration.ofSeconds(random.nextInt(3) == 0 ? 0 : 5));
            }
        }
    }

    private static void leave(KafkaShareConsumer<?, ?> member, Duration timeout) {
        try {
            member.close(timeout);
        } catch (KafkaException _) {
            // Its node is down.
        }
    }

    private void process(
            KafkaShareConsumer<String, String> member, ConsumerRecords<String, String> records, Random random) {
        if (records.isEmpty()) {
            return;
        }
        long received = System.currentTimeMillis();
        if (!calm && random.nextInt(40) == 0) {
            freezes.increment();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(LOCK_MS + 1_000));
        }
        List<ConsumerRecord<String, String>> accepts = new ArrayList<>();
        for (ConsumerRecord<String, String> record : records) {
            Header time = record.headers().lastHeader(DELIVER_AT);
            if (time != null && Long.parseLong(new String(time.value(), StandardCharsets.UTF_8)) > received) {
                violations.add(record.value() + " was delivered early");
            }
            redeliveries.add(record.deliveryCount().orElseThrow() > 1 ? 1 : 0);
            boolean releases = !calm && random.nextInt(20) == 0;
            member.acknowledge(record, releases ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT);
            if (!releases) {
                processed.add(record.value());
                accepts.add(record);
            }
        }
        commit(member)
                .forEach((partition, failure) -> accepts.stream()
                        .filter(record -> failure.isEmpty() && record.partition() == partition.partition())
                        .filter(record -> !accepted.add(record.value()))
                        .forEach(record -> violations.add(record.value() + " at " + partition + " offset "
                                + record.offset() + " was accepted twice")));
    }

    /** Returns each partition's answer, or nothing after a timeout, which leaves the outcome unknown. */
    private static Map<TopicIdPartition, Optional<KafkaException>> commit(KafkaShareConsumer<?, ?> member) {
        try {
            return member.commitSync(Duration.ofSeconds(20));
        } catch (TimeoutException _) {
            return Map.of();
        }
    }

    public int accepted() {
        return accepted.size();
    }

    /** Lets the members finish the queue without disturbance, checks the outcome, and returns a summary. */
    String finishAndVerify(Millrace node) throws Exception {
        stopProducing();
        node.await("the group to have no lag", Duration.ofMinutes(2), this::hasNoLag);
        return verify();
    }

    public void stopProducing() throws InterruptedException {
        calm = true;
        producer.join();
    }

    /** Checks the outcome once the group has no lag, and returns a summary. */
    public String verify() throws InterruptedException {
        close();
        assertThat(violations).isEmpty();
        assertThat(produced.stream().filter(value -> !processed.contains(value)))
                .as("lost records")
                .isEmpty();
        assertThat(redeliveries.sum()).isPositive();
        return produced.size() + " records, " + accepted.size() + " answered accepts, " + redeliveries
                + " redeliveries, " + joins + " joins, " + freezes + " freezes";
    }

    public boolean hasNoLag() {
        try {
            var offsets = admin.listShareGroupOffsets(Map.of(QUEUE, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(QUEUE)
                    .get()
                    .values();
            return !offsets.isEmpty()
                    && offsets.stream()
                            .allMatch(info -> info != null && info.lag().equals(Optional.of(0L)));
        } catch (ExecutionException | InterruptedException _) {
            return false;
        }
    }

    @Override
    public void close() throws InterruptedException {
        calm = true;
        closed = true;
        for (Thread member : members) {
            member.join();
        }
        admin.close();
    }
}
