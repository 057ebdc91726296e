package io.millrace.broker;

import static io.millrace.broker.Queues.accept;
import static io.millrace.broker.Queues.receive;
import static io.millrace.broker.RestartableCluster.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.InvalidTopicException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Queues as Kafka's stock clients see them. */
@Timeout(90)
class ShareGroupsTest {

    private static final long NEXT_YEAR =
            System.currentTimeMillis() + Duration.ofDays(365).toMillis();

    private static RestartableCluster cluster;
    private static Queues queues;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableCluster(directory, 1, Map.of("group.share.min.record.lock.duration.ms", "1000"));
        queues = new Queues(cluster.node(1).advertised());
        assertThat(cluster.node(1).topicId("__share_group_state")).isEmpty();
    }

    @AfterAll
    static void stop() {
        queues.close();
        cluster.close();
    }

    private static void crash() throws Exception {
        queues.close();
        cluster.crash(1);
        cluster.start(1);
        queues = new Queues(cluster.node(1).advertised());
    }

    private static ProducerRecord<String, String> delayed(String topic, String value, Object time) {
        ProducerRecord<String, String> record = new ProducerRecord<>(topic, value);
        record.headers()
                .add("trace", new byte[3])
                .add("millrace.deliver.at", time.toString().getBytes(StandardCharsets.UTF_8));
        return record;
    }

    @Test
    void rejectedAndExhaustedRecordsReachTheDeadLetterTopicEvenIfItIsCreatedLate() throws Exception {
        queues.create(
                "jobs",
                "share.delivery.count.limit",
                "2",
                "errors.deadletterqueue.topic.name",
                "dlq.jobs",
                "errors.deadletterqueue.copy.record.enable",
                "true");
        queues.send("jobs", "ACCEPT", "REJECT", "RELEASE");
        try (var member = queues.member("jobs")) {
            assertThat(receive(member, 4, record -> AcknowledgeType.valueOf(record.value())))
                    .extracting(
                            record -> record.value() + record.deliveryCount().orElseThrow())
                    .containsExactly("ACCEPT1", "REJECT1", "RELEASE1", "RELEASE2");
            assertThat(queues.progress("jobs")).containsExactly(1L, 2L);

            queues.admin
                    .createTopics(List.of(new NewTopic("dlq.jobs", 1, (short) 1)
                            .configs(Map.of("errors.deadletterqueue.group.enable", "true"))))
                    .all()
                    .get();
            await(() -> queues.progress("jobs").equals(List.of(3L, 0L)));
        }
        assertThat(new TestClients(cluster.node(1)).read(new TopicPartition("dlq.jobs", 0), 0, 2))
                .extracting(record -> record.key() + ": " + record.value() + " "
                        + Stream.of(record.headers().toArray())
                                .map(header -> header.key().substring("__dlq.errors.".length()) + "="
                                        + new String(header.value(), StandardCharsets.UTF_8))
                                .toList())
                .containsExactly(
                        "key of REJECT: REJECT [topic=jobs, partition=0, offset=1, group=jobs, delivery.count=1,"
                                + " message=Offset rejected by client.]",
                        "key of RELEASE: RELEASE [topic=jobs, partition=0, offset=2, group=jobs, delivery.count=2,"
                                + " message=Offset delivery count exceeded the threshold.]");
    }

    @Test
    @Tag(Suite.FAULTS)
    void waitingRecordsHoldUpNoOthersAndKeepWaitingOverACrash() throws Exception {
        queues.create("mails", "share.partition.max.record.locks", "100");
        List<String> due = new ArrayList<>();
        for (String codec : List.of("none", "gzip", "lz4", "snappy", "zstd")) {
            try (var producer =
                    queues.producer("compression.type", codec, "linger.ms", "1000", "batch.size", "200000")) {
                for (int i = 0; i < 1_000; i++) {
                    producer.send(delayed("mails", "later", NEXT_YEAR + i));
                    if (i % 100 == 99) {
                        due.add(codec + i);
                        producer.send(delayed("mails", due.getLast(), i == 99 ? "tomorrow" : i));
                    }
                }
            }
        }
        try (var member = queues.member("mails")) {
            assertThat(accept(member, due.size())).isEqualTo(due);
        }
        assertThat(queues.progress("mails")).containsExactly(0L, 5_000L);

        crash();
        long soon = System.currentTimeMillis() + 700;
        try (var producer = queues.producer();
                var member = queues.member("mails")) {
            producer.send(delayed("mails", "soon", soon));
            assertThat(accept(member, 1)).containsExactly("soon");
            assertThat(System.currentTimeMillis()).isGreaterThanOrEqualTo(soon);
        }
    }

    @Test
    void offsetsCanBeResetAndDeletedOnlyWhileTheGroupIsEmpty() throws Exception {
        queues.create("reset");
        queues.send("reset", "a", "b", "c");
        Map<TopicPartition, Long> second = Map.of(new TopicPartition("reset", 0), 1L);
        try (var member = queues.member("reset")) {
            accept(member, 3);
            assertThatThrownBy(() -> queues.admin
                            .alterShareGroupOffsets("reset", second)
                            .all()
                            .get())
                    .hasCauseInstanceOf(GroupNotEmptyException.class);
        }
        queues.admin.alterShareGroupOffsets("reset", second).all().get();
        assertThat(queues.progress("reset")).containsExactly(1L, 2L);
        try (var member = queues.member("reset")) {
            assertThat(accept(member, 2)).containsExactly("b", "c");
        }
        queues.admin.deleteShareGroupOffsets("reset", Set.of("reset")).all().get();
        assertThat(queues.progress("reset")).isEmpty();
        try (var member = queues.member("reset")) {
            assertThat(accept(member, 3)).containsExactly("a", "b", "c");
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void readCommittedSkipsAbortedRecordsAndMarkers() throws Exception {
        queues.create("paid", "share.isolation.level", "read_committed");
        try (var producer = queues.producer("transactional.id", "payer")) {
            producer.initTransactions();
            for (String value : List.of("aborted", "first", "aborted", "second")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>("paid", value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        try (var member = queues.member("paid")) {
            assertThat(accept(member, 2)).containsExactly("first", "second");
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void atTheBoundTheQueueStopsReadingUntilRetentionRemovesWaitingRecords() throws Exception {
        queues.create("full", "share.partition.max.waiting.records", "2");
        try (var producer = queues.producer();
                var member = queues.member("full")) {
            producer.send(new ProducerRecord<>("full", "before")).get();
            producer.send(delayed("full", "later", NEXT_YEAR)).get();
            producer.send(delayed("full", "later", NEXT_YEAR)).get();
            producer.send(new ProducerRecord<>("full", "behind")).get();
            assertThat(accept(member, 1)).containsExactly("before");
            assertThat(member.poll(Duration.ofMillis(500))).isEmpty();

            queues.admin
                    .deleteRecords(Map.of(new TopicPartition("full", 0), RecordsToDelete.beforeOffset(2)))
                    .all()
                    .get();
            assertThat(accept(member, 1)).containsExactly("behind");
            assertThat(queues.progress("full")).containsExactly(2L, 1L);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void theBackoffDoublesAndSurvivesACrash() throws Exception {
        queues.create("retries", "share.retry.backoff.ms", "2000");
        queues.send("retries", "fails");
        AtomicLong released = new AtomicLong();
        Function<ConsumerRecord<String, String>, AcknowledgeType> release = record -> {
            int attempt = record.deliveryCount().orElseThrow();
            assertThat(System.currentTimeMillis() - released.getAndSet(System.currentTimeMillis()))
                    .isGreaterThanOrEqualTo(1_000L << (attempt - 1));
            return AcknowledgeType.RELEASE;
        };
        try (var member = queues.member("retries")) {
            receive(member, 2, release);
        }
        crash();
        try (var member = queues.member("retries")) {
            assertThat(receive(member, 1, release).getFirst().deliveryCount()).contains((short) 3);
        }
    }

    @Test
    @Tag(Suite.FAULTS)
    void anExpiredLockPassesToAnotherMemberAndFencesTheFirst() throws Exception {
        queues.create("locks", "share.record.lock.duration.ms", "1000");
        queues.send("locks", "slow");
        try (var frozen = queues.member("locks")) {
            ConsumerRecord<String, String> held =
                    frozen.poll(Duration.ofMinutes(1)).iterator().next();
            try (var other = queues.member("locks")) {
                assertThat(receive(other, 1, _ -> AcknowledgeType.ACCEPT)
                                .getFirst()
                                .deliveryCount())
                        .contains((short) 2);
            }
            frozen.acknowledge(held);
            assertThat(frozen.commitSync().values())
                    .singleElement()
                    .satisfies(result -> assertThat(result).containsInstanceOf(InvalidRecordStateException.class));
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void largeBatchesAreDeliveredInPartsInRecordLimitMode() throws Exception {
        queues.create("large");
        List<String> values = IntStream.range(0, 30)
                .mapToObj(i -> i + "x".repeat(i % 10 == 0 ? 100_000 : 4_000))
                .toList();
        queues.send("large", values.toArray(String[]::new));
        try (var member = queues.member("large", "share.acquire.mode", "record_limit", "max.poll.records", "7")) {
            assertThat(accept(member, 1)).isEqualTo(values.subList(0, 7));
            assertThat(accept(member, 23)).isEqualTo(values.subList(7, 30));
        }
    }

    @Test
    void theStateTopicCannotBeCreatedOrResizedByClients() throws Exception {
        assertThatThrownBy(() -> queues.admin
                        .createTopics(List.of(new NewTopic("__share_group_state", 1, (short) 1)))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidTopicException.class);
        queues.create("first-use");
        queues.admin
                .alterShareGroupOffsets("first-use", Map.of(new TopicPartition("first-use", 0), 0L))
                .all()
                .get();
        assertThatThrownBy(() -> queues.admin
                        .createPartitions(Map.of("__share_group_state", NewPartitions.increaseTo(9)))
                        .all()
                        .get())
                .hasCauseInstanceOf(InvalidTopicException.class);
    }
}
