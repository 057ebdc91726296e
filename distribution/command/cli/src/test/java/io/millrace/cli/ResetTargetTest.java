package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

class ResetTargetTest {

    private static final Instant NOW = Instant.parse("2026-01-31T14:00:00Z");
    private static final TopicPartition SHORT = new TopicPartition("orders", 0);
    private static final TopicPartition LONG = new TopicPartition("orders", 1);
    private static final Map<TopicPartition, Long> ENDS = Map.of(SHORT, 3L, LONG, 10L);

    private static ResetTarget parsed(String... arguments) {
        return CommandLine.populateCommand(new ResetTarget(), arguments);
    }

    @Test
    void millisecondsAreATimeUnlessOffsetsAreThatHigh() {
        assertThat(new Position.Offset(NOW.toEpochMilli()).isTimestamp(ENDS.values()))
                .isTrue();
        assertThat(new Position.Offset(NOW.toEpochMilli()).isTimestamp(List.of(3L, 1_500_000_000_000L)))
                .isFalse();
        assertThat(new Position.Offset(NOW.getEpochSecond()).isTimestamp(ENDS.values()))
                .isFalse();
    }

    @Test
    void anOffsetBeyondEveryPartitionIsRejected() {
        for (long offset : new long[] {11, NOW.getEpochSecond(), NOW.toEpochMilli() * 1000}) {
            assertThatThrownBy(() -> ResetTarget.check(new Position.Offset(offset), ENDS, ENDS, NOW))
                    .hasMessageContainingAll("offset " + offset, "highest is 10", "--to end");
        }
    }

    @Test
    void aCorrectedPositionIsReported() throws IOException {
        assertThat(ResetTarget.check(new Position.Offset(5), Map.of(SHORT, 3L, LONG, 5L), ENDS, NOW))
                .containsExactly("orders-0 has no offset 5; using its end offset 3");
        assertThat(ResetTarget.check(new Position.Offset(1), Map.of(SHORT, 1L, LONG, 4L), ENDS, NOW))
                .containsExactly("orders-1 has no offset 1; using its start offset 4");
        assertThat(ResetTarget.check(new Position.Offset(NOW.toEpochMilli() + 1), ENDS, ENDS, NOW))
                .singleElement()
                .asString()
                .contains("in the future");
        assertThat(ResetTarget.check(new Position.Offset(NOW.toEpochMilli()), ENDS, ENDS, NOW))
                .isEmpty();
    }

    @Test
    void kafkasOptionsKeepTheirMeaning() {
        assertThat(parsed("--to-earliest").isDryRun()).isTrue();
        assertThat(parsed("--to-earliest", "--execute").isDryRun()).isFalse();
        assertThat(parsed("--to", "earliest").isDryRun()).isFalse();
        assertThat(parsed("--to-latest").position(null)).isEqualTo(new Position.End());
        assertThat(parsed("--to-datetime", "2026-01-31T14:00:00.000").position(null))
                .isEqualTo(new Position.Time(NOW));
    }
}
