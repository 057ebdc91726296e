package io.millrace.sql.format;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.api.capture.CaptureOwner;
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

        /** Changes one copy of a row in a table without a key. Each is a {@link Put}, an {@link Unreadable} or null. */
        record Replace(Change removed, Change added) implements Change {}

        /** Other events have its effect, as when it has an earlier schema and a snapshot follows. */
        record Superseded() implements Change {}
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
    private boolean redundant;
    /** Whether the event is of a snapshot, which omits no value, so that a placeholder stands for itself. */
    private boolean complete;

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
                open(record, false);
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
            open(record, false);
            if (format.envelope() == TopicFormat.Envelope.DEBEZIUM) {
                if (redundant || (isKeyless() && record.offset() < guard.snapshot())) {
                    return new Change.Superseded();
                }
                event.scan(json, start, end);
                if (isOperation('t')) {
                    return new Change.Truncate();
                }
                complete = guard != null
                        && !isKeyless()
                        && isOperation('r')
                        && SchemaGuard.originalOffset(record) == record.offset();
                if (isKeyless()) {
                    Change added = copy(record, AFTER);
                    exactValues = Map.of();
                    return new Change.Replace(copy(record, BEFORE), added);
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
        } catch (SqlException | SchemaGuard.MismatchException e) {
            if (guard != null && SchemaGuard.originalOffset(record) < guard.snapshot()) {
                return new Change.Superseded();
            }
            throw e instanceof SqlException unreadable ? located(record, unreadable) : e;
        }
    }

    private boolean isOperation(char letter) {
        return event.start(OPERATION) >= 0
                && event.end(OPERATION) - event.start(OPERATION) == 3
                && json[event.start(OPERATION) + 1] == letter;
    }

    /** Whether it reads a database's table that has no key. */
    public boolean isKeyless() {
        return guard != null && format.key().isEmpty();
    }

    /** The row is its own key. An error names no offset, so that it is the same when the row is removed. */
    private Change copy(Record record, int image) {
        if (!event.isObject(image)) {
            return null;
        }
        start = event.start(image);
        end = event.end(image);
        try {
            Object[] row = rowColumns.read(record);
            if (Arrays.asList(row).contains(UNCHANGED)) {
                throw SqlState.DATA_EXCEPTION.error("a change event lacks a large value");
            }
            return new Change.Put(Bags.checked(RowCodec.encode(row)), row);
        } catch (SqlException e) {
            return new Change.Unreadable(null, e);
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
        recordKey(record);
        open(record, true);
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
    private void open(Record record, boolean isKey) {
        ByteBuffer bytes = isKey ? record.key() : record.value();
        if (bytes == null) {
            json = null;
            return;
        }
        if (bytes.hasArray()
                && bytes.hasRemaining()
                && bytes.get(bytes.position()) != 0
                && RegistryJson.idHeader(record, isKey) == null) {
            json = bytes.array();
            start = bytes.arrayOffset() + bytes.position();
            end = start + bytes.remaining();
        } else {
            json = registry.unframe(format.topic(), record, isKey);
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
        // A database's event without the header has no such column any more.
        byte[] types = guard == null ? typesHeader : null;
        redundant = false;
        for (Header header : record.headers()) {
            redundant |= guard != null && header.key().equals(CaptureOwner.REDUNDANT);
            if (header.key().equals(ColumnHeader.VALUES) && header.value() != null) {
                exactValues = byColumn(header.value());
            } else if (header.key().equals(ColumnHeader.TYPES) && header.value() != null) {
                types = header.value();
            }
        }
        if (record.hasValue() && !Arrays.equals(types, typesHeader)) {
            Map<String, String> encodings = new HashMap<>(format.encodings());
            encodings.putAll(types == null ? Map.of() : byColumn(types));
            typesHeader = types;
            rowColumns.use(encodings);
            keyColumns.use(encodings);
        }
    }

    private Map<String, String> byColumn(byte[] header) {
        Map<String, String> pairs = ConnectTypes.pairs(header);
        if (guard != null) {
            Map.copyOf(pairs)
                    .forEach((field, value) -> guard.names(field).forEach(name -> pairs.putIfAbsent(name, value)));
        }
        return pairs;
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
            for (int i = 0; i < fields.length && guard != null; i++) {
                for (String name : guard.names(columns.get(i).name())) {
                    members.alias(name, i);
                }
            }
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
                            ? fields[i].read(record, format.topic(), partition, registry)
                            : json == null ? null : value(i, record);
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

        private Object value(int index, Record record) {
            int from = members.start(index);
            int to = members.end(index);
            boolean mayOmit = format.envelope() == TopicFormat.Envelope.DEBEZIUM && !complete;
            String exact = exactValues.isEmpty()
                    ? null
                    : exactValues.get(columns.get(index).name());
            if (exact != null) {
                return mayOmit && exact.equals(Unavailable.DEFAULT) ? UNCHANGED : readers[index].parse(exact);
            }
            if (mayOmit
                    && from >= 0
                    && (Arrays.equals(json, from, to, TEXT_PLACEHOLDER, 0, TEXT_PLACEHOLDER.length)
                            || Arrays.equals(json, from, to, BYTES_PLACEHOLDER, 0, BYTES_PLACEHOLDER.length))) {
                return UNCHANGED;
            }
            if (guard != null) {
                return from < 0
                        ? guard.missing(columns.get(index), readers[index], record)
                        : guard.read(columns.get(index), readers[index], json, from, to);
            }
            return from < 0 ? null : readers[index].read(json, from, to);
        }
    }
}
