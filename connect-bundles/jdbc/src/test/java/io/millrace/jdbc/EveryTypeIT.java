package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * One table with a column for every type of the server and of some extensions is captured and written to another of the same form. What PostgreSQL prints of
 * the two must be the same.
 */
class EveryTypeIT {

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @Test
    void everyTypeArrivesAsItWas() throws Exception {
        EveryType table = EveryType.create(database);
        List<SourceRecord> captured = new ArrayList<>();
        try (CaptureFixture capture = new CaptureFixture(database.url(), "public.source")) {
            captured.addAll(capture.rows(table.rows()));
            table.copyRows();
            captured.addAll(capture.rows(table.rows()));
        }
        for (boolean schemas : new boolean[] {true, false}) {
            database.execute("TRUNCATE target");
            List<SinkRecord> delivered = captured.stream().map(record -> CaptureFixture.delivered(record, schemas)).toList();
            database.tolerantTask("table.name.format", "target", "insert.mode", "upsert", "pk.mode", "record_key").put(delivered);
            assertThat(database.problems()).as("schemas.enable=%s", schemas).isEmpty();
            assertThat(table.differences()).as("schemas.enable=%s", schemas).isEmpty();
        }
    }

    /** The server's log lacks a large value that was not changed. */
    @ParameterizedTest
    @ValueSource(strings = {"bytes", "hex", "base64"})
    @Tag(Suite.COMPAT)
    void largeBytesAndBitsStayWhenAnotherColumnIsChanged(String form) throws Exception {
        database.execute("CREATE TABLE source (id int PRIMARY KEY, state int, raw bytea, bits bit(64000))");
        database.execute("CREATE TABLE target (LIKE source INCLUDING ALL)");
        database.execute("INSERT INTO source SELECT 1, 0, decode(t, 'hex'), ('x' || t)::bit(64000) FROM (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 500) n) large(t)");
        List<SourceRecord> captured = new ArrayList<>();
        try (CaptureFixture capture = new CaptureFixture(database.url(), "public.source", "binary.handling.mode", form)) {
            captured.addAll(capture.rows(1));
            database.execute("UPDATE source SET state = 1");
            captured.addAll(capture.rows(1));
        }
        for (boolean schemas : new boolean[] {true, false}) {
            database.execute("TRUNCATE target");
            database.task("table.name.format", "target", "insert.mode", "upsert", "pk.mode", "record_key")
                    .put(captured.stream().map(record -> CaptureFixture.delivered(record, schemas)).toList());
            String sums = "SELECT state, md5(raw), md5(bits::text) FROM ";
            assertThat(database.rows(sums + "target")).as("schemas.enable=%s", schemas).isEqualTo(database.rows(sums + "source"));
        }
    }

    /** The server's log has nothing but the key of a row that is deleted, or whose key is changed. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void rowsAreDeletedThoughNoColumnMayBeNull(boolean withDefaults) throws Exception {
        EveryType table = EveryType.create(database);
        table.requireValues(withDefaults);
        List<SourceRecord> captured = new ArrayList<>();
        try (CaptureFixture capture = new CaptureFixture(database.url(), "public.source")) {
            captured.addAll(capture.rows(1));
            database.execute("UPDATE source SET id = 5");
            // The deletion, its tombstone, and the new row.
            captured.addAll(capture.rows(3));
        }
        for (boolean schemas : new boolean[] {true, false}) {
            database.execute("TRUNCATE target");
            database.tolerantTask("table.name.format", "target", "insert.mode", "upsert", "pk.mode", "record_key", "delete.enabled", "true")
                    .put(captured.stream().map(record -> CaptureFixture.delivered(record, schemas)).toList());
            assertThat(database.problems()).as("schemas.enable=%s", schemas).isEmpty();
            assertThat(database.rows("SELECT id FROM target")).containsExactly("5");
            assertThat(table.differences()).as("schemas.enable=%s", schemas).isEmpty();
        }
    }
}
