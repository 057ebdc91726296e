package io.millrace.cdc.type;

import static io.millrace.database.type.Infinity.NEGATIVE;
import static io.millrace.database.type.Infinity.POSITIVE;

import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.relational.ValueConverter;
import io.debezium.time.IsoDate;
import io.debezium.time.IsoTimestamp;
import io.debezium.time.MicroTimestamp;
import io.debezium.time.Timestamp;
import java.time.Duration;
import java.util.Date;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;

/**
 * Keeps the representations of Debezium 3.6 where later releases have changed a correct one: the values for infinity,
 * and the schema of an array of enums. Existing topics have them, also in their keys.
 */
public final class ReleasedForms {

    /** The version that the connectors report. A stored connector may require it in {@code connector.plugin.version}. */
    public static final String VERSION = "3.6.1.Final";

    private static final long LAST_DAY = PostgresValueConverter.POSITIVE_INFINITY_LOCAL_DATE.toEpochDay();

    /** By schema name, each of Debezium's values for an infinity with the released one. */
    private static final Map<String, Map<Object, Object>> INFINITIES = Map.of(
            io.debezium.time.Date.SCHEMA_NAME,
            Map.of(Math.toIntExact(LAST_DAY), POSITIVE.day()),
            org.apache.kafka.connect.data.Date.LOGICAL_NAME,
            Map.of(midnight(LAST_DAY), midnight(POSITIVE.day())),
            IsoDate.SCHEMA_NAME,
            Map.of("+5877611-06-21Z", "-5877611-06-21Z"),
            MicroTimestamp.SCHEMA_NAME,
            Map.of(Long.MAX_VALUE, POSITIVE.micros(), Long.MIN_VALUE, NEGATIVE.micros()),
            Timestamp.SCHEMA_NAME,
            Map.of(POSITIVE.micros(), POSITIVE.micros() / 1000, NEGATIVE.micros(), NEGATIVE.micros() / 1000),
            org.apache.kafka.connect.data.Timestamp.LOGICAL_NAME,
            Map.of(
                    new Date(POSITIVE.micros()), new Date(POSITIVE.micros() / 1000),
                    new Date(NEGATIVE.micros()), new Date(NEGATIVE.micros() / 1000)),
            IsoTimestamp.SCHEMA_NAME,
            Map.of(
                    "+292278994-08-16T23:00:00Z", "+294247-01-10T04:00:25.2Z",
                    "-292275055-05-16T23:00:00Z", "-290308-12-21T19:59:27.6Z"));

    private ReleasedForms() {}

    private static Date midnight(long day) {
        return new Date(Duration.ofDays(day).toMillis());
    }

    /** The elements of an array of enums are required; an array with a NULL is in the record's header. */
    static SchemaBuilder schema(SchemaBuilder debezium) {
        if (debezium.type() != Schema.Type.ARRAY
                || !io.debezium.data.Enum.LOGICAL_NAME.equals(
                        debezium.valueSchema().name())) {
            return debezium;
        }
        Schema element = debezium.valueSchema();
        return SchemaBuilder.array(
                io.debezium.data.Enum.builder(element.parameters().get(io.debezium.data.Enum.VALUES_FIELD))
                        .build());
    }

    /** Returns Debezium's converter itself unless the schema, or that of its elements, has a changed infinity. */
    static ValueConverter converter(Schema schema, ValueConverter debezium) {
        String name = (schema.type() == Schema.Type.ARRAY ? schema.valueSchema() : schema).name();
        Map<Object, Object> infinities = name == null ? null : INFINITIES.get(name);
        return infinities == null ? debezium : value -> released(debezium.convert(value), infinities);
    }

    private static Object released(Object value, Map<Object, Object> infinities) {
        return switch (value) {
            case null -> null;
            case List<?> elements ->
                elements.stream().map(element -> released(element, infinities)).toList();
            default -> infinities.getOrDefault(value, value);
        };
    }
}
