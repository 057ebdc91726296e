package io.millrace.connect.herder;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.PipelineObject.Problem;
import org.junit.jupiter.api.Test;

class ConnectorProblemsTest {

    private static Problem problem(String message) {
        return ConnectorProblems.of("report", "org.apache.kafka.connect.errors.DataException: " + message, true, true);
    }

    @Test
    void theConnectorsAdviceIsTheFixAndTheRootCauseStaysInTheCause() {
        assertThat(problem("cannot connect; start the server\n\tat A.b\nCaused by: java.net.ConnectException: refused"))
                .isEqualTo(new Problem(
                        true,
                        "cannot connect (java.net.ConnectException: refused)",
                        "start the server; then run millrace connector restart report"));
        assertThat(problem("record t-0 offset 3: table a has no column b; add it")
                        .cause())
                .isEqualTo("record t-0 offset 3: table a has no column b");
    }

    @Test
    void noRecordIsQuoted() {
        assertThat(problem("record t-0 offset 3: column n of a: value 4111 does not fit type smallint")
                        .cause())
                .isEqualTo("record t-0 offset 3 does not fit column n of a");
        assertThat(problem("record t-0 offset 3: Duplicate entry '4111'").cause())
                .isEqualTo("record t-0 offset 3 is rejected");
        assertThat(problem("Tolerance exceeded in error handler: VALUE_CONVERTER a.b.JsonConverter: token '4111'")
                        .cause())
                .isEqualTo("a record fails in the value converter JsonConverter");
        assertThat(problem("cannot write: duplicate key; Detail: Key (id)=(4111) already exists")
                        .toString())
                .contains("duplicate key")
                .doesNotContain("4111");
    }
}
