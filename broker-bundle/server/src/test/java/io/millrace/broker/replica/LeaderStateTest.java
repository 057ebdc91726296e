package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterNodes;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.PartitionState;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Node 1 leads in epoch 4, nodes 2 and 3 follow. */
class LeaderStateTest {

    private static final Uuid TOPIC = new Uuid(1, 1);
    private static final long MAX_LAG_MS = 1_000;
    private static final ClusterNodes NODES = nodes();

    private final List<Errors> results = new ArrayList<>();

    private static ClusterNodes nodes() {
        List<MetadataRecord> records = new ArrayList<>();
        for (int id = 1; id <= 3; id++) {
            records.add(new MetadataRecord.NodeRegistered(
                    id, 10 + id, new Uuid(2, id), List.of(), null, List.of(), Map.of()));
            records.add(new MetadataRecord.NodeFenced(id, false));
        }
        return ClusterImage.EMPTY.with(records).nodes();
    }

    private static PartitionAssignment inSync(int partitionEpoch, Integer... isr) {
        return new PartitionAssignment(
                TOPIC,
                0,
                new PartitionState(
                        List.of(1, 2, 3), List.of(), List.of(), List.of(isr), List.of(), 1, 4, partitionEpoch),
                NODES,
                2);
    }

    /** Returns a leader with 10 records from previous leaders, all on stable storage. */
    private static LeaderState leader(PartitionAssignment assigned) {
        return new LeaderState(1, assigned, 10, 10, 0, MAX_LAG_MS, 0);
    }

    private static void fetched(LeaderState leader, int node, long appended, long journaled, long now) {
        leader.fetched(new FollowerFetch(node, 10 + node, appended, journaled), now);
    }

    private void runCallbacks(LeaderState leader) {
        leader.due().forEach(Runnable::run);
    }

    @Test
    void aLeaderWithAnEmptyLogAdmitsOnlyFollowersThatHaveFetched() {
        LeaderState leader = new LeaderState(1, inSync(0, 1), 0, 0, 0, MAX_LAG_MS, 0);
        assertThat(leader.proposeIsrChange(1)).isEmpty();
        fetched(leader, 3, 0, 0, 2);
        assertThat(leader.proposeIsrChange(2).orElseThrow().isr()).containsOnlyKeys(1, 3);
    }

    @Test
    void aDeletionCompletesWhenTheWholeIsrHasDeleted() {
        LeaderState leader = leader(inSync(0, 1, 2, 3));
        leader.awaitDeleted(4, results::add);
        leader.awaitDeleted(8, results::add);
        leader.updateLogStartOffset(2, 4);
        leader.updateLogStartOffset(3, 3);
        runCallbacks(leader);
        assertThat(results).isEmpty();
        leader.update(inSync(1, 1, 2), 1);
        runCallbacks(leader);
        assertThat(results).containsExactly(Errors.NONE);
        leader.end();
        runCallbacks(leader);
        assertThat(results).containsExactly(Errors.NONE, Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void aRecordIsAcknowledgedWhenTheWholeIsrHasItOnStableStorage() {
        LeaderState leader = leader(inSync(0, 1, 2, 3));
        leader.appended(11, true, 1);
        leader.await(11, results::add);
        leader.journaled(11, 2);
        fetched(leader, 2, 11, 11, 3);
        fetched(leader, 3, 11, 10, 4);
        runCallbacks(leader);
        assertThat(results).isEmpty();
        assertThat(leader.highWatermark()).isEqualTo(10);
        fetched(leader, 3, 11, 11, 5);
        runCallbacks(leader);
        assertThat(results).containsExactly(Errors.NONE);
        assertThat(leader.committed()).isEqualTo(11);
        assertThat(leader.highWatermark()).isEqualTo(11);
    }

    @Test
    void recordsWithoutAWaitingProducerAreReadableBeforeStableStorage() {
        LeaderState leader = leader(inSync(0, 1, 2));
        fetched(leader, 2, 10, 10, 1);
        leader.appended(15, false, 2);
        fetched(leader, 2, 14, 10, 3);
        assertThat(leader.highWatermark()).isEqualTo(14);
        assertThat(leader.committed()).isEqualTo(10);
    }

    @Test
    void waitingProducersFailWhenLeadershipEnds() {
        LeaderState leader = leader(inSync(0, 1, 2));
        leader.appended(11, true, 1);
        leader.await(11, results::add);
        leader.end();
        runCallbacks(leader);
        runCallbacks(leader);
        assertThat(results).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void nothingIsCommittedBelowMinIsr() {
        LeaderState leader = leader(inSync(0, 1));
        assertThat(leader.canAcknowledge()).isFalse();
        leader.appended(12, false, 1);
        leader.journaled(12, 2);
        assertThat(leader.highWatermark()).isZero();
        leader.update(inSync(1, 1, 2), 3);
        fetched(leader, 2, 12, 12, 4);
        assertThat(leader.canAcknowledge()).isTrue();
        assertThat(leader.highWatermark()).isEqualTo(12);
    }

    @Test
    void aNewReplicaThatFetchesBeforeTheLeaderKnowsItJoinsTheIsr() {
        LeaderState leader = leader(new PartitionAssignment(
                TOPIC,
                0,
                new PartitionState(List.of(1), List.of(), List.of(), List.of(1), List.of(), 1, 4, 0),
                NODES,
                1));
        fetched(leader, 2, 10, 10, 1);
        leader.update(inSync(1, 1), 2);
        assertThat(leader.proposeIsrChange(3))
                .hasValueSatisfying(request -> assertThat(request.isr()).isEqualTo(Map.of(1, 11L, 2, 12L)));
    }

    /** KIP-207: the previous leader may have exposed all of its records to consumers. */
    @Test
    void theLatestOffsetIsWithheldUntilTheHighWatermarkReachesTheEpochStart() {
        LeaderState leader = leader(inSync(0, 1, 2));
        fetched(leader, 2, 9, 9, 1);
        assertThat(leader.latestOffset()).isEmpty();
        fetched(leader, 2, 10, 10, 2);
        assertThat(leader.latestOffset()).hasValue(10);
    }

    @Test
    void aLaggingFollowerCausesAnIsrShrink() {
        LeaderState leader = leader(inSync(7, 1, 2, 3));
        leader.appended(20, false, 1);
        fetched(leader, 2, 20, 10, 500);
        assertThat(leader.proposeIsrChange(MAX_LAG_MS)).isEmpty();
        fetched(leader, 2, 20, 10, MAX_LAG_MS + 1);
        IsrChangeRequest request = leader.proposeIsrChange(MAX_LAG_MS + 1).orElseThrow();
        assertThat(request).isEqualTo(new IsrChangeRequest(TOPIC, 0, 1, 11, 4, 7, Map.of(1, 11L, 2, 12L)));
        assertThat(leader.proposeIsrChange(MAX_LAG_MS + 2)).as("one at a time").isEmpty();
        assertThat(leader.highWatermark())
                .as("until the ISR shrink is committed")
                .isZero();
        leader.onIsrChangeResponse(request, Errors.NONE);
        leader.update(inSync(8, 1, 2), MAX_LAG_MS + 3);
        assertThat(leader.highWatermark()).isEqualTo(20);
    }

    /** An ISR change may have been committed even though the response was lost. */
    @Test
    void theLagOfAnIdleFollowerBeginsWithTheNextRecord() {
        LeaderState leader = leader(inSync(0, 1, 2, 3));
        fetched(leader, 2, 10, 10, 1);
        fetched(leader, 3, 10, 10, 1);
        long later = 100 * MAX_LAG_MS;

        leader.appended(11, true, later);
        assertThat(leader.proposeIsrChange(later + 1)).isEmpty();
        leader.appended(12, true, later + MAX_LAG_MS);
        fetched(leader, 2, 12, 12, later + MAX_LAG_MS);
        assertThat(leader.proposeIsrChange(later + MAX_LAG_MS)).isEmpty();

        assertThat(leader.proposeIsrChange(later + MAX_LAG_MS + 1).orElseThrow().isr())
                .containsOnlyKeys(1, 2);
    }

    @Test
    void aReplicaProposedForTheIsrMustHaveARecordBeforeItIsCommitted() {
        LeaderState leader = leader(inSync(0, 1, 2));
        fetched(leader, 2, 10, 10, 1);
        fetched(leader, 3, 10, 10, 1);
        IsrChangeRequest request = leader.proposeIsrChange(2).orElseThrow();
        assertThat(request.isr()).containsOnlyKeys(1, 2, 3);
        leader.onIsrChangeResponse(request, Errors.REQUEST_TIMED_OUT);
        long late = 10 * MAX_LAG_MS;
        leader.appended(11, true, late);
        leader.journaled(11, late);
        fetched(leader, 2, 11, 11, late);
        assertThat(leader.committed()).isEqualTo(10);
        fetched(leader, 3, 11, 11, late);
        assertThat(leader.committed()).isEqualTo(11);
    }

    /** KIP-903: the records that it reported before its restart may have been lost with its disk. */
    @Test
    void aFollowerOfAnEarlierRegistrationDoesNotJoin() {
        LeaderState leader = leader(inSync(0, 1, 2));
        fetched(leader, 2, 10, 10, 1);
        leader.fetched(new FollowerFetch(3, 5, 10, 10), 1);
        assertThat(leader.proposeIsrChange(2)).isEmpty();
    }

    @Test
    void reorderedFetchesDoNotLowerAFollowersProgress() {
        LeaderState leader = leader(inSync(0, 1, 2));
        leader.appended(30, false, 1);
        fetched(leader, 2, 25, 20, 2);
        fetched(leader, 2, 15, 10, 3);
        leader.journaled(30, 4);
        assertThat(leader.highWatermark()).isEqualTo(25);
        assertThat(leader.committed()).isEqualTo(20);
    }
}
