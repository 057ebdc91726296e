package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedCluster.NODES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Checks that a cluster started from {@code data/format-2.tar.gz} has all of the archive's data and resumes from it.
 *
 * <p>The archive holds the settings and the data directories of three nodes that require SCRAM authentication over TLS:
 * <ul>
 * <li>the users {@code admin}, {@code reader} and {@code writer}, with passwords {@code NAME-test-only}, and four ACLs;
 * <li>{@code orders}, with three partitions of ten records, and the offsets of the group {@code readers} in them;
 * <li>{@code payments}, with a committed, an aborted and another committed transaction;
 * <li>the connector {@code numbers}, a {@code CountingSource} of the plugin {@code counting}, with its offset;
 * <li>the jobs {@code visits-millrace} and {@code visits-kafka-streams}: one Kafka Streams topology of the plugin
 *     {@code visits}, on each engine. It counts the records of {@code visits} by key, and writes {@code KEY=COUNT} to
 *     {@code JOB-counts}. The ten records that the jobs counted were deleted, so only their state has the count.
 * </ul>
 * Every topic has three replicas. Retention of records and offsets is off, so the archive does not age.
 *
 * <p>It was written by {@code bin/millrace} of release 45acb7fa: {@code secure}, three {@code start}s, two of them with
 * {@code --join}, then Kafka's Java clients and the REST API, and {@code stop}. The shipped plugins were uninstalled
 * for their size. It omits the certificates, the stored copies of those plugins, and each node's {@code framework},
 * {@code logs} and {@code run}. The only edit is the path in {@code broker/log-dirs}. Never regenerate the archive: a
 * later format gets its own archive.
 *
 * <p>The nodes were stopped at the same time. Node 1 left no marker of a clean shutdown, so it recovers its logs.
 */
final class SecondFormat {

    private static final int ARCHIVED_NUMBERS = 43;
    private static final long TIMESTAMP_OF_FIRST_NUMBER = 1_798_248_887_621L;
    private static final List<String> JOBS = List.of("visits-millrace", "visits-kafka-streams");

    private final ArchivedCluster cluster;

    SecondFormat(ArchivedCluster cluster) {
        this.cluster = cluster;
    }

    void verify() throws Exception {
        try (Admin admin = Admin.create(cluster.client("admin"));
                KafkaConsumer<String, String> consumer = consumer("admin")) {
            topicsAreReplicated(admin);
            recordsAndGroupOffsetsExist(admin, consumer);
            usersAndAclsExist(admin);
            theTransactionalProducerContinues(consumer);
            aclsAreEnforced();
            theConnectorContinuesAtItsOffset(consumer);
            theJobsContinueFromTheirState(consumer);
        }
        for (int node : NODES) {
            cluster.await(
                    "node " + node + " to be healthy",
                    () -> cluster.get(node, "/status").path("state").asText().equals("OK"));
        }
    }

    private void topicsAreReplicated(Admin admin) throws Exception {
        cluster.await(
                "three replicas in sync",
                () -> admin.describeTopics(List.of("orders", "payments")).allTopicNames().get().values().stream()
                        .flatMap(topic -> topic.partitions().stream())
                        .allMatch(partition -> partition.isr().size() == NODES.size()));
        ConfigResource orders = new ConfigResource(ConfigResource.Type.TOPIC, "orders");
        assertThat(admin.describeConfigs(List.of(orders))
                        .all()
                        .get()
                        .get(orders)
                        .get("max.message.bytes")
                        .value())
                .isEqualTo("65536");
    }

    private void recordsAndGroupOffsetsExist(Admin admin, KafkaConsumer<String, String> consumer) throws Exception {
        for (int partition = 0; partition < 3; partition++) {
            assertThat(awaitValues(consumer, "orders", partition, 10))
                    .isEqualTo(IntStream.iterate(partition, i -> i < 30, i -> i + 3)
                            .mapToObj(i -> "order-" + i)
                            .toList());
        }
        assertThat(admin.listConsumerGroupOffsets("readers")
                        .partitionsToOffsetAndMetadata()
                        .get())
                .isEqualTo(Map.of(
                        new TopicPartition("orders", 0), new OffsetAndMetadata(4),
                        new TopicPartition("orders", 1), new OffsetAndMetadata(7),
                        new TopicPartition("orders", 2), new OffsetAndMetadata(10)));
    }

    private void usersAndAclsExist(Admin admin) throws Exception {
        assertThat(admin.describeUserScramCredentials().users().get())
                .containsExactlyInAnyOrder("admin", "reader", "writer");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .map(SecondFormat::describe)
                .containsExactlyInAnyOrder(
                        "ALLOW User:reader READ TOPIC LITERAL *",
                        "DENY User:reader READ TOPIC PREFIXED pay",
                        "ALLOW User:reader READ GROUP LITERAL readers",
                        "ALLOW User:writer WRITE TOPIC LITERAL visits");
        try (Admin unknownUser = Admin.create(cluster.client("stranger"))) {
            assertThatThrownBy(() -> unknownUser.listTopics().names().get())
                    .hasRootCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    private static String describe(AclBinding acl) {
        return "%s %s %s %s %s %s"
                .formatted(
                        acl.entry().permissionType(),
                        acl.entry().principal(),
                        acl.entry().operation(),
                        acl.pattern().resourceType(),
                        acl.pattern().patternType(),
                        acl.pattern().name());
    }

    private void aclsAreEnforced() {
        try (KafkaConsumer<String, String> reader = consumer("reader")) {
            assertThat(values(reader, "orders", 0)).hasSize(10);
            assertThatThrownBy(() -> values(reader, "payments", 0)).isInstanceOf(TopicAuthorizationException.class);
        }
    }

    private void theTransactionalProducerContinues(KafkaConsumer<String, String> consumer) throws Exception {
        assertThat(awaitValues(consumer, "payments", 0, 2)).containsExactly("payment-0", "payment-2");
        try (KafkaProducer<String, String> producer = producer("admin", Map.of("transactional.id", "payer"))) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("payments", "payment-3"));
            producer.commitTransaction();
        }
        assertThat(awaitValues(consumer, "payments", 0, 3)).containsExactly("payment-0", "payment-2", "payment-3");
    }

    private void theConnectorContinuesAtItsOffset(KafkaConsumer<String, String> consumer) throws Exception {
        awaitValues(consumer, "numbers", 0, ARCHIVED_NUMBERS + 1);
        List<ConsumerRecord<String, String>> numbers = records(consumer, "numbers", 0);
        assertThat(numbers.getFirst().timestamp())
                .as("the archived record, not a new one")
                .isEqualTo(TIMESTAMP_OF_FIRST_NUMBER);
        assertThat(numbers)
                .map(ConsumerRecord::value)
                .isEqualTo(IntStream.range(0, numbers.size())
                        .mapToObj(i -> "1.0.0 " + i)
                        .toList());
    }

    private void theJobsContinueFromTheirState(KafkaConsumer<String, String> consumer) throws Exception {
        try (KafkaProducer<String, String> producer = producer("writer", Map.of())) {
            producer.send(new ProducerRecord<>("visits", "home", "visit")).get();
        }
        for (String job : JOBS) {
            assertThat(awaitValues(consumer, job + "-counts", 0, 11))
                    .as(job)
                    .isEqualTo(IntStream.rangeClosed(1, 11)
                            .mapToObj(count -> "home=" + count)
                            .toList());
        }
    }

    private KafkaProducer<String, String> producer(String user, Map<String, Object> overrides) {
        Map<String, Object> settings = cluster.client(user);
        settings.putAll(overrides);
        return new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(String user) {
        Map<String, Object> settings = cluster.client(user);
        settings.putAll(Map.of(
                "isolation.level",
                "read_committed",
                "allow.auto.create.topics",
                "false",
                "fetch.max.wait.ms",
                "20",
                "auto.offset.reset",
                "earliest"));
        return new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
    }

    /** Waits for archived records too: a new leader exposes them only when its high watermark has advanced. */
    private List<String> awaitValues(KafkaConsumer<String, String> consumer, String topic, int partition, int count)
            throws Exception {
        cluster.await(
                count + " records in " + topic,
                () -> values(consumer, topic, partition).size() >= count);
        return values(consumer, topic, partition);
    }

    private static List<String> values(KafkaConsumer<String, String> consumer, String topic, int partition) {
        return records(consumer, topic, partition).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    /** Returns all records that are committed now. */
    private static List<ConsumerRecord<String, String>> records(
            KafkaConsumer<String, String> consumer, String topic, int partition) {
        TopicPartition source = new TopicPartition(topic, partition);
        consumer.assign(List.of(source));
        consumer.seek(source, 0);
        long end = consumer.endOffsets(List.of(source)).get(source);
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        while (consumer.position(source) < end) {
            consumer.poll(Duration.ofMillis(50)).forEach(records::add);
        }
        return records;
    }
}
