package io.millrace.remote.group;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WaitReporterTest {

    private final WaitReporter reporter = new WaitReporter("the cluster");

    @Test
    void anUnchangedReasonIsLoggedOnceAMinuteAndAtTheEnd() {
        List<String> lines = new ArrayList<>();
        for (int second = 0; second < 3_600; second++) {
            lines.add(reporter.onWaiting("no broker responds", second * 1_000L));
        }
        lines.removeIf(String::isEmpty);
        assertThat(lines)
                .hasSize(60)
                .startsWith(
                        "this node waits for the cluster: no broker responds",
                        "this node waits for the cluster: no broker responds, for 60 s so far");
        assertThat(reporter.reason()).isEqualTo("no broker responds");
        assertThat(reporter.onFinished(3_600_000)).isEqualTo("finished waiting for the cluster after 3600 s");
        assertThat(reporter.reason()).isEmpty();
        assertThat(reporter.onFinished(3_601_000)).isEmpty();
    }

    @Test
    void aNewReasonIsLoggedImmediately() {
        reporter.onWaiting("no broker responds", 0);
        assertThat(reporter.onWaiting("the user is unknown", 1_000)).endsWith("the user is unknown");
        assertThat(reporter.onFinished(5_000)).endsWith("after 5 s");
    }
}
