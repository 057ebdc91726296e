package io.millrace.table;

import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;

/** What became of a transaction whose commit failed without saying so, as it can on Kafka during a fencing. */
enum CommitOutcome {
    COMMITTED,
    ABORTED,
    UNKNOWN;

    /** Waits for the transaction's marker, and looks for one of its records. */
    static CommitOutcome read(ConsumerFactory consumers, RecordMetadata record, Duration timeout) {
        try {
            if (isVisible(consumers, record, IsolationLevel.READ_COMMITTED, timeout)) {
                return COMMITTED;
            }
            // Compaction may have removed a committed record, so its absence alone proves nothing.
            return isVisible(consumers, record, IsolationLevel.READ_UNCOMMITTED, timeout) ? ABORTED : UNKNOWN;
        } catch (KafkaException _) {
            return UNKNOWN;
        }
    }

    private static boolean isVisible(
            ConsumerFactory consumers, RecordMetadata record, IsolationLevel isolation, Duration timeout) {
        TopicPartition partition = new TopicPartition(record.topic(), record.partition());
        long deadline = System.nanoTime() + timeout.toNanos();
        try (Consumer<byte[], byte[]> consumer = consumers.open(List.of(partition), isolation)) {
            consumer.seek(partition, record.offset());
            while (consumer.position(partition, timeout) <= record.offset()) {
                ConsumerRecords<byte[], byte[]> records = consumer.poll(Duration.ofMillis(100));
                if (!records.isEmpty()) {
                    return records.iterator().next().offset() == record.offset();
                } else if (System.nanoTime() - deadline > 0) {
                    throw new TimeoutException("the transaction has not ended");
                }
            }
            return false;
        }
    }
}
