package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.Registration.Kept;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreportedLossTest {

    @ParameterizedTest
    @CsvSource({"LESS, ALL, LESS", "LESS, DURABLE, LESS", "DURABLE, ALL, DURABLE", "DURABLE, LESS, LESS", "ALL, ALL, ALL"})
    void theWorstOfAllStartsCountsUntilTheNodeHasRegistered(Kept first, Kept second, Kept worst, @TempDir Path data) {
        new UnreportedLoss(data).record(first);
        UnreportedLoss restarted = new UnreportedLoss(data);
        assertThat(restarted.record(second)).isEqualTo(worst);
        restarted.reported();
        assertThat(new UnreportedLoss(data).record(Kept.ALL)).isEqualTo(Kept.ALL);
    }
}
