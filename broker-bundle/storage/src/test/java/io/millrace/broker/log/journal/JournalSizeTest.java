package io.millrace.broker.log.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag(Suite.SEEDED)
class JournalSizeTest {

    private static final long MB = 1 << 20;
    private static final JournalSize SIZE = new JournalSize(Long.MAX_VALUE);

    @Test
    void onlyLogsThatFillTheFileWithRecordsGetMoreRoom() {
        assertThat(SIZE.fileBytes(6, 6L * MB)).isEqualTo(36 * MB);
        // 1,500 commits of one small record, each padded to a block
        assertThat(SIZE.fileBytes(6, 1_500 * 150)).isEqualTo(6 * MB);
    }

    /** Otherwise files would be created and deleted over and over. */
    @Test
    void underASteadyLoadTheSizeNeverShrinks() {
        Random random = new Random(Seed.get());
        for (int load = 0; load < 1_000; load++) {
            int logs = random.nextInt(1, 200);
            double filled = random.nextDouble();
            long bytes = logs * MB;
            for (int file = 0; file < 20; file++) {
                long next = SIZE.fileBytes(logs, (long) (filled * bytes));
                assertThat(next).isBetween(bytes, MB * logs * JournalSize.FRAMES_PER_BUSY_LOG);
                bytes = next;
            }
        }
    }
}
