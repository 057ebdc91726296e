package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class LargeBatchesTest {

    private static final int LARGE = LargeBatches.LARGE_BYTES;

    private final LargeBatches batches = new LargeBatches();

    private void saturate() {
        for (int round = 0; round < LargeBatches.SATURATED_ROUNDS; round++) {
            batches.roundWritten(LargeBatches.SATURATED_BYTES);
        }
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
                            : random.nextInt(LargeBatches.SATURATED_BYTES));
            assertThat(batches.isForJournal(random.nextInt(1 << 20), random.nextInt(20)))
                    .as("seed %d, round %d", seed, round)
                    .isTrue();
        }
    }
}
