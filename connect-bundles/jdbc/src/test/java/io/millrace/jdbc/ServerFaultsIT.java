package io.millrace.jdbc;

import static io.millrace.jdbc.SinkFixture.fields;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.testing.Suite;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.apache.kafka.connect.errors.RetriableException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What is the server's fault never counts against a record, even where all errors are tolerated: the batch comes again and is written then. */
@Tag(Suite.FAULTS)
class ServerFaultsIT {

    @RegisterExtension
    private final SinkFixture sink = new SinkFixture();

    private String bob;
    private List<SinkRecord> batch;

    @BeforeEach
    void tableOfASinkThatIsNotTheOwner() throws SQLException {
        bob = sink.createLogin();
        sink.execute("CREATE TABLE orders (id bigint PRIMARY KEY)", "GRANT ALL ON orders TO " + bob);
        batch = List.of(sink.record("orders", null, fields("id", 1)), sink.record("orders", null, fields("id", 2)));
    }

    @Test
    void aRightThatIsRevoked() throws SQLException {
        refusedThenWritten("REVOKE ALL ON orders FROM " + bob, "GRANT ALL ON orders TO " + bob, "permission denied");
    }

    @Test
    void aServerThatIsReadOnly() throws SQLException {
        refusedThenWritten("ALTER ROLE " + bob + " SET default_transaction_read_only = on", "ALTER ROLE " + bob + " RESET default_transaction_read_only", "read-only");
    }

    @Test
    void aLoginThatIsRefused() throws SQLException {
        refusedThenWritten("ALTER ROLE " + bob + " NOLOGIN", "ALTER ROLE " + bob + " LOGIN", "not permitted to log in");
    }

    @Test
    void tooManyConnections() throws SQLException {
        refusedThenWritten("ALTER ROLE " + bob + " CONNECTION LIMIT 0", "ALTER ROLE " + bob + " CONNECTION LIMIT -1", "too many connections");
    }

    @Test
    void aTableThatIsLocked() throws SQLException {
        sink.execute("ALTER ROLE " + bob + " SET lock_timeout = 100");
        JdbcSinkTask task = sink.tolerantTask("connection.user", bob);
        try (Connection other = sink.connect("postgres"); Statement statement = other.createStatement()) {
            other.setAutoCommit(false);
            statement.execute("LOCK TABLE orders");
            assertThatThrownBy(() -> task.put(batch)).isInstanceOf(RetriableException.class).hasMessageContaining("lock timeout");
        }
        written(task);
    }

    private void refusedThenWritten(String fault, String mend, String named) throws SQLException {
        JdbcSinkTask task = sink.tolerantTask("connection.user", bob);
        sink.execute(fault);
        assertThatThrownBy(() -> task.put(batch)).isInstanceOf(RetriableException.class).hasMessageContaining(named);
        sink.execute(mend);
        written(task);
    }

    private void written(JdbcSinkTask task) throws SQLException {
        task.put(batch);
        assertThat(sink.rows("SELECT id FROM orders ORDER BY id")).containsExactly("1", "2");
        assertThat(sink.reported()).isEmpty();
    }
}
