package io.millrace.broker;

import static io.millrace.broker.Queues.accept;
import static io.millrace.broker.Queues.receive;
import static io.millrace.broker.RestartableCluster.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The promises of docs/build/queues.md, with full batches in partitions that three nodes lead. */
@Tag(Suite.SEEDED)
@Timeout(120)
class QueuePromisesTest {

    private static final int PARTITIONS = 4;
    private static final String NEVER = "9999999999999";
    private static final String DEAD_LETTERS = "errors.deadletterqueue.topic.name";
    private static final String COPIES = "errors.deadletterqueue.copy.record.enable";

    private static RestartableCluster cluster;
    private static Queues queues;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        cluster = new RestartableCluster(
                directory,
                3,
                Map.of("group.share.min.heartbeat.interval.ms", "100", "group.share.heartbeat.interval.ms", "100"));
        queues = new Queues(cluster.node(1).advertised());
    }

    @AfterAll
    static void stop() {
        queues.close();
        cluster.close();
    }

    /** Node 1 leads two of the partitions. */
    private static void create(String name, String... groupSettings) throws Exception {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> replicas.put(partition, List.of(partition % 3 + 1)));
        queues.admin.createTopics(List.of(new NewTopic(name, replicas))).all().get();
        queues.configure(name, "share.auto.offset.reset", "earliest");
        queues.configure(name, groupSettings);
    }

    private static void createDeadLetterTopic(String name, String setting, String value) throws Exception {
        cluster.create(name, List.of(2), Map.of("errors.deadletterqueue.group.enable", "true", setting, value));
    }

    /** Writes one batch to each partition. */
    private static void send(int count, String codec, IntFunction<ProducerRecord<String, String>> record) {
        try (var producer = queues.producer("linger.ms", "60000", "batch.size", "1000000", "compression.type", codec)) {
            IntStream.range(0, count).mapToObj(record).forEach(producer::send);
        }
    }

    private static ProducerRecord<String, String> job(String topic, int index, String value) {
        return new ProducerRecord<>(topic, index % PARTITIONS, null, value);
    }

    private static ProducerRecord<String, String> deliverAt(String time, ProducerRecord<String, String> record) {
        record.headers().add("millrace.deliver.at", time.getBytes(UTF_8));
        return record;
    }

    private static long lag(String group) throws Exception {
        return queues
                .admin
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get()
                .values()
                .stream()
                .mapToLong(info -> info == null ? 1 : info.lag().orElse(1L))
                .sum();
    }

    private static List<Finding> findings(String group) {
        return IntStream.of(1, 2, 3)
                .boxed()
                .flatMap(node -> cluster.node(node).health().findings().stream())
                .filter(finding -> finding.name().startsWith(group + "/"))
                .toList();
    }

    private static List<ConsumerRecord<String, String>> deadLetters(String topic, int count) {
        return new TestClients(cluster.node(2)).read(new TopicPartition(topic, 0), 0, count);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void aLastAttemptIsAloneAcrossPartitionsTopicsAndLeaders(int limit) throws Exception {
        String group = "alone-" + limit;
        create(group, "share.delivery.count.limit", Integer.toString(limit));
        create(group + "-more");
        send(40, "none", i -> job(i < 20 ? group : group + "-more", i, "job " + i));
        List<String> lastAttempts = new ArrayList<>();
        try (var member = queues.member(group)) {
            member.subscribe(List.of(group, group + "-more"));
            while (lastAttempts.size() < 40) {
                ConsumerRecords<String, String> records = member.poll(Duration.ofMillis(20));
                for (ConsumerRecord<String, String> record : records) {
                    if (record.deliveryCount().orElseThrow() == limit) {
                        lastAttempts.add(record.value());
                        assertThat(records.count()).isEqualTo(1);
                        // Not even a record in the client's buffer may be lost with a crash now.
                        assertThat(lockedRecords()).isEqualTo(1);
                    }
                    member.acknowledge(record, AcknowledgeType.RELEASE);
                }
                member.commitSync();
            }
        }
        assertThat(lastAttempts).doesNotHaveDuplicates();
        assertThat(lag(group)).isZero();
    }

    private static double lockedRecords() {
        return IntStream.of(1, 2, 3)
                .mapToDouble(node -> Measured.orZero(cluster.node(node), "millrace_share_acquired_records"))
                .sum();
    }

    @Test
    void twoMembersFinishEveryRecordOnceAndTheFailedOnesBecomeDeadLetters() throws Exception {
        createDeadLetterTopic("dlq.mixed", "max.message.bytes", "20000");
        create("mixed", "share.delivery.count.limit", "3", DEAD_LETTERS, "dlq.mixed", COPIES, "true");
        IntFunction<String> value = i -> (i % 401 == 0 ? "RELEASE " : i % 7 == 0 ? "REJECT " : "ACCEPT ") + i;
        send(4_000, "lz4", i -> job("mixed", i, value.apply(i)));
        List<String> accepted = new ArrayList<>();
        try (var one = queues.member("mixed");
                var other = queues.member("mixed", "share.acquire.mode", "record_limit", "max.poll.records", "300")) {
            do {
                for (var member : List.of(one, other)) {
                    for (var record : member.poll(Duration.ofMillis(20))) {
                        AcknowledgeType type =
                                AcknowledgeType.valueOf(record.value().split(" ", 2)[0]);
                        member.acknowledge(record, type);
                        if (type == AcknowledgeType.ACCEPT) {
                            accepted.add(record.value());
                        }
                    }
                    member.commitSync();
                }
            } while (accepted.isEmpty() || lag("mixed") > 0);
        }
        List<String> all = IntStream.range(0, 4_000).mapToObj(value).sorted().toList();
        assertThat(accepted.stream().sorted()).containsExactlyElementsOf(all.subList(0, accepted.size()));
        List<String> failed = all.subList(accepted.size(), all.size());
        assertThat(failed).noneMatch(job -> job.startsWith("ACCEPT"));
        assertThat(deadLetters("dlq.mixed", failed.size()).stream()
                        .map(ConsumerRecord::value)
                        .sorted())
                .containsExactlyElementsOf(failed);
    }

    @Test
    void delayedAndRedeliveredRecordsCostAboutTheirOwnSizeWithEveryCompression() throws Exception {
        create("traffic");
        Random random = new Random(Seed.get());
        Map<String, String> due = new HashMap<>();
        for (String codec : List.of("none", "gzip", "lz4", "snappy", "zstd")) {
            send(1_000, codec, i -> {
                byte[] noise = new byte[750];
                random.nextBytes(noise);
                var record = new ProducerRecord<>(
                        "traffic",
                        i % PARTITIONS,
                        1_000L + i,
                        codec + i,
                        Base64.getEncoder().encodeToString(noise));
                if (i % 51 != 0) {
                    return deliverAt(NEVER, record);
                }
                due.put(record.key(), record.timestamp() + " " + i + " " + record.value());
                return deliverAt(Integer.toString(i), record);
            });
        }
        try (var member = queues.member("traffic", "share.acquire.mode", "record_limit", "max.poll.records", "3")) {
            var records = receive(
                    member,
                    2 * due.size(),
                    record -> record.deliveryCount().orElseThrow() == 1
                            ? AcknowledgeType.RELEASE
                            : AcknowledgeType.ACCEPT);
            assertThat(records)
                    .allSatisfy(record -> assertThat(record.timestamp() + " "
                                    + new String(record.headers().toArray()[0].value(), UTF_8) + " " + record.value())
                            .isEqualTo(due.get(record.key())));
            double received = member.metrics().values().stream()
                    .filter(metric -> metric.metricName().name().equals("incoming-byte-total"))
                    .filter(metric -> metric.metricName().tags().size() == 1)
                    .mapToDouble(metric -> (Double) metric.metricValue())
                    .sum();
            // One batch has 250 records.
            assertThat(received / records.size()).isBetween(750.0, 3_000.0);
        }
        assertThat(lag("traffic")).isEqualTo(5_000 - due.size());
    }

    @Test
    void committedRecordsSurviveAClosedMemberALoweredLimitAndAReset() throws Exception {
        create("paid", "share.isolation.level", "read_committed");
        try (var producer = queues.producer("transactional.id", "payer", "linger.ms", "60000")) {
            producer.initTransactions();
            for (String value : List.of("aborted", "committed")) {
                producer.beginTransaction();
                IntStream.range(0, 200).forEach(i -> producer.send(job("paid", i, value)));
                producer.flush();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        try (var member = queues.member("paid", "share.acquire.mode", "record_limit", "max.poll.records", "20")) {
            for (boolean holds = false; !holds; ) {
                var records = member.poll(Duration.ofMillis(20));
                holds = records.count() > 1
                        && records.iterator().next().deliveryCount().orElseThrow() == 2;
                if (!holds) {
                    records.forEach(record -> member.acknowledge(record, AcknowledgeType.RELEASE));
                }
            }
            // These records now fail at the limit, but not alone.
            queues.configure("paid", "share.delivery.count.limit", "2");
        }
        try (var member = queues.member("paid")) {
            assertThat(accept(member, 200)).hasSize(200).containsOnly("committed");
        }
        Map<TopicPartition, Long> starts = new HashMap<>();
        IntStream.range(0, PARTITIONS).forEach(partition -> starts.put(new TopicPartition("paid", partition), 0L));
        queues.admin.alterShareGroupOffsets("paid", starts).all().get();
        try (var member = queues.member("paid")) {
            assertThat(receive(member, 200, _ -> AcknowledgeType.ACCEPT))
                    .hasSize(200)
                    .allMatch(record -> record.deliveryCount().orElseThrow() == 1);
        }
    }

    @Test
    void noRecordArrivesBeforeItsDeliveryTimeOrTheEndOfItsBackoff() throws Exception {
        create("later", "share.retry.backoff.ms", "300");
        long first = System.currentTimeMillis() + 500;
        Map<String, Long> notBefore = new HashMap<>();
        send(1_000, "snappy", i -> {
            notBefore.put("job " + i, first + i);
            return deliverAt(Long.toString(first + i), job("later", i, "job " + i));
        });
        try (var member = queues.member("later")) {
            receive(member, 2_000, record -> {
                long now = System.currentTimeMillis();
                assertThat(now).isGreaterThanOrEqualTo(notBefore.put(record.value(), now + 300));
                return record.deliveryCount().orElseThrow() == 1 ? AcknowledgeType.RELEASE : AcknowledgeType.ACCEPT;
            });
        }
        assertThat(lag("later")).isZero();
    }

    @Test
    void aCompactedDeadLetterTopicGetsRecordsWithoutAKey() throws Exception {
        createDeadLetterTopic("dlq.keyless", "cleanup.policy", "compact");
        create("keyless", DEAD_LETTERS, "dlq.keyless");
        send(400, "none", i -> job("keyless", i, "job"));
        try (var member = queues.member("keyless")) {
            receive(member, 400, _ -> AcknowledgeType.REJECT);
        }
        assertThat(deadLetters("dlq.keyless", 400))
                .allMatch(letter -> letter.value().isEmpty())
                .extracting(ConsumerRecord::key)
                .hasSize(400)
                .doesNotHaveDuplicates()
                .contains("keyless/keyless-3@99");
    }

    @Test
    void aRefusedDeadLetterIsAFindingBlocksNoOtherAndIsWrittenOnceItIsAllowed() throws Exception {
        String validation = "confluent.value.schema.validation";
        createDeadLetterTopic("dlq.refused", validation, "true");
        create("refused", DEAD_LETTERS, "dlq.refused", COPIES, "true");
        send(400, "none", i -> job("refused", i, i == 0 || i == 200 ? "has no schema id" : null));
        try (var member = queues.member("refused")) {
            receive(member, 400, _ -> AcknowledgeType.REJECT);
            await(() -> lag("refused") == 2 && !findings("refused").isEmpty());
            assertThat(findings("refused")).singleElement().satisfies(finding -> {
                assertThat(finding.name()).isEqualTo("refused/refused-0");
                assertThat(finding.detail()).startsWith("2 dead letters cannot be written to dlq.refused: ");
            });

            var allow = new AlterConfigOp(new ConfigEntry(validation, "false"), AlterConfigOp.OpType.SET);
            queues.admin
                    .incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.TOPIC, "dlq.refused"), List.of(allow)))
                    .all()
                    .get();
            await(() -> lag("refused") == 0);
            assertThat(findings("refused")).isEmpty();
        }
        assertThat(deadLetters("dlq.refused", 400).subList(398, 400))
                .extracting(ConsumerRecord::value)
                .containsOnly("has no schema id");
    }

    @Test
    void aPartitionAtItsWaitingBoundIsAFindingAndHoldsUpNoOther() throws Exception {
        create("bound", "share.partition.max.waiting.records", "100");
        send(100, "none", _ -> deliverAt(NEVER, job("bound", 0, "waits")));
        send(PARTITIONS, "none", i -> job("bound", i, "behind " + i));
        try (var member = queues.member("bound")) {
            assertThat(accept(member, 3)).containsExactlyInAnyOrder("behind 1", "behind 2", "behind 3");
            await(() -> member.poll(Duration.ofMillis(20)).isEmpty()
                    && !findings("bound").isEmpty());
            assertThat(findings("bound")).singleElement().satisfies(finding -> {
                assertThat(finding.name()).isEqualTo("bound/bound-0");
                assertThat(finding.detail()).contains("share.partition.max.waiting.records=100");
            });

            queues.configure("bound", "share.partition.max.waiting.records", "101");
            assertThat(accept(member, 1)).containsExactly("behind 0");
            assertThat(findings("bound")).isEmpty();
        }
    }
}
