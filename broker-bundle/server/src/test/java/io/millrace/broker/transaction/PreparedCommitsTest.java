package io.millrace.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.transaction.Transaction.State;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Test;

class PreparedCommitsTest {

    @Test
    void onlyATransactionWhoseLastStateIsPrepareCommitCounts() {
        PreparedCommits commits = new PreparedCommits();
        commits.replay(MemoryRecords.withRecords(
                        Compression.NONE,
                        new SimpleRecord(TransactionRecords.producerIdsKey(), TransactionRecords.producerIds(1000)),
                        record(1, State.ONGOING),
                        record(1, State.PREPARE_COMMIT),
                        record(2, State.PREPARE_COMMIT),
                        record(2, State.ONGOING),
                        record(3, State.PREPARE_ABORT),
                        record(4, State.PREPARE_COMMIT),
                        new SimpleRecord(TransactionRecords.key("id 4"), null))
                .firstBatch());

        assertThat(commits.producers("orders")).isEqualTo(Map.of(2, Set.of(1L)));
    }

    private static SimpleRecord record(long producer, State state) {
        Set<TopicPartition> partitions = Set.of(new TopicPartition("orders", 2), new TopicPartition("other", 0));
        Transaction transaction = new Transaction(
                "id " + producer, producer, (short) 0, -1, -1, (short) -1, 1000, state, partitions, 0, 0, 2);
        return new SimpleRecord(TransactionRecords.key(transaction.id()), TransactionRecords.value(transaction));
    }
}
