package io.millrace.jdbc.form;

import io.millrace.jdbc.form.ColumnMapping.Exact;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.header.ConnectHeaders;
import org.apache.kafka.connect.header.Headers;

/**
 * Converts rows to records. Like the CDC connector, it adds two headers. {@value #TYPES} has the type information that
 * schemaless JSON loses. {@value #VALUES} has the database's text for values that the schema cannot represent.
 */
public final class RowConverter {

    private static final String TYPES = "millrace.types";
    private static final String VALUES = "millrace.values";
    private static final int DEFAULT_VALUE_BYTES = 16;

    /** Logical types whose values cannot be interpreted without the schema name. */
    private static final Set<String> AMBIGUOUS_TYPES = Set.of(
            "io.debezium.time.Date",
            "io.debezium.time.MicroTime",
            "io.debezium.time.MicroTimestamp",
            "io.debezium.data.Bits",
            "org.apache.kafka.connect.data.Decimal",
            "io.debezium.data.VariableScaleDecimal");

    private final String topic;
    private final List<String> keys;
    private final List<ColumnMapping> columns;
    private final Schema value;
    private final Schema key;
    private final String types;
    /** By column index, for rows with null in a NOT NULL column. Threads that read ahead share it. */
    private final Map<Integer, RowConverter> relaxed = new ConcurrentHashMap<>();

    /**
     * A converted row.
     *
     * @param key   null if the row has no key columns
     * @param bytes the approximate memory size
     */
    public record Converted(Struct key, Struct value, Headers headers, long bytes) {}

    /**
     * @param topic the prefix of the schema names
     * @param keys  the columns that identify a row; empty if there are none
     */
    public RowConverter(String topic, List<ColumnMapping> columns, List<String> keys) {
        this.topic = topic;
        this.keys = List.copyOf(keys);
        this.columns = List.copyOf(columns);
        SchemaBuilder row = SchemaBuilder.struct().name(topic + ".Value");
        StringBuilder header = new StringBuilder();
        Set<String> names = new HashSet<>();
        for (ColumnMapping column : columns) {
            if (!names.add(column.name())) {
                throw new ConnectException("two columns are named " + column.name() + "; rename one of them with AS");
            }
            row.field(column.name(), column.schema());
            describe(header, column);
        }
        value = row.build();
        types = header.toString();
        SchemaBuilder identity = SchemaBuilder.struct().name(topic + ".Key");
        keys.forEach(name -> identity.field(name, value.field(name).schema()));
        key = keys.isEmpty() ? null : identity.build();
    }

    private static void describe(StringBuilder header, ColumnMapping column) {
        Schema schema = column.schema();
        while (schema.type() == Schema.Type.ARRAY && schema.name() == null) {
            schema = schema.valueSchema();
        }
        if (schema.name() != null && AMBIGUOUS_TYPES.contains(schema.name())) {
            Map<String, String> parameters = schema.parameters() == null ? Map.of() : schema.parameters();
            String parameter = parameters.getOrDefault("scale", parameters.get("length"));
            append(
                    header,
                    column.name(),
                    schema.name().substring(schema.name().lastIndexOf('.') + 1)
                            + (parameter == null ? "" : ":" + parameter));
        }
    }

    public Converted read(ResultSet row) throws SQLException {
        Struct struct = new Struct(value);
        StringBuilder values = new StringBuilder();
        long bytes = 0;
        for (int i = 0; i < columns.size(); i++) {
            Object read = columns.get(i).reader().read(row, i + 1);
            if (read instanceof Exact exact) {
                append(values, columns.get(i).name(), exact.text());
                read = exact.nearest();
            } else {
                noteNegativeZeros(values, columns.get(i).name(), read);
            }
            if (read == null && !columns.get(i).schema().isOptional()) {
                return relaxed.computeIfAbsent(i, this::withOptional).read(row);
            }
            struct.put(value.fields().get(i), read);
            bytes += bytes(read);
        }
        Headers headers = new ConnectHeaders();
        if (!types.isEmpty()) {
            headers.addString(TYPES, types);
        }
        if (!values.isEmpty()) {
            headers.addString(VALUES, values.toString());
        }
        return new Converted(key == null ? null : extractKey(struct), struct, headers, bytes + values.length());
    }

    /** Connect's JSON converter reads -0.0 as 0. */
    private static void noteNegativeZeros(StringBuilder header, String column, Object value) {
        if (isNegativeZero(value)) {
            append(header, column, "-0");
        } else if (value instanceof List<?> list) {
            for (int i = 0; i < list.size(); i++) {
                if (isNegativeZero(list.get(i))) {
                    append(header, column + "[" + i + "]", "-0");
                }
            }
        }
    }

    private static boolean isNegativeZero(Object value) {
        return value instanceof Double wide ? wide.equals(-0d) : value instanceof Float narrow && narrow.equals(-0f);
    }

    /** A MySQL zero date reads as null even in a NOT NULL column. Only such records get an optional field. */
    private RowConverter withOptional(int index) {
        ColumnMapping column = columns.get(index);
        Schema schema = column.schema();
        List<ColumnMapping> changed = new ArrayList<>(columns);
        changed.set(
                index,
                new ColumnMapping(
                        column.name(),
                        new ConnectSchema(
                                schema.type(),
                                true,
                                null,
                                schema.name(),
                                schema.version(),
                                schema.doc(),
                                schema.parameters(),
                                schema.type() == Schema.Type.STRUCT ? schema.fields() : null,
                                schema.type() == Schema.Type.MAP ? schema.keySchema() : null,
                                schema.type() == Schema.Type.MAP || schema.type() == Schema.Type.ARRAY
                                        ? schema.valueSchema()
                                        : null),
                        column.reader()));
        return new RowConverter(topic, changed, keys);
    }

    private static long bytes(Object value) {
        return switch (value) {
            case String text -> text.length();
            case byte[] bytes -> bytes.length;
            case ByteBuffer bytes -> bytes.remaining();
            case List<?> list -> list.stream().mapToLong(RowConverter::bytes).sum();
            case null, default -> DEFAULT_VALUE_BYTES;
        };
    }

    private Struct extractKey(Struct row) {
        Struct identity = new Struct(key);
        for (Field field : key.fields()) {
            identity.put(field, row.get(field.name()));
        }
        return identity;
    }

    private static void append(StringBuilder header, String column, String text) {
        header.append(header.isEmpty() ? "" : "&")
                .append(URLEncoder.encode(column, StandardCharsets.UTF_8))
                .append('=')
                .append(URLEncoder.encode(text, StandardCharsets.UTF_8));
    }
}
