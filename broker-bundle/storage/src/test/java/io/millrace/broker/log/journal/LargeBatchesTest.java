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

    private void crowd() {
        for (int round = 0; round < LargeBatches.CROWDED_ROUNDS; round++) {
            batches.roundWritten(LargeBatches.CROWDED_BYTES);
        }
    }

    @Test
    void theJournalGetsLargeBatchesAsLongAsTheDiskKeepsUp() {
        assertThat(batches.isForJournal(LARGE, 0)).isTrue();
        crowd();
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    @Test
    void smallBatchesAreForTheJournalAlwaysAndSoAreThoseOfManyLogs() {
        crowd();
        assertThat(batches.isForJournal(LARGE - 1, 0)).isTrue();
        assertThat(batches.isForJournal(LARGE, LargeBatches.FEW_SYNCS)).isFalse();
        assertThat(batches.isForJournal(LARGE, LargeBatches.FEW_SYNCS + 1)).isTrue();
    }

    @Test
    void whetherTheDiskKeepsUpIsSeenAnewAfterAWhile() {
        crowd();
        batches.writtenOnce(LargeBatches.WRITTEN_ONCE_BYTES - 1);
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
        batches.writtenOnce(1);
        assertThat(batches.isForJournal(LARGE, 0)).isTrue();
        crowd();
        assertThat(batches.isForJournal(LARGE, 0)).isFalse();
    }

    /** A disk with occasional stalls still counts as keeping up. */
    @Test
    void roundsThatAreLargeNowAndThenChangeNothing() {
        long seed = Seed.get();
        Random random = new Random(seed);
        int large = 0;
        for (int round = 0; round < 10_000; round++) {
            boolean isLarge = large < LargeBatches.CROWDED_ROUNDS - 1 && random.nextInt(4) > 0;
            large = isLarge ? large + 1 : 0;
            batches.roundWritten(isLarge ? random.nextInt(LargeBatches.CROWDED_BYTES, 1 << 20) : random.nextInt(LargeBatches.CROWDED_BYTES));
            assertThat(batches.isForJournal(random.nextInt(1 << 20), random.nextInt(20))).as("seed %d, round %d", seed, round).isTrue();
        }
    }
}
