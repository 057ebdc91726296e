package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.DateTimes;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.SqlType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** The hidden columns that hold the parts of a record. */
public enum RecordField {
    KEY(SqlType.TEXT),
    VALUE(SqlType.TEXT),
    PARTITION(SqlType.INT4),
    OFFSET(SqlType.INT8),
    TIMESTAMP(SqlType.TIMESTAMPTZ),
    HEADERS(SqlType.JSONB),
    KEY_BYTES(SqlType.BYTEA),
    VALUE_BYTES(SqlType.BYTEA);

    private final Column column;

    RecordField(SqlType type) {
        column = Column.hidden("_" + name().toLowerCase(Locale.ROOT), type);
    }

    public Column column() {
        return column;
    }

    public static List<Column> columns() {
        return Stream.of(values()).map(RecordField::column).toList();
    }

    /** Returns null if no field has the name. */
    public static RecordField named(String name) {
        return Stream.of(values())
                .filter(field -> field.column.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    Object read(Record record, String topic, int partition, RegistryJson registry) {
        return switch (this) {
            case KEY -> text(registry.unframe(topic, record, true));
            case VALUE -> text(registry.unframe(topic, record, false));
            case PARTITION -> (long) partition;
            case OFFSET -> record.offset();
            case TIMESTAMP ->
                record.timestamp() < 0
                        ? null
                        : DateTimes.checkTimestamp(Math.min(record.timestamp(), Long.MAX_VALUE / 1000) * 1000);
            case HEADERS -> {
                Map<String, Object> headers = Jsonb.newObject();
                for (Header header : record.headers()) {
                    headers.put(header.key(), text(header.value()));
                }
                yield new Jsonb(headers);
            }
            case KEY_BYTES -> record.hasKey() ? new Bytes(bytes(record.key())) : null;
            case VALUE_BYTES -> record.hasValue() ? new Bytes(bytes(record.value())) : null;
        };
    }

    /** SQL text cannot hold NUL. */
    private static String text(byte[] bytes) {
        return bytes == null ? null : new String(bytes, UTF_8).replace((char) 0, (char) 0xfffd);
    }

    /** Copies a record's key or value, which may be null. */
    public static byte[] bytes(ByteBuffer buffer) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        return bytes;
    }
}
