package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that commit in a different order than their ids and timestamps. */
class SourceOrderIT {

    private static final int ENOUGH_POLLS = 20;

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @BeforeEach
    void table() throws SQLException {
        database.execute(
                "CREATE TABLE orders (id bigserial PRIMARY KEY, at timestamptz NOT NULL DEFAULT now(), what text)",
                "CREATE INDEX ON orders (at, id)");
    }

    @ParameterizedTest
    @ValueSource(strings = {"incrementing", "timestamp", "timestamp+incrementing"})
    void aRowThatIsCommittedAfterALaterOneIsNotMissed(String mode) throws Exception {
        try (SourceFixture source = new SourceFixture(database, "mode", mode, "timestamp.column.name", "at");
                Connection slow = begin();
                Connection other = begin()) {
            run(slow, insertBackdated("first"));
            database.execute(insertBackdated("second"));
            assertThat(pollRepeatedly(source)).isEmpty();
            // A transaction that starts later is not waited for.
            run(other, insertBackdated("open"));
            slow.commit();
            assertThat(source.values(2, "what")).containsExactly("first", "second");
            other.commit();
            assertThat(source.values(1, "what")).containsExactly("open");
        }
    }

    /** Compares with the usual approach, which queries for rows after the highest id seen. */
    @Test
    void aNaivePollerLosesTheRowOfALongTransaction() throws Exception {
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing");
                Connection slow = begin()) {
            run(slow, "INSERT INTO orders (what) VALUES ('first')");
            database.execute("INSERT INTO orders (what) VALUES ('second')");
            assertThat(database.rows("SELECT id, what FROM orders WHERE id > 0"))
                    .containsExactly("2|second");
            assertThat(pollRepeatedly(source)).isEmpty();
            slow.commit();
            assertThat(database.rows("SELECT id, what FROM orders WHERE id > 2"))
                    .isEmpty();
            assertThat(source.values(2, "what")).containsExactly("first", "second");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"incrementing", "timestamp"})
    void aReadOnlyUserSeesOpenWriters(String mode) throws Exception {
        String login = database.createLogin();
        database.execute("GRANT SELECT ON orders TO " + login);
        try (SourceFixture source = new SourceFixture(
                        database, "mode", mode, "timestamp.column.name", "at", "connection.user", login);
                Connection slow = begin()) {
            run(slow, "INSERT INTO orders (what) VALUES ('first')");
            database.execute("INSERT INTO orders (what) VALUES ('second')");
            assertThat(pollRepeatedly(source)).isEmpty();
            slow.commit();
            assertThat(source.values(2, "what")).containsExactly("first", "second");
        }
    }

    @Test
    void aSequenceValueTakenBeforeTheInsertIsNotMissed() throws Exception {
        database.execute("CREATE SEQUENCE of_an_application");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing");
                Connection slow = begin()) {
            for (String sequence : List.of("orders_id_seq", "of_an_application")) {
                database.execute("TRUNCATE orders");
                run(slow, "CREATE TEMP TABLE taken AS SELECT nextval('" + sequence + "') + 100 id");
                database.execute("INSERT INTO orders SELECT nextval('" + sequence + "') + 100, now(), 'second'");
                assertThat(pollRepeatedly(source)).as(sequence).isEmpty();
                run(slow, "INSERT INTO orders SELECT id, now(), 'first' FROM taken", "DROP TABLE taken");
                slow.commit();
                assertThat(source.values(2, "what")).as(sequence).containsExactly("first", "second");
                database.execute("SELECT setval('of_an_application', 1000)");
            }
        }
    }

    @Test
    void aRowOfATransactionThatWritesLateIsNotMissed() throws Exception {
        try (SourceFixture source = new SourceFixture(database, "mode", "timestamp", "timestamp.column.name", "at");
                Connection slow = begin()) {
            run(slow, "SELECT 1");
            database.execute("INSERT INTO orders (what) VALUES ('second')");
            assertThat(pollRepeatedly(source)).isEmpty();
            run(slow, "INSERT INTO orders (what) VALUES ('first')");
            slow.commit();
            assertThat(source.values(2, "what")).containsExactly("first", "second");
        }
    }

    @Test
    void incrementingModeDoesNotWaitForReaders() throws Exception {
        database.execute("CREATE TABLE others (id serial PRIMARY KEY)");
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing", "table.whitelist", "orders");
                Connection reader = begin()) {
            run(reader, "SELECT * FROM orders", "INSERT INTO others DEFAULT VALUES");
            database.execute("INSERT INTO orders (what) VALUES ('new')");
            assertThat(source.values(1, "what")).containsExactly("new");
        }
    }

    @Test
    void writersAreDetectedThroughPartitionsAndViews() throws Exception {
        database.execute(
                "CREATE TABLE parts (id bigserial, kind int, what text) PARTITION BY LIST (kind)",
                "CREATE TABLE part_1 PARTITION OF parts FOR VALUES IN (1)",
                "CREATE VIEW seen AS SELECT id, what FROM parts");
        for (String[] pair : new String[][] {{"part_1", "parts"}, {"parts", "part_1"}}) {
            try (SourceFixture source = new SourceFixture(
                            database,
                            "mode",
                            "incrementing",
                            "incrementing.column.name",
                            "id",
                            "query",
                            "SELECT * FROM seen",
                            "topic.prefix",
                            "seen",
                            "incrementing.initial",
                            database.rows("SELECT coalesce(max(id), 0) FROM parts")
                                    .getFirst());
                    Connection slow = begin()) {
                run(slow, "INSERT INTO " + pair[0] + " (kind, what) VALUES (1, 'first')");
                database.execute("INSERT INTO " + pair[1] + " (kind, what) VALUES (1, 'second')");
                assertThat(pollRepeatedly(source)).isEmpty();
                slow.commit();
                assertThat(source.values(2, "what")).containsExactly("first", "second");
            }
        }
    }

    /** Inserts a row with a past timestamp, so that the source checks for open writers immediately. */
    private static String insertBackdated(String what) {
        return "INSERT INTO orders (at, what) VALUES (now() - interval '1 minute', '" + what + "')";
    }

    private Connection begin() throws SQLException {
        Connection connection = database.connect("postgres");
        connection.setAutoCommit(false);
        return connection;
    }

    private static void run(Connection connection, String... statements) throws SQLException {
        try (Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Returns the records from enough polls for any readable row to appear. */
    private static List<SourceRecord> pollRepeatedly(SourceFixture source) throws InterruptedException {
        List<SourceRecord> seen = new ArrayList<>();
        for (int i = 0; i < ENOUGH_POLLS; i++) {
            seen.addAll(source.poll());
        }
        return seen;
    }
}
