package io.millrace.broker.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.coordinator.Clockwork;
import io.millrace.broker.coordinator.CoordinatorSettings;
import io.millrace.broker.coordinator.MovingPartitions;
import io.millrace.broker.group.Environments;
import io.millrace.broker.group.GroupCoordinator;
import io.millrace.broker.log.LogStore;
import io.millrace.broker.log.LogStoreConfig;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.transaction.Transaction.Producer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit is confirmed to the producer only if every partition has the marker. */
@Timeout(60)
class RejectedMarkersTest {

    private static final String ID = "payments";
    private static final TopicPartition REMOTE = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final Clockwork clockwork = new Clockwork();
    /** The response of the partition's leader to a marker. */
    private volatile Supplier<Errors> leader;

    private LogStore store;
    private MovingPartitions partitions;
    private GroupCoordinator groups;
    private TransactionCoordinator transactions;
    private Producer producer;
    private PartitionLog transactionLog;

    @BeforeEach
    void beginATransaction() throws InterruptedException {
        store = LogStore.open(directory, LogStoreConfig.standard(), Clock.systemUTC());
        partitions = new MovingPartitions(store);
        CoordinatorSettings settings = CoordinatorSettings.of(Map.of("transaction.state.log.num.partitions", "1"));
        groups = GroupCoordinator.start(partitions, Environments.EMPTY, Clock.systemUTC(), clockwork, settings);
        transactions = TransactionCoordinator.start(
                partitions,
                groups.shards(),
                (_, _) -> new WriteTxnMarkersResponse(Map.of(producer.id(), Map.of(REMOTE, leader.get()))),
                Clock.systemUTC(),
                clockwork,
                settings);
        begin();
        transactionLog = store.log(transactions.shards().partition(ID)).orElseThrow();
    }

    @AfterEach
    void close() {
        transactions.close();
        groups.close();
        clockwork.close();
        store.close();
    }

    @ParameterizedTest(name = "{0}, transaction version {1}")
    @CsvSource({
        "INVALID_PRODUCER_EPOCH, 0", "INVALID_PRODUCER_EPOCH, 2",
        "TRANSACTION_COORDINATOR_FENCED, 0", "TRANSACTION_COORDINATOR_FENCED, 2"
    })
    void aRejectedCommitFailsOnEveryRetryAndWithTheNextCoordinator(Errors rejection, int version) throws Exception {
        leader = () -> rejection;
        assertThat(commit(version)).isEqualTo(Errors.INVALID_TXN_STATE);
        assertThat(commit(version)).isEqualTo(Errors.INVALID_TXN_STATE);

        partitions.lose(transactionLog);
        partitions.lead(transactionLog, 2);
        assertThat(commit(version)).isEqualTo(Errors.INVALID_TXN_STATE);

        leader = () -> Errors.NONE;
        begin();
        assertThat(commit(version)).isEqualTo(Errors.NONE);
        assertThat(commit(version)).isEqualTo(Errors.NONE);
    }

    @Test
    void aDeposedCoordinatorWhoseMarkerIsRejectedLeavesTheAnswerToItsSuccessor() throws Exception {
        leader = () -> {
            partitions.lose(transactionLog);
            return Errors.TRANSACTION_COORDINATOR_FENCED;
        };
        assertThat(retriable(() -> commit(2))).isTrue();
        assertThatThrownBy(() -> commit(2)).isInstanceOf(NotCoordinatorException.class);

        leader = () -> Errors.NONE;
        partitions.lead(transactionLog, 2);
        assertThat(commit(2)).isEqualTo(Errors.NONE);
    }

    @Test
    void aCommitIsNotConfirmedWhileAMarkerIsMissing() throws Exception {
        leader = () -> {
            // Ends the request's wait as its timeout does.
            Thread.currentThread().interrupt();
            return Errors.NOT_LEADER_OR_FOLLOWER;
        };
        Ending ending = end(2);
        ending.completion().run();
        Thread.interrupted();

        assertThat(ending.response().errorCounts()).containsOnlyKeys(Errors.CONCURRENT_TRANSACTIONS);
    }

    @Test
    void aMarkerIsSentAgainToANodeThatDoesNotKnowTheTopicYet() throws Exception {
        AtomicInteger sent = new AtomicInteger();
        leader = () -> sent.incrementAndGet() == 1 ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.NONE;

        assertThat(commit(2)).isEqualTo(Errors.NONE);
        assertThat(sent).hasValue(2);
    }

    private static boolean retriable(Callable<Errors> request) throws Exception {
        try {
            return request.call() == Errors.CONCURRENT_TRANSACTIONS;
        } catch (NotCoordinatorException _) {
            return true;
        }
    }

    private void begin() throws InterruptedException {
        producer = transactions.init(ID, 600_000, Producer.NONE).producer();
        transactions.add(ID, producer, List.of(REMOTE), 2).decided().awaitDurable();
    }

    private Errors commit(int version) throws InterruptedException {
        return ((EndTxnResponse) end(version).await()).error();
    }

    private Ending end(int version) {
        return transactions.end(
                ID,
                producer,
                true,
                version,
                end -> new EndTxnResponse(
                        new EndTxnResponseData().setErrorCode(end.error().code())));
    }
}
