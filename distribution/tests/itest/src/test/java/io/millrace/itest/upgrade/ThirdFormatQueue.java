package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * The queue of {@link ThirdFormat}: the share group {@code workers} on the topic {@code tasks}. The value of each
 * record says what had happened to it when the nodes stopped.
 */
record ThirdFormatQueue(ArchivedCluster cluster, ArchivedTopics topics) {

    private static final String GROUP = "workers";
    private static final String TOPIC = "tasks";
    private static final String RETRIED = "released twice, then locked";

    /** Returns the members that hold the locks. The nodes must stop before these expire, which takes a minute. */
    List<KafkaShareConsumer<String, String>> write() throws Exception {
        topics.create(TOPIC);
        cluster.command(
                "group", "config", GROUP, "share.auto.offset.reset=earliest", "share.record.lock.duration.ms=60000");
        topics.send(List.of(
                task("accepted"),
                task("delayed for centuries", Instant.parse("2500-01-01T00:00:00Z")),
                task("accepted behind a delayed one"),
                task("delayed until after the stop", Instant.now().plusSeconds(60)),
                task("rejected"),
                task(RETRIED)));
        KafkaShareConsumer<String, String> first = member();
        receive(first, 5, record -> switch (record.value()) {
            case RETRIED -> AcknowledgeType.RELEASE;
            case "rejected" -> AcknowledgeType.REJECT;
            default -> AcknowledgeType.ACCEPT;
        });
        lock(first, RETRIED + ": 3");
        topics.send(List.of(task("locked")));
        KafkaShareConsumer<String, String> second = member();
        lock(second, "locked: 1");
        return List.of(first, second);
    }

    private void lock(KafkaShareConsumer<String, String> member, String delivery) throws Exception {
        List<String> deliveries = new ArrayList<>();
        cluster.await(delivery, () -> {
            member.poll(Duration.ofMillis(50)).forEach(record -> deliveries.add(describe(record)));
            return !deliveries.isEmpty();
        });
        assertThat(deliveries).containsExactly(delivery);
    }

    void verify() throws Exception {
        topics.send(List.of(task("new")));
        try (KafkaShareConsumer<String, String> member = member();
                Admin admin = topics.admin()) {
            // An attempt that a restart interrupts does not count.
            assertThat(drain(member, admin, 4))
                    .containsExactlyInAnyOrder(
                            "delayed until after the stop: 1", RETRIED + ": 3", "locked: 1", "new: 1");
            topics.send(List.of(task("last")));
            assertThat(drain(member, admin, 1)).containsExactly("last: 1");
            assertThat(unfinished(admin).startOffset()).as("the delayed record").isEqualTo(1);
        }
    }

    /**
     * Accepts at least that many records, until only the delayed one is left. Leadership returns to the preferred replica
     * soon after the start, which can fail an acknowledgement. Only then may a record come again, and it is listed once.
     */
    private List<String> drain(KafkaShareConsumer<String, String> member, Admin admin, int count) throws Exception {
        List<String> deliveries = new ArrayList<>();
        Set<Long> unconfirmed = new HashSet<>();
        cluster.await(count + " accepted records", () -> {
            ConsumerRecords<String, String> records = member.poll(Duration.ofMillis(50));
            for (ConsumerRecord<String, String> record : records) {
                if (!unconfirmed.remove(record.offset())) {
                    deliveries.add(describe(record));
                }
                member.acknowledge(record, AcknowledgeType.ACCEPT);
            }
            if (member.commitSync().values().stream().anyMatch(Optional::isPresent)) {
                records.forEach(record -> unconfirmed.add(record.offset()));
            }
            return deliveries.size() >= count && unfinished(admin).lag().equals(Optional.of(1L));
        });
        return deliveries;
    }

    /** The share coordinator moves as well, and until it has loaded, the response lacks the partition. */
    private SharePartitionOffsetInfo unfinished(Admin admin) throws Exception {
        AtomicReference<SharePartitionOffsetInfo> found = new AtomicReference<>();
        cluster.await("the group's offsets", () -> {
            found.set(admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(GROUP)
                    .get()
                    .get(new TopicPartition(TOPIC, 0)));
            return found.get() != null;
        });
        return found.get();
    }

    private KafkaShareConsumer<String, String> member() {
        KafkaShareConsumer<String, String> member = new KafkaShareConsumer<>(
                topics.settings(
                        Map.of("group.id", GROUP, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", "50")),
                new StringDeserializer(),
                new StringDeserializer());
        member.subscribe(List.of(TOPIC));
        return member;
    }

    /** Answers at least that many deliveries. */
    private void receive(
            KafkaShareConsumer<String, String> member,
            int count,
            Function<ConsumerRecord<String, String>, AcknowledgeType> answer)
            throws Exception {
        List<String> deliveries = new ArrayList<>();
        cluster.await(count + " deliveries", () -> {
            for (ConsumerRecord<String, String> record : member.poll(Duration.ofMillis(50))) {
                deliveries.add(describe(record));
                member.acknowledge(record, answer.apply(record));
            }
            assertThat(member.commitSync().values()).allMatch(Optional::isEmpty);
            return deliveries.size() >= count;
        });
    }

    private static String describe(ConsumerRecord<String, String> record) {
        return record.value() + ": " + record.deliveryCount().orElseThrow();
    }

    private static ProducerRecord<String, String> task(String value) {
        return new ProducerRecord<>(TOPIC, value);
    }

    private static ProducerRecord<String, String> task(String value, Instant deliverAt) {
        ProducerRecord<String, String> task = task(value);
        task.headers()
                .add(
                        "millrace.deliver.at",
                        Long.toString(deliverAt.toEpochMilli()).getBytes(StandardCharsets.UTF_8));
        return task;
    }
}
