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
import io.millrace.broker.transaction.Transaction.State;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.EndTxnResponse;
import org.apache.kafka.common.requests.WriteTxnMarkersResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions that are completing while their coordinator's partition moves to another node. */
@Timeout(30)
class CoordinatorMoveTest {

    private static final String ID = "payments";
    private static final TopicPartition REMOTE = new TopicPartition("orders", 0);

    @TempDir
    private Path directory;

    private final Clockwork clockwork = new Clockwork();
    private final CompletableFuture<Void> markerRequested = new CompletableFuture<>();
    private final CompletableFuture<Void> markerWritten = new CompletableFuture<>();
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
        CoordinatorSettings settings = CoordinatorSettings.standard();
        groups = GroupCoordinator.start(partitions, Environments.EMPTY, Clock.systemUTC(), clockwork, settings);
        transactions = TransactionCoordinator.start(
                partitions, groups.shards(), (_, _) -> writeMarker(), Clock.systemUTC(), clockwork, settings);
        producer = transactions.init(ID, 60_000, Producer.NONE).producer();
        transactions.add(ID, producer, List.of(REMOTE), 2).decided().awaitDurable();
        transactionLog = store.log(transactions.shards().partition(ID)).orElseThrow();
    }

    @AfterEach
    void close() {
        markerWritten.complete(null);
        transactions.close();
        groups.close();
        clockwork.close();
        store.close();
    }

    @Test
    void aCommitThatTheNextCoordinatorNeverGotIsNotConfirmed() {
        long before = transactionLog.endOffset();
        Ending ending = commit();
        partitions.lose(transactionLog);
        transactionLog.truncateTo(before);

        assertThatThrownBy(ending::await).isInstanceOf(NotCoordinatorException.class);
        assertThat(markerRequested).isNotDone();
    }

    @Test
    void aLostCommitIsNotConfirmedWhenTheCoordinatorReturnsButItsRetryIs() throws InterruptedException {
        long before = transactionLog.endOffset();
        Ending ending = commit();
        partitions.lose(transactionLog);
        transactionLog.truncateTo(before);
        partitions.lead(transactionLog, 2);

        assertThatThrownBy(ending::await).isInstanceOf(NotCoordinatorException.class);
        assertThat(state()).isEqualTo(State.ONGOING);

        markerWritten.complete(null);
        assertThat(commit().await().errorCounts()).containsOnlyKeys(Errors.NONE);
        assertThat(state()).isEqualTo(State.COMPLETE_COMMIT);
    }

    @Test
    void aTransactionCompletesIfItsCoordinatorLeftAndReturnedWhileAMarkerWasInFlight() {
        CompletableFuture<?> takeover = CompletableFuture.runAsync(() -> transactions.init(ID, 60_000, Producer.NONE));
        markerRequested.join();
        partitions.lose(transactionLog);
        partitions.lead(transactionLog, 2);
        assertThat(state()).isEqualTo(State.PREPARE_ABORT);
        markerWritten.complete(null);
        takeover.exceptionally(_ -> null).join();

        assertThat(transactions.init(ID, 60_000, Producer.NONE).error()).isEqualTo(Errors.NONE);
    }

    @Test
    void aNodeWithoutALeaseNeitherFencesProducersNorServesGroups() {
        producer = new Producer(producer.id(), (short) (producer.epoch() + 5));
        partitions.lease(false);

        assertThatThrownBy(this::commit).isInstanceOf(NotCoordinatorException.class);
        assertThatThrownBy(() -> groups.shards().of("readers")).isInstanceOf(NotCoordinatorException.class);

        partitions.lease(true);
        assertThat(commit().response().errorCounts()).containsOnlyKeys(Errors.PRODUCER_FENCED);
    }

    private Ending commit() {
        return transactions.end(
                ID,
                producer,
                true,
                2,
                end -> new EndTxnResponse(
                        new EndTxnResponseData().setErrorCode(end.error().code())));
    }

    private State state() {
        return transactions
                .shards()
                .of(ID)
                .run((shard, _) -> shard.transaction(ID).state());
    }

    private AbstractResponse writeMarker() {
        markerRequested.complete(null);
        markerWritten.join();
        return new WriteTxnMarkersResponse(Map.of(producer.id(), Map.of(REMOTE, Errors.NONE)));
    }
}
