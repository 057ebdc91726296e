package io.millrace.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.LocalLeaderPartitions;
import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.group.Environments;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.transaction.Transaction.Producer;
import io.millrace.broker.transaction.TransactionGate.Client;
import io.millrace.broker.transaction.TransactionGate.Entry;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests when adding a partition to a transaction becomes durable. Its records could otherwise reach other nodes first.
 */
@Timeout(30)
class JoinDurabilityTest {

    private static final String ID = "payments";
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aPartitionIsAddedDurablyBeforeRecordsAreWrittenIfAnotherNodeCanTakeOver(boolean hasSuccessors) {
        try (LogStore store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
                Clockwork clockwork = new Clockwork()) {
            LocalLeaderPartitions partitions = new LocalLeaderPartitions(store, hasSuccessors);
            partitions.ensureInternal(ORDERS.topic(), 1, Map.of());
            CoordinatorSettings settings = CoordinatorSettings.standard();
            try (GroupCoordinator groups = GroupCoordinator.start(
                            partitions, Environments.EMPTY, Clock.systemUTC(), clockwork, settings);
                    TransactionCoordinator transactions = TransactionCoordinator.start(
                            partitions, groups.shards(), Brokers.NONE, Clock.systemUTC(), clockwork, settings)) {
                Producer producer = transactions.init(ID, 60_000, Producer.NONE).producer();
                Entry entry = transactions
                        .gate()
                        .enter(ID, producer.id(), producer.epoch(), List.of(ORDERS), Client.ADDS_BY_WRITING);
                assertThat(entry.errors()).isEqualTo(Map.of(ORDERS, Errors.NONE));
                PartitionLog transactionLog = log(partitions, transactions.shards());
                if (hasSuccessors) {
                    assertThat(entry.decided()).isNull();
                    assertThat(transactionLog.highWatermark()).isEqualTo(transactionLog.endOffset());
                } else {
                    // The writer of the records waits for both at once.
                    assertThat(entry.decided().until()).isEqualTo(transactionLog.endOffset());
                }
            }
        }
    }

    private static PartitionLog log(LocalLeaderPartitions partitions, Shards<?> shards) {
        return partitions.log(shards.partition(ID)).orElseThrow();
    }
}
