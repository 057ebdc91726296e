package io.millrace.sql.backend;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DiagnosisTest {
    private final Diagnosis diagnosis = new Diagnosis(
            new CatalogEntry(
                    "0a1b2c3d",
                    RelationName.of("report"),
                    ObjectKind.SINK,
                    CatalogEntry.Status.READY,
                    "",
                    List.of(),
                    List.of(),
                    Map.of(),
                    null,
                    true,
                    null),
            "db");

    /** The errors are those of PostgreSQL, MariaDB and their drivers. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '~', textBlock = """
        Connection to h:1 refused. Check that the hostname and port are correct | cannot connect to db: connection refused
        FATAL: the database system is starting up | cannot connect to db: the database system is starting up
        FATAL: database "x" does not exist | cannot connect to db: the database does not exist
        FATAL: password authentication failed for user "app" | cannot log in to db: password authentication failed
        ERROR: cannot execute INSERT in a read-only transaction | db is read-only
        ERROR: invalid input syntax for type integer: "secret" | db rejects a row: invalid input syntax for type integer
        ERROR: value "4711" is out of range for type smallint | db rejects a row: out of range for type smallint
        ERROR: null value in column "a" of relation "t" violates not-null constraint | db rejects a row: null value in column "a"
        Data too long for column 'a' at row 1 | db rejects a row: Data too long for column 'a'
        ERROR: a trigger refuses the value secret | writing to db fails
        sql-a-0: a record could not be written: Connection reset | writing to its topics fails
        """)
    void theCauseOfAConnectorsErrorQuotesNoRow(String error, String cause) {
        assertThat(diagnosis.ofConnector(new LocalRest.Status("FAILED", error), false))
                .map(Problem::cause)
                .hasValue(cause);
    }

    @Test
    void aConnectorThatIsOnlyRestartingHasNoProblem() {
        LocalRest.Status unassigned = new LocalRest.Status("UNASSIGNED", "");
        assertThat(diagnosis.ofConnector(unassigned, false)).isEmpty();
        assertThat(diagnosis.ofConnector(unassigned, true)).map(Problem::stuck).hasValue(true);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        RESTARTING | the coordinator is not available | its job is restarting after an error
        WAITING | waits for millrace:sql | a node that runs its job is starting or stopping
        """)
    void aJobThatRecoversByItselfNeedsNoRestart(String state, String detail, String cause) {
        Problem problem = diagnosis.ofJob(state, detail).orElseThrow();
        assertThat(problem.cause()).isEqualTo(cause);
        assertThat(problem.fix()).doesNotContain("millrace job restart");
    }

    @Test
    void aLoginThatFailsStopsNoOpenConnection() {
        assertThat(diagnosis.ofCheck("FATAL: password authentication failed").stuck())
                .isFalse();
    }
}
