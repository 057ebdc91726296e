package io.millrace.cdc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.errors.RetriableException;
import org.junit.jupiter.api.Test;

class StallDetectorTest {

    @Test
    void aMinuteWithoutHeartbeatsIsReportedUntilARecordArrives() {
        StallDetector stall = new StallDetector(10_000);
        assertThat(reports(stall, 0, 59)).isEmpty();
        assertThat(reports(stall, 60, 71)).containsExactly(60, 65, 70);
        stall.onPoll(true, 72_000, "db");
        assertThat(reports(stall, 73, 131)).isEmpty();
    }

    @Test
    void neitherAPauseNorDisabledHeartbeatsCountAsAStall() {
        assertThat(reports(new StallDetector(10_000), 3_600, 3_630)).isEmpty();
        assertThat(reports(new StallDetector(0), 0, 1_000)).isEmpty();
    }

    private static List<Integer> reports(StallDetector stall, int fromSecond, int toSecond) {
        List<Integer> reported = new ArrayList<>();
        for (int second = fromSecond; second <= toSecond; second++) {
            try {
                stall.onPoll(false, second * 1_000L, "db");
            } catch (RetriableException _) {
                reported.add(second);
            }
        }
        return reported;
    }
}
