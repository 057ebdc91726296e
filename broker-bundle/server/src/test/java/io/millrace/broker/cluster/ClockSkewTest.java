package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ClockSkewTest {

    private static final long LOCAL = 1_700_000_000_000L;

    @Test
    void clockSkewIsReportedWithItsFix() {
        assertThat(ClockSkew.check(LOCAL, LOCAL - 59_000, "b:9092")).isEmpty();
        assertThat(ClockSkew.check(LOCAL, LOCAL + 59_000, "b:9092")).isEmpty();
        assertThat(ClockSkew.check(LOCAL, LOCAL - 7_200_000, "b:9092"))
                .hasValue("the clock of this machine is 7200 s ahead of that of b:9092; synchronize both with a time"
                        + " server (NTP)");
        assertThat(ClockSkew.check(LOCAL, LOCAL + 61_000, "b:9092"))
                .hasValueSatisfying(message -> assertThat(message).contains("61 s behind"));
    }
}
