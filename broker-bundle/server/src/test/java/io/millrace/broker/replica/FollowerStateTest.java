package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class FollowerStateTest {

    /** A log with only offsets and leader epochs. */
    private record Log(long startOffset, long endOffset, long journaledEnd, TreeMap<Integer, Long> epochs) implements ReplicaLog {

        @Override
        public int latestEpoch() {
            return epochs.isEmpty() ? -1 : epochs.lastKey();
        }

        @Override
        public EpochEnd endOfEpoch(int epoch) {
            Map.Entry<Integer, Long> floor = epochs.floorEntry(epoch);
            Map.Entry<Integer, Long> higher = epochs.higherEntry(epoch);
            return higher == null && epoch > latestEpoch() ? new EpochEnd(-1, -1)
                    : new EpochEnd(floor == null ? epoch : floor.getKey(), higher == null ? endOffset : higher.getValue());
        }
    }

    private static Log log(long end, Map<Integer, Long> epochs) {
        return new Log(0, end, end, new TreeMap<>(epochs));
    }

    private static FetchAnswer answer(long highWatermark, EpochEnd diverging) {
        return new FetchAnswer(0, highWatermark, 0, diverging);
    }

    @Test
    void itAsksFromItsEndAndSaysOfWhichEpochThatIs() {
        assertThat(new FollowerState(5, 0).position(log(12, Map.of(1, 0L, 3, 10L)))).isEqualTo(new FetchPosition(5, 12, 3));
    }

    /** KIP-101: records between the high watermark and the log end may have been acknowledged. */
    @Test
    void itKeepsWhatIsBehindItsHighWatermark() {
        FollowerState follower = new FollowerState(5, 4);
        Log log = log(12, Map.of(1, 0L));
        assertThat(follower.answered(follower.position(log), answer(4, null), log)).isEqualTo(new FollowerStep.Append(0, false));
    }

    @Test
    void itCutsWhereTheEpochEndedForBoth() {
        FollowerState follower = new FollowerState(5, 4);
        Log log = log(12, Map.of(1, 0L, 3, 10L));
        assertThat(follower.answered(follower.position(log), answer(9, new EpochEnd(3, 11)), log)).isEqualTo(new FollowerStep.Cut(11));
        assertThat(follower.answered(follower.position(log), answer(9, new EpochEnd(1, 15)), log)).isEqualTo(new FollowerStep.Cut(10));
        assertThat(follower.answered(follower.position(log), answer(9, new EpochEnd(2, 7)), log)).isEqualTo(new FollowerStep.Cut(7));
    }

    @Test
    void itCutsBelowItsOwnStartIfTheLeaderEndsThere() {
        FollowerState follower = new FollowerState(5, 20);
        Log log = new Log(10, 20, 20, new TreeMap<>(Map.of(1, 10L)));
        assertThat(follower.answered(follower.position(log), answer(4, new EpochEnd(1, 4)), log)).isEqualTo(new FollowerStep.Cut(4));
    }

    @Test
    void itKnowsNoMoreAfterACutThanBefore() {
        FollowerState follower = new FollowerState(5, 4);
        follower.done(answer(9, new EpochEnd(1, 10)), log(10, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).isEqualTo(4);
        assertThat(follower.readable()).isEmpty();
        follower.done(answer(9, null), log(10, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).isEqualTo(9);
        assertThat(follower.readable()).hasValue(9);
        follower.done(answer(15, null), log(11, Map.of(1, 0L)));
        assertThat(follower.highWatermark()).as("capped at the log end offset").isEqualTo(11);
    }

    @Test
    void anAnswerToAnOlderQuestionIsIgnored() {
        FollowerState follower = new FollowerState(5, 0);
        FetchPosition asked = follower.position(log(10, Map.of(1, 0L)));
        assertThat(follower.answered(asked, answer(10, null), log(11, Map.of(1, 0L)))).isEqualTo(new FollowerStep.Ignore());
    }

    @Test
    void itBeginsAnewWhereTheLeaderHasNothingOlder() {
        FollowerState follower = new FollowerState(5, 0);
        Log log = log(10, Map.of(1, 0L));
        assertThat(follower.answered(follower.position(log), new FetchAnswer(50, 60, 0, null), log)).isEqualTo(new FollowerStep.BeginAt(50));
    }

    @Test
    void itWritesToStableStorageAtOnceIfSomebodyWaits() {
        FollowerState follower = new FollowerState(5, 0);
        Log log = new Log(0, 10, 8, new TreeMap<>(Map.of(1, 0L)));
        assertThat(follower.answered(follower.position(log), new FetchAnswer(0, 8, 8, null), log)).isEqualTo(new FollowerStep.Append(0, false));
        assertThat(follower.answered(follower.position(log), new FetchAnswer(0, 8, 9, null), log)).isEqualTo(new FollowerStep.Append(0, true));
    }
}
