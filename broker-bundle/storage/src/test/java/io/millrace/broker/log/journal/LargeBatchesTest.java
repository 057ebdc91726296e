package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag(Suite.SEEDED)
class LargeBatchesTest {

    private static final int LARGE = LargeBatches.LARGE_BYTES;
    private static final long ROUND_NANOS = 4_000_000;

    private final LargeBatches batches = new LargeBatches();

    private void saturate() {
        for (int round = 0; round < LargeBatches.SATURATED_ROUNDS; round++) {
            batches.roundWritten(LargeBatches.SATURATED_BYTES, ROUND_NANOS);
        }
    }

    private void sync(long nanos) {
        for (int i = 0; i < LargeBatches.SAMPLED_SYNCS; i++) {
            batches.segmentSynced(nanos);
        }
    }

    @Test
    void largeBatchesReturnToTheJournalWhenFsyncsAreNoFasterThanItsRounds() {
        saturate();
        sync(ROUND_NANOS / 2);
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
        sync(2 * ROUND_NANOS);
        assertThat(batches.isForJournal(LARGE, 0)).isTrue();
        saturate();
        assertThat(batches.isForJournal(LARGE, 0)).as("during the backoff").isTrue();
        batches.roundWritten((int) LargeBatches.BACKOFF_BYTES, ROUND_NANOS);
        saturate();
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    @Test
    void aFewFastRoundsDoNotEndTheNextBypass() {
        for (int i = 0; i < LargeBatches.AVERAGED_ROUNDS / LargeBatches.SATURATED_ROUNDS; i++) {
            saturate();
        }
        batches.bypassed(LargeBatches.BYPASS_BYTES);
        for (int round = 0; round < LargeBatches.SATURATED_ROUNDS; round++) {
            batches.roundWritten(LargeBatches.SATURATED_BYTES, ROUND_NANOS / 2);
        }
        sync(ROUND_NANOS / 2);
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    @Test
    void slowBackgroundFsyncsDoNotDelayTheBypass() {
        sync(100 * ROUND_NANOS);
        saturate();
        sync(ROUND_NANOS / 2);
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    /** Simulates a saturated disk whose fsyncs take half or twice as long as its rounds, each with jitter. */
    @ParameterizedTest
    @ValueSource(doubles = {0.5, 2})
    void nearlyAllBytesTakeTheFasterPath(double syncRatio) {
        Random random = new Random(Seed.get());
        long journaled = 0;
        long bypassed = 0;
        while (journaled + bypassed < 20 * LargeBatches.BYPASS_BYTES) {
            double nanos = ROUND_NANOS * random.nextDouble(0.7, 1.3);
            if (batches.isForJournal(LARGE, 0)) {
                int bytes = random.nextInt(LargeBatches.SATURATED_BYTES, 1 << 20);
                batches.roundWritten(bytes, (long) nanos);
                journaled += bytes;
            } else {
                int bytes = random.nextInt(LARGE, 4 * LARGE);
                batches.bypassed(bytes);
                batches.segmentSynced((long) (nanos * syncRatio));
                bypassed += bytes;
            }
        }
        assertThat((double) (syncRatio < 1 ? bypassed : journaled) / (journaled + bypassed))
                .as("seed %d", Seed.get())
                .isGreaterThan(0.85);
    }

    @Test
    void theJournalGetsLargeBatchesAsLongAsTheDiskKeepsUp() {
        assertThat(batches.isForJournal(LARGE, 0)).isTrue();
        saturate();
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    @Test
    void smallBatchesAndBatchesOfManyLogsAlwaysUseTheJournal() {
        saturate();
        assertThat(batches.isForJournal(LARGE - 1, 0)).isTrue();
        assertThat(batches.isForJournal(LARGE, LargeBatches.MAX_PENDING_SYNCS)).isFalse();
        assertThat(batches.isForJournal(LARGE, LargeBatches.MAX_PENDING_SYNCS + 1))
                .isTrue();
    }

    @Test
    void saturationIsProbedAgainAfterAWhile() {
        saturate();
        batches.bypassed(LargeBatches.BYPASS_BYTES - 1);
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
        batches.bypassed(1);
        assertThat(batches.isForJournal(LARGE, 0)).isTrue();
        saturate();
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    /** A disk with occasional stalls still counts as keeping up. */
    @Test
    void occasionalLargeRoundsChangeNothing() {
        long seed = Seed.get();
        Random random = new Random(seed);
        int large = 0;
        for (int round = 0; round < 10_000; round++) {
            boolean isLarge = large < LargeBatches.SATURATED_ROUNDS - 1 && random.nextInt(4) > 0;
            large = isLarge ? large + 1 : 0;
            batches.roundWritten(
                    isLarge
                            ? random.nextInt(LargeBatches.SATURATED_BYTES, 1 << 20)
                            : random.nextInt(LargeBatches.SATURATED_BYTES),
                    ROUND_NANOS);
            assertThat(batches.isForJournal(random.nextInt(1 << 20), random.nextInt(20)))
                    .as("seed %d, round %d", seed, round)
                    .isTrue();
        }
    }
}
