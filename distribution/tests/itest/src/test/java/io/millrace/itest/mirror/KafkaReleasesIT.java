package io.millrace.itest.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.MavenJars;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Leaves several releases of Apache Kafka, which come from Maven Central. {@code -Dkafka.releases=A,B} names others. */
@Tag(Suite.COMPAT)
@Timeout(900)
class KafkaReleasesIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(180);
    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final TopicPartition ADDED = new TopicPartition("payments", 1);
    private static final TopicPartition BALANCES = new TopicPartition("balances", 0);
    private static final String GROUP = "ledger";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    static Stream<String> releases() {
        return Stream.of(
                System.getProperty("kafka.releases", "4.4.0,3.9.1,3.3.2").split(","));
    }

    @ParameterizedTest
    @MethodSource("releases")
    void transactionsACompactedTopicAndAGroupAreCutOver(String release) throws Exception {
        try (KafkaPeer kafka = KafkaPeer.formatCluster(directory.resolve("kafka"), 1, classPath(release))
                .getFirst()) {
            kafka.set("offsets.topic.replication.factor", "1");
            kafka.set("transaction.state.log.replication.factor", "1");
            kafka.set("transaction.state.log.min.isr", "1");
            kafka.set("log.cleaner.backoff.ms", "200");
            kafka.set("log.cleaner.dedupe.buffer.size", "10485760");
            kafka.start();
            try (Millrace node = Millrace.start(directory.resolve("millrace"));
                    Admin source = Admin.create(Map.of("bootstrap.servers", kafka.bootstrap()))) {
                follow(kafka.bootstrap(), source, node);
                cutOver(kafka.bootstrap(), node);
            }
        }
    }

    private static String classPath(String release) throws Exception {
        return MavenJars.resolve(List.of(
                        "org.apache.kafka:kafka_2.13:" + release,
                        "org.apache.kafka:kafka-clients:" + release,
                        "org.slf4j:slf4j-api:2.0.17",
                        "org.slf4j:slf4j-simple:2.0.17"))
                .stream()
                .map(Path::toString)
                .collect(Collectors.joining(":"));
    }

    private static void follow(String kafka, Admin source, Millrace node) throws Exception {
        Map<String, String> compacted =
                Map.of("cleanup.policy", "compact", "segment.ms", "100", "min.cleanable.dirty.ratio", "0");
        source.createTopics(List.of(
                        new NewTopic(PAYMENTS.topic(), 1, (short) 1),
                        new NewTopic(BALANCES.topic(), 1, (short) 1).configs(compacted)))
                .all()
                .get();
        try (KafkaProducer<String, String> producer = producer(kafka)) {
            pay(producer, PAYMENTS, "deleted", true);
            pay(producer, PAYMENTS, "aborted", false);
            pay(producer, PAYMENTS, "read", true);
            source.deleteRecords(Map.of(PAYMENTS, RecordsToDelete.beforeOffset(10)))
                    .all()
                    .get();
            node.await("compaction at the source", TIMEOUT, () -> {
                producer.beginTransaction();
                var _ = producer.send(new ProducerRecord<>(BALANCES.topic(), "0", "rolls the segment"));
                producer.commitTransaction();
                return read(kafka, BALANCES, "read_committed").getFirst().offset() > 0;
            });
            assertThat(consume(kafka, 10)).isEqualTo(values("read"));

            mirror(node, "create", "prod", kafka);

            source.createPartitions(Map.of(ADDED.topic(), NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            pay(producer, PAYMENTS, "aborted later", false);
            pay(producer, PAYMENTS, "unread", true);
            pay(producer, ADDED, "added", true);
        }
        try (Admin target = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            node.await("the partition and the group", TIMEOUT, () -> hasFollowed(target));
            ConfigResource balances = new ConfigResource(ConfigResource.Type.TOPIC, BALANCES.topic());
            assertThat(target.describeConfigs(Set.of(balances))
                            .all()
                            .get()
                            .get(balances)
                            .get("cleanup.policy")
                            .value())
                    .isEqualTo("compact");
        }
        mirror(node, "verify", "prod");
    }

    private static boolean hasFollowed(Admin target) {
        try {
            return target.listConsumerGroupOffsets(GROUP)
                            .partitionsToOffsetAndMetadata()
                            .get()
                            .containsKey(PAYMENTS)
                    && target.describeTopics(Set.of(ADDED.topic()))
                                    .allTopicNames()
                                    .get()
                                    .get(ADDED.topic())
                                    .partitions()
                                    .size()
                            == 2;
        } catch (ExecutionException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static void cutOver(String kafka, Millrace node) throws Exception {
        mirror(node, "cutover", "prod", "--wait", "120");

        for (TopicPartition partition : List.of(PAYMENTS, ADDED)) {
            for (String isolation : List.of("read_committed", "read_uncommitted")) {
                assertThat(describe(read(node.bootstrap(), partition, isolation)))
                        .isNotEmpty()
                        .isEqualTo(describe(read(kafka, partition, isolation)));
            }
        }
        assertThat(balances(node.bootstrap())).hasSize(10).isEqualTo(balances(kafka));
        try (KafkaProducer<String, String> producer = producer(node.bootstrap())) {
            pay(producer, PAYMENTS, "moved", true);
        }
        assertThat(consume(node.bootstrap(), 30))
                .containsExactlyInAnyOrderElementsOf(Stream.of("unread", "added", "moved")
                        .flatMap(label -> values(label).stream())
                        .toList());
    }

    private static KafkaProducer<String, String> producer(String bootstrap) {
        KafkaProducer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "transactional.id", "payer", "compression.type", "lz4"),
                new StringSerializer(),
                new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private static List<String> values(String label) {
        return IntStream.range(0, 10).mapToObj(i -> label + " " + i).toList();
    }

    private static void pay(
            KafkaProducer<String, String> producer, TopicPartition partition, String label, boolean commits) {
        producer.beginTransaction();
        for (String value : values(label)) {
            String key = value.substring(label.length() + 1);
            var _ = producer.send(new ProducerRecord<>(partition.topic(), partition.partition(), key, value));
            var _ = producer.send(new ProducerRecord<>(BALANCES.topic(), key, value));
        }
        producer.flush();
        if (commits) {
            producer.commitTransaction();
        } else {
            producer.abortTransaction();
        }
    }

    /** Reads at least that many payments as a member of the group, and commits. */
    private static List<String> consume(String bootstrap, int count) {
        try (KafkaConsumer<String, String> consumer =
                consumer(bootstrap, Map.of("group.id", GROUP, "isolation.level", "read_committed"))) {
            consumer.subscribe(Set.of(PAYMENTS.topic()));
            List<String> values = new ArrayList<>();
            while (values.size() < count) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            }
            consumer.commitSync();
            return values;
        }
    }

    private static List<ConsumerRecord<String, String>> read(
            String bootstrap, TopicPartition partition, String isolation) {
        try (KafkaConsumer<String, String> consumer = consumer(bootstrap, Map.of("isolation.level", isolation))) {
            consumer.assign(Set.of(partition));
            long end = consumer.endOffsets(Set.of(partition)).get(partition);
            List<ConsumerRecord<String, String>> records = new ArrayList<>();
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
            return records;
        }
    }

    private static KafkaConsumer<String, String> consumer(String bootstrap, Map<String, Object> more) {
        Map<String, Object> settings = new HashMap<>(more);
        settings.putAll(
                Map.of("bootstrap.servers", bootstrap, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    private static List<String> describe(List<ConsumerRecord<String, String>> records) {
        return records.stream().map(KafkaReleasesIT::describe).toList();
    }

    private static String describe(ConsumerRecord<String, String> record) {
        return record.offset() + " " + record.timestamp() + " " + record.key() + " " + record.value();
    }

    private static Map<String, String> balances(String bootstrap) {
        return read(bootstrap, BALANCES, "read_committed").stream()
                .collect(Collectors.toMap(ConsumerRecord::key, KafkaReleasesIT::describe, (_, later) -> later));
    }

    private static void mirror(Millrace node, String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("mirror"));
        command.addAll(List.of(arguments));
        command.addAll(List.of("--url", node.url()));
        Result result = Millrace.command(TIMEOUT, command.toArray(String[]::new));
        assertThat(result.exitCode())
                .as("%s%n%s", result.output(), node.output())
                .isZero();
    }
}
