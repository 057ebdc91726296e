package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FollowerStateTest {

    /** A log with only offsets and leader epochs. */
    private record Log(long startOffset, long endOffset, long journaledEnd, TreeMap<Integer, Long> epochs)
            implements ReplicaLog {

        @Override
        public int latestEpoch() {
            return epochs.isEmpty() ? -1 : epochs.lastKey();
        }

        @Override
        public EpochEnd endOfEpoch(int epoch) {
            Map.Entry<Integer, Long> floor = epochs.floorEntry(epoch);
            Map.Entry<Integer, Long> higher = epochs.higherEntry(epoch);
            return higher == null && epoch > latestEpoch()
                    ? new EpochEnd(-1, -1)
                    : new EpochEnd(
                            floor == null ? epoch : floor.getKey(), higher == null ? endOffset : higher.getValue());
        }
    }

    private static Log log(long end, Map<Integer, Long> epochs) {
        return new Log(0, end, end, new TreeMap<>(epochs));
    }

    private static FetchResult result(long highWatermark, EpochEnd diverging) {
        return new FetchResult(0, highWatermark, 0, diverging);
    }

    @Test
    void fetchesFromTheLogEndWithTheLastEpoch() {
        assertThat(new FollowerState(5, 0).position(log(12, Map.of(1, 0L, 3, 10L))))
                .isEqualTo(new FetchPosition(5, 12, 3));
    }

    /** KIP-101: records between the high watermark and the log end may have been acknowledged. */
    @Test
    void keepsRecordsAboveTheHighWatermark() {
        FollowerState follower = new FollowerState(5, 4);
        Log log = log(12, Map.of(1, 0L));
        assertThat(follower.onFetchResult(follower.position(log), result(4, null), log))
                .isEqualTo(new FollowerStep.Append(0, false));
    }

    @Test
    void truncatesToTheCommonEndOfTheEpoch() {
        FollowerState follower = new FollowerState(5, 4);
        Log log = log(12, Map.of(1, 0L, 3, 10L));
        assertThat(follower.onFetchResult(follower.position(log), result(9, new EpochEnd(3, 11)), log))
                .isEqualTo(new FollowerStep.Truncate(11));
        assertThat(follower.onFetchResult(follower.position(log), result(9, new EpochEnd(1, 15)), log))
                .isEqualTo(new FollowerStep.Truncate(10));
        assertThat(follower.onFetchResult(follower.position(log), result(9, new EpochEnd(2, 7)), log))
                .isEqualTo(new FollowerStep.Truncate(7));
    }

    @Test
    void truncatesBelowTheLogStartIfTheLeaderEndsThere() {
        FollowerState follower = new FollowerState(5, 20);
        Log log = new Log(10, 20, 20, new TreeMap<>(Map.of(1, 10L)));
        assertThat(follower.onFetchResult(follower.position(log), result(4, new EpochEnd(1, 4)), log))
                .isEqualTo(new FollowerStep.Truncate(4));
    }

    @Test
    void aTruncationDoesNotAdvanceTheHighWatermark() {
        FollowerState follower = new FollowerState(5, 4);
        follower.onStepDone(result(9, new EpochEnd(1, 10)), log(10, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).isEqualTo(4);
        assertThat(follower.readable()).isEmpty();
        follower.onStepDone(result(9, null), log(10, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).isEqualTo(9);
        assertThat(follower.readable()).hasValue(9);
        follower.onStepDone(result(15, null), log(11, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).as("capped at the log end offset").isEqualTo(11);
    }

    @Test
    void ignoresAResultForAnOlderPosition() {
        FollowerState follower = new FollowerState(5, 0);
        FetchPosition requested = follower.position(log(10, Map.of(1, 0L)));
        assertThat(follower.onFetchResult(requested, result(10, null), log(11, Map.of(1, 0L))))
                .isEqualTo(new FollowerStep.Ignore());
    }

    @Test
    void restartsAtTheLeadersLogStartOffset() {
        FollowerState follower = new FollowerState(5, 0);
        Log log = log(10, Map.of(1, 0L));
        assertThat(follower.onFetchResult(follower.position(log), new FetchResult(50, 60, 0, null), log))
                .isEqualTo(new FollowerStep.RestartAt(50));
    }

    @Test
    void writesToStableStorageAtOnceIfAProducerWaits() {
        FollowerState follower = new FollowerState(5, 0);
        Log log = new Log(0, 10, 8, new TreeMap<>(Map.of(1, 0L)));
        assertThat(follower.onFetchResult(follower.position(log), new FetchResult(0, 8, 8, null), log))
                .isEqualTo(new FollowerStep.Append(0, false));
        assertThat(follower.onFetchResult(follower.position(log), new FetchResult(0, 8, 9, null), log))
                .isEqualTo(new FollowerStep.Append(0, true));
    }
}
