package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.database.event.ColumnHeader;
import io.millrace.database.event.Unavailable;
import io.millrace.sql.state.Bags;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Jsonb;
import io.millrace.sql.type.RowCodec;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.TextFormat;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Reads some columns from the records of one partition. For one thread. */
public final class RecordDecoder {

    /** Stands for a large value that an update has not changed, and that the change event lacks. */
    public static final Object UNCHANGED = new Object();

    private static final byte[] TEXT_PLACEHOLDER =
            Jsonb.quote(Unavailable.DEFAULT).getBytes(UTF_8);
    private static final byte[] BYTES_PLACEHOLDER =
            Jsonb.quote(Unavailable.DEFAULT_BASE64).getBytes(UTF_8);
    private static final int BEFORE = 0;
    private static final int AFTER = 1;
    private static final int OPERATION = 2;

    /** What a record does to a relation with a key. */
    public sealed interface Change {
        record Put(byte[] key, Object[] row) implements Change {}

        /** The row with the key has been replaced by one that cannot be read. */
        record Unreadable(byte[] key, SqlException problem) implements Change {}

        record Delete(byte[] key) implements Change {}

        record Truncate() implements Change {}
    }

    private final TopicFormat format;
    private final int partition;
    private final RegistryJson registry;
    private final SchemaGuard guard;
    private final Columns rowColumns;
    private final Columns keyColumns;
    private final JsonMembers wrapper = new JsonMembers(List.of("schema", "payload"));
    private final JsonMembers event = new JsonMembers(List.of("before", "after", "op"));
    private byte[] typesHeader;
    private Map<String, String> exactValues = Map.of();

    /** The JSON that is being read. */
    private byte[] json;

    private int start;
    private int end;

    public RecordDecoder(TopicFormat format, List<Column> columns, int partition, RegistryJson registry) {
        this(format, columns, partition, registry, null);
    }

    /** @param guard null unless the topic has a table of a database source */
    public RecordDecoder(
            TopicFormat format, List<Column> columns, int partition, RegistryJson registry, SchemaGuard guard) {
        this.guard = guard;
        this.format = format;
        this.partition = partition;
        this.registry = registry;
        this.rowColumns = new Columns(columns);
        this.keyColumns = new Columns(format.key());
    }

    /**
     * Reads a record of an append-only topic.
     *
     * @throws SqlException if it cannot be read
     */
    public Object[] row(Record record) {
        try {
            if (rowColumns.readsValue) {
                readHeaders(record);
                open(record.value());
            }
            return rowColumns.read(record);
        } catch (SqlException e) {
            throw located(record, e);
        }
    }

    /** @throws SqlException if it is unknown which row the record changes */
    public Change change(Record record) {
        try {
            readHeaders(record);
            if (!record.hasValue()) {
                return new Change.Delete(format.own() ? recordKey(record) : tombstoneKey(record));
            }
            open(record.value());
            if (format.envelope() == TopicFormat.Envelope.DEBEZIUM) {
                event.scan(json, start, end);
                if (event.start(OPERATION) >= 0
                        && event.end(OPERATION) - event.start(OPERATION) == 3
                        && json[event.start(OPERATION) + 1] == 't') {
                    return new Change.Truncate();
                }
                int image = event.isObject(AFTER) ? AFTER : BEFORE;
                if (!event.isObject(image) || format.key().isEmpty()) {
                    throw SqlState.DATA_EXCEPTION.error("it is not a change event of a table with a primary key");
                }
                start = event.start(image);
                end = event.end(image);
                if (image == BEFORE) {
                    return new Change.Delete(key(record));
                }
            }
            return put(record, format.own() ? recordKey(record) : key(record));
        } catch (SqlException e) {
            throw located(record, e);
        }
    }

    private Change put(Record record, byte[] key) {
        try {
            return new Change.Put(key, rowColumns.read(record));
        } catch (SqlException e) {
            return new Change.Unreadable(key, located(record, e));
        }
    }

    private byte[] key(Record record) {
        Object[] key = keyColumns.read(record);
        if (Arrays.asList(key).contains(UNCHANGED)) {
            throw SqlState.DATA_EXCEPTION.error("its primary key is too large for a change event");
        }
        return Bags.checked(RowCodec.key(key));
    }

    private static byte[] recordKey(Record record) {
        if (!record.hasKey()) {
            throw SqlState.DATA_EXCEPTION.error("it has no key");
        }
        return Bags.checked(RecordField.bytes(record.key()));
    }

    /** The record key is an object with the key columns, or the value of the only one. */
    private byte[] tombstoneKey(Record record) {
        open(ByteBuffer.wrap(recordKey(record)));
        if (format.key().size() != 1 || !keyColumns.readsValue || (start < end && json[start] == '{')) {
            return key(record);
        }
        JsonValues reader = keyColumns.readers[0];
        boolean quoted = end - start > 1 && json[start] == '"' && json[end - 1] == '"';
        return RowCodec.key(new Object[] {
            quoted ? reader.read(json, start, end) : reader.parse(TextFormat.decodeUtf8(json, start, end - start))
        });
    }

    private SqlException located(Record record, SqlException problem) {
        return new SqlException(
                problem.state(),
                "record " + format.topic() + "-" + partition + "@" + record.offset() + ": " + problem.getMessage(),
                problem);
    }

    /** Finds the payload inside the registry's framing and inside the wrapper of Connect's JsonConverter. */
    private void open(ByteBuffer bytes) {
        if (bytes == null) {
            json = null;
            return;
        }
        if (bytes.hasArray() && bytes.hasRemaining() && bytes.get(bytes.position()) != 0) {
            json = bytes.array();
            start = bytes.arrayOffset() + bytes.position();
            end = start + bytes.remaining();
        } else {
            json = registry.unframe(RecordField.bytes(bytes));
            start = 0;
            end = json.length;
        }
        if (!format.own()
                && end - start > 10
                && json[start] == '{'
                && json[start + 2] == 's'
                && json[start + 3] == 'c') {
            wrapper.scan(json, start, end);
            if (wrapper.count() == 2 && wrapper.isObject(0) && wrapper.start(1) >= 0) {
                start = wrapper.start(1);
                end = wrapper.end(1);
            }
        }
    }

    private void readHeaders(Record record) {
        exactValues = Map.of();
        for (Header header : record.headers()) {
            if (header.key().equals(ColumnHeader.VALUES) && header.value() != null) {
                exactValues = ConnectTypes.pairs(header.value());
            } else if (header.key().equals(ColumnHeader.TYPES)
                    && header.value() != null
                    && record.hasValue()
                    && !Arrays.equals(header.value(), typesHeader)) {
                Map<String, String> encodings = new HashMap<>(format.encodings());
                encodings.putAll(ConnectTypes.pairs(header.value()));
                typesHeader = header.value();
                rowColumns.use(encodings);
                keyColumns.use(encodings);
            }
        }
    }

    private final class Columns {
        private final List<Column> columns;
        private final RecordField[] fields;
        private final JsonValues[] readers;
        private final JsonMembers members;
        private final boolean readsValue;

        Columns(List<Column> columns) {
            this.columns = columns;
            fields = columns.stream()
                    .map(column -> format.own() ? null : RecordField.named(column.name()))
                    .toArray(RecordField[]::new);
            readers = new JsonValues[fields.length];
            members = new JsonMembers(
                    IntStream.range(0, fields.length)
                            .mapToObj(i -> fields[i] == null ? columns.get(i).name() : null)
                            .toList(),
                    name -> FieldNames.ignoresCase(format.encodings(), name));
            readsValue = Stream.of(fields).anyMatch(Objects::isNull);
            use(format.encodings());
        }

        void use(Map<String, String> encodings) {
            Arrays.setAll(
                    readers,
                    i -> new JsonValues(
                            columns.get(i).type(),
                            format.own(),
                            FieldNames.encoding(encodings, columns.get(i).name())));
        }

        Object[] read(Record record) {
            if (readsValue && json != null) {
                members.scan(json, start, end);
            }
            Object[] row = new Object[fields.length];
            for (int i = 0; i < row.length; i++) {
                try {
                    row[i] = fields[i] != null
                            ? fields[i].read(record, partition, registry)
                            : json == null ? null : value(i);
                } catch (SqlException e) {
                    throw new SqlException(e.state(), "column " + columns.get(i).name() + ": " + e.getMessage(), e);
                }
                if (row[i] == null && !columns.get(i).nullable() && !format.own()) {
                    throw SqlState.NOT_NULL_VIOLATION.error(
                            "column " + columns.get(i).name() + " is NULL");
                }
            }
            return row;
        }

        private Object value(int index) {
            int from = members.start(index);
            int to = members.end(index);
            boolean isEvent = format.envelope() == TopicFormat.Envelope.DEBEZIUM;
            String exact = exactValues.isEmpty()
                    ? null
                    : exactValues.get(columns.get(index).name());
            if (exact != null) {
                return isEvent && exact.equals(Unavailable.DEFAULT) ? UNCHANGED : readers[index].parse(exact);
            }
            if (isEvent
                    && from >= 0
                    && (Arrays.equals(json, from, to, TEXT_PLACEHOLDER, 0, TEXT_PLACEHOLDER.length)
                            || Arrays.equals(json, from, to, BYTES_PLACEHOLDER, 0, BYTES_PLACEHOLDER.length))) {
                return UNCHANGED;
            }
            if (guard != null) {
                return guard.read(columns.get(index), readers[index], json, from, to);
            }
            return from < 0 ? null : readers[index].read(json, from, to);
        }
    }
}
