package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClocksTest {

    private static final long HERE = 1_700_000_000_000L;

    @Test
    void aClockThatIsOffIsToldWithWhatMendsIt() {
        assertThat(Clocks.compare(HERE, HERE - 59_000, "b:9092")).isEmpty();
        assertThat(Clocks.compare(HERE, HERE + 59_000, "b:9092")).isEmpty();
        assertThat(Clocks.compare(HERE, HERE - 7_200_000, "b:9092"))
                .hasValue("the clock of this machine is 7200 s ahead of that of b:9092; synchronize both with a time server (NTP)");
        assertThat(Clocks.compare(HERE, HERE + 61_000, "b:9092")).hasValueSatisfying(told -> assertThat(told).contains("61 s behind"));
    }
}
