package io.millrace.broker.replica;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;

class ReportTest {

    private static Report report(long firstStart, long secondStart) {
        return new Report(7, List.of(new Report.Progress(new PartitionId(new Uuid(1, 1), 0), new FetchPosition(4, 100, 3), 90, firstStart),
                new Report.Progress(new PartitionId(new Uuid(1, 2), 5), new FetchPosition(2, 50, 2), 50, secondStart)));
    }

    @Test
    void itIsReadAsItWasWritten() {
        assertThat(Report.read(report(10, 20).bytes())).isEqualTo(report(10, 20));
    }

    @Test
    void thatOfAReleaseWithoutStartsIsReadToo() {
        ByteBuffer bytes = report(10, 20).bytes();
        assertThat(Report.read(bytes.limit(bytes.limit() - 2 * Long.BYTES))).isEqualTo(report(Report.NO_START, Report.NO_START));
    }
}
