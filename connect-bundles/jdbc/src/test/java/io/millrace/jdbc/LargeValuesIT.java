package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Values that are stored out of line: the server's log does not repeat them when another column changes. */
@Tag(Suite.FAULTS)
class LargeValuesIT {

    private static final Map<String, String> LARGE = Map.ofEntries(Map.entry("text", "string_agg(i::text, ' ')"), Map.entry("varchar(60000)", "string_agg(i::text, ' ')"),
            Map.entry("bytea", "string_agg(i::text, ' ')::bytea"), Map.entry("jsonb", "jsonb_agg(i)"), Map.entry("xml", "('<a>' || string_agg(i::text, ' ') || '</a>')::xml"),
            Map.entry("hstore", "hstore(array_agg(i::text), array_agg(i::text))"), Map.entry("text[]", "array_agg(i::text)"), Map.entry("int[]", "array_agg(i)"),
            Map.entry("bigint[]", "array_agg(i::bigint)"), Map.entry("uuid[]", "array_agg(md5(i::text)::uuid)"),
            Map.entry("bytea[]", "array_agg(i::text::bytea)"), Map.entry("jsonb[]", "array_agg(to_jsonb(i))"));

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @Test
    void largeValuesStayWhenAnotherColumnChanges() throws Exception {
        List<String> types = List.copyOf(LARGE.keySet());
        database.execute("CREATE EXTENSION hstore", "CREATE TABLE source (id int PRIMARY KEY, state text, " + types.stream()
                .map(type -> column(type) + " " + type).collect(Collectors.joining(", ")) + ")", "CREATE TABLE target (LIKE source INCLUDING ALL)",
                "ALTER TABLE source " + types.stream().map(type -> "ALTER " + column(type) + " SET STORAGE EXTERNAL").collect(Collectors.joining(", ")));
        database.execute("INSERT INTO source (id, state, " + types.stream().map(LargeValuesIT::column).collect(Collectors.joining(", ")) + ") SELECT 1, 'new', "
                + types.stream().map(LARGE::get).collect(Collectors.joining(", ")) + " FROM generate_series(1, 9000) i");
        try (CaptureFixture capture = new CaptureFixture(database.url(), "public.source")) {
            List<SourceRecord> captured = new ArrayList<>(capture.rows(1));
            database.execute("UPDATE source SET state = 'paid'");
            captured.addAll(capture.rows(1));
            for (boolean schemas : new boolean[] {true, false}) {
                database.execute("TRUNCATE target");
                List<SinkRecord> delivered = captured.stream().map(record -> CaptureFixture.delivered(record, schemas)).toList();
                JdbcSinkTask task = database.task("table.name.format", "target", "insert.mode", "upsert", "pk.mode", "record_key");
                task.put(delivered);
                task.put(List.of(delivered.getLast()));
                assertThat(types).as("schemas.enable=%s", schemas).allSatisfy(type ->
                        assertThat(database.rows("SELECT t.state, md5(t.%1$s::text) = md5(s.%1$s::text) FROM target t, source s".formatted(column(type))))
                                .containsExactly("paid|t"));
            }
        }
    }

    private static String column(String type) {
        return '"' + type + '"';
    }
}
