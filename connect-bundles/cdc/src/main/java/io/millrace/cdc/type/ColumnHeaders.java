package io.millrace.cdc.type;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.source.SourceRecord;

/**
 * Says in a record's headers what its value does not. {@value #TYPES} has what JSON without a schema leaves out: whether a number is of milliseconds or
 * microseconds, and what scale the bytes of a decimal have. {@value #VALUES} has PostgreSQL's text of single values whose form has no room for them, which is
 * rare. Both have the form of an address's query, such as {@code at=MicroTimestamp&price=Decimal:2}.
 */
final class ColumnHeaders {

    static final String TYPES = "millrace.types";
    static final String VALUES = "millrace.values";

    /** Others are what a reader takes them for, or are texts. A day or a millisecond is a number like any other to whoever makes a column for it. */
    private static final Set<String> UNCLEAR = Set.of("io.debezium.time.Date", "io.debezium.time.Time", "io.debezium.time.Timestamp", "org.apache.kafka.connect.data.Date",
            "org.apache.kafka.connect.data.Time", "org.apache.kafka.connect.data.Timestamp", "io.debezium.time.MicroTime", "io.debezium.time.NanoTime", "io.debezium.time.MicroTimestamp",
            "io.debezium.time.NanoTimestamp", "io.debezium.time.MicroDuration", "io.debezium.time.NanoDuration", "io.debezium.data.Bits",
            "org.apache.kafka.connect.data.Decimal", "io.debezium.data.VariableScaleDecimal", ColumnConverter.HEX);

    private static final int MOST_SCHEMAS = 10_000;

    /**
     * What a table's rows have in common.
     *
     * @param types  the header
     * @param inTexts columns that may have values whose form has no room for them
     */
    private record Row(String types, List<Field> inTexts) {}

    /** By identity: Debezium makes a schema once for each form of a table, and to compare them costs more than the header. */
    private final Map<Schema, Row> rows = new IdentityHashMap<>();

    void addTo(SourceRecord record) {
        if (rows.size() > MOST_SCHEMAS) {
            rows.clear();
        }
        // A deletion's tombstone has its key alone.
        Schema schema = record.valueSchema() == null ? record.keySchema() : record.value() instanceof Struct change && change.schema().field("after") != null
                ? change.schema().field("after").schema() : null;
        if (schema == null) {
            return;
        }
        Row row = rows.computeIfAbsent(schema, ColumnHeaders::row);
        if (!row.types.isEmpty()) {
            record.headers().addString(TYPES, row.types);
        }
        if (!row.inTexts.isEmpty() && record.value() instanceof Struct change) {
            values(row, change.getStruct("before"));
            String values = values(row, change.getStruct("after"));
            if (!values.isEmpty()) {
                record.headers().addString(VALUES, values);
            }
        }
    }

    private static Row row(Schema schema) {
        return new Row(types(schema), schema.type() != Schema.Type.STRUCT ? List.of() : schema.fields().stream().filter(column -> switch (column.schema().type()) {
            case ARRAY, MAP, STRUCT, BYTES, FLOAT32, FLOAT64 -> true;
            case INT8, INT16, INT32, INT64, BOOLEAN, STRING -> false;
        }).toList());
    }

    private static String types(Schema row) {
        StringBuilder header = new StringBuilder();
        if (row.type() == Schema.Type.STRUCT) {
            for (Field column : row.fields()) {
                Schema schema = column.schema();
                while (schema.type() == Schema.Type.ARRAY && schema.name() == null) {
                    schema = schema.valueSchema();
                }
                if (schema.name() != null && UNCLEAR.contains(schema.name())) {
                    Map<String, String> parameters = schema.parameters() == null ? Map.of() : schema.parameters();
                    String parameter = parameters.getOrDefault("scale", parameters.get("length"));
                    append(header, column, schema.name().substring(schema.name().lastIndexOf('.') + 1) + (parameter == null ? "" : ":" + parameter));
                }
            }
        }
        return header.toString();
    }

    /** The texts of a row's values that need one. What their form says nothing of becomes null in it. */
    private static String values(Row of, Struct row) {
        if (row == null) {
            return "";
        }
        StringBuilder header = new StringBuilder();
        for (Field column : of.inTexts) {
            switch (row.getWithoutDefault(column.name())) {
                case Exact exact -> {
                    append(header, column, exact.text());
                    if (exact.empty() && column.schema().isOptional()) {
                        row.put(column, null);
                    }
                }
                // Connect's JSON converter writes them as texts and reads these as 0.
                case Double number when !Double.isFinite(number) -> append(header, column, number.toString());
                case Float number when !Float.isFinite(number) -> append(header, column, number.toString());
                // It also reads -0.0 as 0.
                case Number number when isNegativeZero(number) -> append(header, column, "-0");
                case List<?> list -> {
                    for (int i = 0; i < list.size(); i++) {
                        if (isNegativeZero(list.get(i))) {
                            append(header, column.name() + "[" + i + "]", "-0");
                        }
                    }
                }
                case null, default -> { }
            }
        }
        return header.toString();
    }

    private static boolean isNegativeZero(Object value) {
        return value instanceof Double wide ? wide.equals(-0d) : value instanceof Float narrow && narrow.equals(-0f);
    }

    private static void append(StringBuilder header, Field column, String what) {
        append(header, column.name(), what);
    }

    private static void append(StringBuilder header, String name, String what) {
        header.append(header.isEmpty() ? "" : "&").append(URLEncoder.encode(name, StandardCharsets.UTF_8)).append('=')
                .append(URLEncoder.encode(what, StandardCharsets.UTF_8));
    }
}
