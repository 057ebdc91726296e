package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class JournalSizeTest {

    private static final int MB = 1 << 20;

    @Test
    void onlyLogsThatFillTheFileWithRecordsGetMoreRoom() {
        assertThat(JournalSize.rounds(6, 6L * MB, MB)).isEqualTo(36);
        // 1,500 commits of one small record, each padded to a block
        assertThat(JournalSize.rounds(6, 1_500 * 150, MB)).isEqualTo(6);
    }

    /** Otherwise files would be created and deleted over and over. */
    @Test
    void underASteadyLoadTheSizeNeverShrinks() {
        Random random = new Random(Seed.get());
        for (int load = 0; load < 1_000; load++) {
            int logs = random.nextInt(1, 200);
            double filled = random.nextDouble();
            int rounds = logs;
            for (int file = 0; file < 20; file++) {
                int next = JournalSize.rounds(logs, (long) (filled * rounds * MB), MB);
                assertThat(next).isBetween(rounds, logs * JournalSize.ROUNDS_PER_BUSY_LOG);
                rounds = next;
            }
        }
    }
}
