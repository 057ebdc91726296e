package io.millrace.broker.transaction;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;

/** Finds the transactions that a coordinator would commit after loading a copy of its log. Not thread-safe. */
public final class PreparedCommits {

    private final Map<String, Transaction> prepared = new HashMap<>();

    /** Takes the next batch of a partition of {@code __transaction_state}. */
    public void replay(RecordBatch batch) {
        for (Record record : batch) {
            if (TransactionRecords.key(record.key()) instanceof TransactionRecords.TransactionKey(String id)) {
                Transaction transaction = record.hasValue() ? TransactionRecords.value(id, record.value()) : null;
                if (transaction != null && transaction.state() == Transaction.State.PREPARE_COMMIT) {
                    prepared.put(id, transaction);
                } else {
                    prepared.remove(id);
                }
            }
        }
    }

    /** Returns their producer ids, by partition of the topic. */
    public Map<Integer, Set<Long>> producers(String topic) {
        Map<Integer, Set<Long>> producers = new HashMap<>();
        for (Transaction transaction : prepared.values()) {
            for (TopicPartition partition : transaction.partitions()) {
                if (partition.topic().equals(topic)) {
                    producers
                            .computeIfAbsent(partition.partition(), _ -> new HashSet<>())
                            .add(transaction.producerId());
                }
            }
        }
        return producers;
    }
}
