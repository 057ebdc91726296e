package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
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
            assertThat(receive(member, 4, _ -> AcknowledgeType.ACCEPT))
                    .containsExactlyInAnyOrder(
                            "delayed until after the stop: 1", RETRIED + ": 3", "locked: 1", "new: 1");
            topics.send(List.of(task("last")));
            assertThat(receive(member, 1, _ -> AcknowledgeType.ACCEPT)).containsExactly("last: 1");

            SharePartitionOffsetInfo unfinished = admin.listShareGroupOffsets(
                            Map.of(GROUP, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(GROUP)
                    .get()
                    .get(new TopicPartition(TOPIC, 0));
            assertThat(unfinished.startOffset()).as("the delayed record").isEqualTo(1);
            assertThat(unfinished.lag()).contains(1L);
        }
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

    /** Answers at least that many deliveries, and returns each as {@code VALUE: DELIVERY_COUNT}. */
    private List<String> receive(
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
        return deliveries;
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
