package io.millrace.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Every column type yields the same records as from the CDC connector, and survives a round trip through the sink. */
class SourceTypesIT {

    /** The CDC connector's lists of these types are lossy, so it adds the server's text. */
    private static final Set<String> LOSSY = Set.of(
            "numeric[]",
            "numeric(10,2)[]",
            "date[]",
            "time without time zone[]",
            "time with time zone[]",
            "timestamp without time zone[]",
            "timestamp with time zone[]",
            "timestamp(0) without time zone[]",
            "ltree[]");

    /** The CDC connector's driver prints their numbers as 1.0, the server as 1. */
    private static final Set<String> GEOMETRY = Set.of("box", "circle", "line", "lseg", "path", "polygon");

    /** An {@code hstore} is unordered, and the CDC connector uses its own order. */
    private static final String HSTORE = "hstore";

    @RegisterExtension
    private final SinkFixture database = new SinkFixture();

    @Test
    void everyTypeMatchesTheCdcConnector() throws Exception {
        EveryType table = EveryType.create(database);
        List<SourceRecord> captured;
        try (CaptureFixture capture = new CaptureFixture(database.url(), "public.source")) {
            capture.rows(table.rows());
            // Compare rows from the WAL, because the driver formats some types differently in a snapshot.
            table.copyRows();
            captured = capture.rows(table.rows());
        }
        List<SourceRecord> read;
        try (SourceFixture source = new SourceFixture(database, "mode", "incrementing", "table.whitelist", "source")) {
            read = source.records(2 * table.rows());
        }
        Schema cdcSchema = captured.getFirst().valueSchema().field("after").schema();
        Schema jdbcSchema = read.getFirst().valueSchema();
        Set<String> differences = new TreeSet<>();
        for (int i = 0; i < table.types().size(); i++) {
            String column = "c" + i;
            String type = table.types().get(i);
            if (!describe(cdcSchema.field(column).schema())
                    .equals(describe(jdbcSchema.field(column).schema()))) {
                differences.add(
                        type + " is " + describe(jdbcSchema.field(column).schema()) + ", not "
                                + describe(cdcSchema.field(column).schema()));
            }
            for (int row = 0; row < table.rows() && !LOSSY.contains(type) && !type.equals(HSTORE); row++) {
                Object expected = plain(
                        ((Struct) captured.get(row).value()).getStruct("after").getWithoutDefault(column));
                if (GEOMETRY.contains(type) && expected != null) {
                    expected = expected.toString().replace(".0", "");
                }
                Object actual = plain(((Struct) read.get(table.rows() + row).value()).get(column));
                if (!Objects.equals(expected, actual)) {
                    differences.add(type + ": " + actual + ", not " + expected);
                }
            }
        }
        assertThat(differences).isEmpty();
        for (boolean schemas : new boolean[] {true, false}) {
            database.execute("TRUNCATE target");
            List<SinkRecord> delivered = read.stream()
                    .map(record -> CaptureFixture.delivered(record, schemas))
                    .toList();
            database.tolerantTask("table.name.format", "target", "insert.mode", "upsert", "pk.mode", "record_key")
                    .put(delivered);
            assertThat(database.problems()).as("schemas.enable=%s", schemas).isEmpty();
            assertThat(table.differences()).as("schemas.enable=%s", schemas).isEmpty();
        }
    }

    /** Omits defaults, which only the CDC connector provides. */
    private static String describe(Schema schema) {
        Map<String, String> parameters = schema.parameters();
        StringBuilder text = new StringBuilder(schema.type() + " " + schema.name() + " " + schema.version() + " "
                + parameters + (schema.isOptional() ? " optional" : ""));
        if (schema.type() == Schema.Type.ARRAY) {
            text.append(" of ").append(describe(schema.valueSchema()));
        } else if (schema.type() == Schema.Type.STRUCT) {
            schema.fields()
                    .forEach(field ->
                            text.append(' ').append(field.name()).append(": ").append(describe(field.schema())));
        }
        return text.toString();
    }

    private static Object plain(Object value) {
        return switch (value) {
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case java.nio.ByteBuffer bytes -> HexFormat.of().formatHex(bytes.array());
            case Struct struct ->
                struct.schema().fields().stream()
                        .map(field -> plain(struct.get(field)))
                        .toList();
            case List<?> list -> {
                List<Object> elements = new ArrayList<>();
                list.forEach(element -> elements.add(plain(element)));
                yield elements;
            }
            case null, default -> value;
        };
    }
}
