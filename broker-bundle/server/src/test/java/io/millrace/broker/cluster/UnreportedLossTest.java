package io.millrace.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.control.Registration.LogCondition;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnreportedLossTest {

    @ParameterizedTest
    @CsvSource({
        "DAMAGED, CLEAN, DAMAGED",
        "DAMAGED, UNCLEAN, DAMAGED",
        "UNCLEAN, CLEAN, UNCLEAN",
        "UNCLEAN, DAMAGED, DAMAGED",
        "CLEAN, CLEAN, CLEAN"
    })
    void theWorstOfAllStartsCountsUntilTheNodeHasRegistered(
            LogCondition first, LogCondition second, LogCondition worst, @TempDir Path data) {
        new UnreportedLoss(data).record(first);
        UnreportedLoss restarted = new UnreportedLoss(data);
        assertThat(restarted.record(second)).isEqualTo(worst);
        restarted.reported();
        assertThat(new UnreportedLoss(data).record(LogCondition.CLEAN)).isEqualTo(LogCondition.CLEAN);
    }
}
