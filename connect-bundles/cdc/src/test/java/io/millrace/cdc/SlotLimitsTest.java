package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class SlotLimitsTest {

    private static final long GIB = 1L << 30;

    @Test
    void steadyWalGrowthCausesOnlyAFewWarnings() {
        Random random = new Random(7);
        for (int run = 0; run < 100; run++) {
            SlotLimits limits = new SlotLimits(1 + random.nextLong(GIB), 0);
            long retained = 0;
            long warnedAt = 0;
            int warnings = 0;
            for (int check = 0; check < 10_000; check++) {
                retained += random.nextLong(GIB / 100);
                if (limits.shouldWarn(retained, warnedAt)) {
                    assertThat(retained).isGreaterThan(limits.warn());
                    warnedAt = retained;
                    warnings++;
                }
            }
            assertThat(warnedAt).isGreaterThan(retained / 3);
            assertThat(warnings).isBetween(1, 45);
        }
    }

    @Test
    void zeroDisablesALimit() {
        SlotLimits never = new SlotLimits(0, 0);
        assertThat(never.exceeded(Long.MAX_VALUE)).isFalse();
        assertThat(never.shouldWarn(Long.MAX_VALUE, 0)).isFalse();
        assertThat(new SlotLimits(0, GIB).exceeded(GIB)).isFalse();
        assertThat(new SlotLimits(0, GIB).exceeded(GIB + 1)).isTrue();
    }

    @Test
    void sizesAreReadable() {
        assertThat(SlotLimits.size(999)).isEqualTo("999 bytes");
        assertThat(SlotLimits.size(1536)).isEqualTo("1.5 KiB");
        assertThat(SlotLimits.size(5 * GIB)).isEqualTo("5.0 GiB");
    }
}
