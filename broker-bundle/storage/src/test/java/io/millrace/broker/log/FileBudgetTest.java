package io.millrace.broker.log;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FileBudgetTest {

    @Test
    void theActiveSegmentsOfAllLogsStayOpenIfTheLimitAllowsIt() {
        assertThat(FileBudget.of(20_000, 10_000)).isEqualTo(new FileBudget(11_000, 4_000));
    }

    @Test
    void aFifthOfTheLimitIsLeftForSocketsAndOtherFiles() {
        assertThat(FileBudget.of(10_000, 50_000)).isEqualTo(new FileBudget(6_000, 2_000));
    }

    @Test
    void anUnknownLimitGivesTheMinimum() {
        assertThat(FileBudget.of(0, 10_000)).isEqualTo(new FileBudget(1_000, 1_000));
    }
}
