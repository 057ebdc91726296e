package io.millrace.itest.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The backup of {@link ThirdFormat}, which was updated once. It has {@code payments}, with a committed, an aborted and
 * another committed transaction, and the offset of the group {@code auditors}. A later payment is not in it.
 */
record ThirdFormatBackup(Path directory, ArchivedCluster cluster, ArchivedTopics topics) {

    private static final TopicPartition PAYMENTS = new TopicPartition("payments", 0);
    private static final Map<TopicPartition, OffsetAndMetadata> AUDITED = Map.of(PAYMENTS, new OffsetAndMetadata(2));

    void write() throws Exception {
        topics.create(PAYMENTS.topic());
        try (KafkaProducer<String, String> producer = topics.producer(Map.of("transactional.id", "payer"));
                Admin admin = topics.admin()) {
            producer.initTransactions();
            pay(producer, 0);
            producer.commitTransaction();
            cluster.command("backup", directory.toString());
            pay(producer, 1);
            producer.abortTransaction();
            pay(producer, 2);
            producer.commitTransaction();
            admin.alterConsumerGroupOffsets("auditors", AUDITED).all().get();
            cluster.command("backup", directory.toString());
            pay(producer, 3);
            producer.commitTransaction();
        }
    }

    private static void pay(KafkaProducer<String, String> producer, int number) throws Exception {
        producer.beginTransaction();
        producer.send(new ProducerRecord<>(PAYMENTS.topic(), 0, 1000L + number, "key-" + number, "payment-" + number))
                .get();
    }

    /** Verifies the backup, and starts a node from it. No other node may be running. */
    void restore(int node) throws Exception {
        cluster.command("backup", "--verify", directory.toString());
        cluster.command(
                "restore", directory.toString(), "--data", cluster.data(node).toString());
        cluster.launch(node);
        cluster.awaitReady(node);
    }

    void verifyRestoredRecords() throws Exception {
        assertThat(payments(2)).containsExactly("0 1000 key-0 payment-0", "4 1002 key-2 payment-2");
        try (Admin admin = topics.admin()) {
            assertThat(admin.listConsumerGroupOffsets("auditors")
                            .partitionsToOffsetAndMetadata()
                            .get())
                    .isEqualTo(AUDITED);
        }
    }

    private List<String> payments(int count) throws Exception {
        return topics.await(PAYMENTS.topic(), count).stream()
                .map(record -> record.offset() + " " + record.timestamp() + " " + record.key() + " " + record.value())
                .toList();
    }
}
