package io.millrace.jdbc.sink;

import io.millrace.database.event.Envelope;
import io.millrace.database.event.Unavailable;
import io.millrace.jdbc.sink.SinkConfig.InsertMode;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;

/** Reads records as changes of the tables that they go to. What is wrong with a record, or with its topic's table, is a refusal of that record alone. */
final class Changes {

    /** Records without a schema may have any set of fields; not all of these are worth keeping. */
    private static final int MOST_SHAPES = 1_000;

    private final Dialect dialect;
    private final RowReader reader;
    private final Tables tables;
    private final InsertMode mode;
    private final Unavailable unavailable;
    private final Truncations truncations;
    private final Map<Form, Shape> shapes = new HashMap<>();

    /** What rows of one shape have in common. */
    private record Form(String table, boolean deletes, List<String> fields, List<String> key) {}

    /** A topic's part of a batch. */
    private static final class Part {
        private final List<Row> rows = new ArrayList<>();
        /** Fields of any row, and those of them that are null where a row does not have them. */
        private final Set<String> fields = new LinkedHashSet<>();
        private final Set<String> nullable = new HashSet<>();
        /** The fields once more, for the rows that have them all. */
        private List<String> all = List.of();
        private Table table;
        private String refusal;
        /** Of the latest row, which the next one is mostly like. */
        private Form form;
        private Shape shape;
    }

    Changes(SinkConfig config, Dialect dialect, Truncations truncations) {
        this.truncations = truncations;
        this.dialect = dialect;
        this.tables = new Tables(config, dialect);
        this.mode = config.insertMode();
        this.unavailable = config.unavailable();
        this.reader = new RowReader(config, unavailable);
    }

    /** Forgets what the catalogue said. */
    void clear() {
        tables.clear();
        shapes.clear();
    }

    /** @return the changes in the records' order */
    List<Change> of(Session session, Collection<SinkRecord> records, Refusals refusals) throws SQLException {
        Map<String, Part> parts = new LinkedHashMap<>();
        List<Row> rows = new ArrayList<>(records.size());
        for (SinkRecord record : records) {
            Part part = parts.get(record.topic());
            if (part == null) {
                part = new Part();
                parts.put(record.topic(), part);
                findTable(session, record.topic(), part);
            }
            Row row = read(record, part.table, refusals);
            if (row != null) {
                rows.add(row);
                part.rows.add(row);
            }
        }
        for (Map.Entry<String, Part> part : parts.entrySet()) {
            if (part.getValue().refusal == null) {
                fitTable(session, part.getKey(), part.getValue());
            }
        }
        List<Change> changes = new ArrayList<>(rows.size());
        for (Row row : rows) {
            Part part = parts.get(row.record().topic());
            if (part.refusal != null) {
                refusals.add(row.record(), part.refusal, null);
            } else if (part.table != null) {
                try {
                    changes.add(Change.of(row, row.truncates() ? new Shape(dialect, part.table) : shape(row, part)));
                } catch (DataException e) {
                    refusals.add(row.record(), e.getMessage(), e);
                }
            }
        }
        return changes;
    }

    private void findTable(Session session, String topic, Part part) throws SQLException {
        part.table = tables.known(topic);
        if (part.table != null) {
            return;
        }
        Connection connection = session.connection();
        try {
            part.table = tables.find(connection, topic);
        } catch (DataException e) {
            part.refusal = e.getMessage();
        }
    }

    /** @return null if there is nothing to write */
    private Row read(SinkRecord record, Table table, Refusals refusals) {
        try {
            refuseSchemaAsField("key", record.key(), table);
            refuseSchemaAsField("value", record.value(), table);
            boolean change = Envelope.is(record) && (table == null || !Envelope.FIELDS.stream().allMatch(field -> table.column(field) != null));
            if (!change) {
                return reader.read(record);
            }
            if (Envelope.truncates(record)) {
                return truncations.read(record);
            }
            SinkRecord plain = Envelope.open(record);
            return plain == null ? null : reader.read(plain).captured();
        } catch (RuntimeException e) {
            // Whatever a value causes counts for its record alone.
            refusals.add(record, e instanceof DataException ? e.getMessage() : "it cannot be read: " + e, e);
            return null;
        }
    }

    /** The JSON converter writes a schema beside the data, and must be told to take it off again. */
    private static void refuseSchemaAsField(String part, Object data, Table table) {
        if (data instanceof Map<?, ?> map && map.size() == 2 && map.containsKey("schema") && map.containsKey("payload")
                && (table == null || table.column("payload") == null)) {
            throw new DataException("its " + part + " includes a schema with the payload, which the converter does not expect; set " + part
                    + ".converter.schemas.enable=true");
        }
    }

    /** Makes the table, or adds columns to it, where the options say so. A topic that has brought nothing but deletions yet needs none. */
    private void fitTable(Session session, String topic, Part part) throws SQLException {
        List<Row> written = part.rows.stream().filter(row -> !row.deletes()).toList();
        if (part.table == null && !(written.isEmpty() && tables.creates())) {
            Connection connection = session.connection();
            try {
                part.table = tables.create(connection, topic, written);
            } catch (DataException e) {
                part.refusal = e.getMessage();
            }
        }
        if (part.table != null && !written.isEmpty() && tables.isTooNarrow(part.table, written)) {
            part.table = tables.widened(session.connection(), topic, part.table, written);
            // They know the columns' types of before.
            shapes.clear();
        }
        if (mode == InsertMode.INSERT && part.table != null) {
            // A field that is missing is null, unless the table knows better: so rows with different fields go together.
            written.forEach(row -> part.fields.addAll(row.columns().keySet()));
            part.all = List.copyOf(part.fields);
            for (String field : part.fields) {
                String column = part.table.column(dialect.storedName(field));
                if (column != null && !part.table.rules().defaulted().contains(column)) {
                    part.nullable.add(field);
                }
            }
        }
    }

    private Shape shape(Row row, Part part) {
        List<String> key = row.key().isEmpty() ? List.of() : List.copyOf(row.key().keySet());
        List<String> fields = row.deletes() ? key : fields(row, part);
        if (part.form == null || part.form.deletes != row.deletes() || !part.form.fields.equals(fields) || !part.form.key.equals(key)) {
            Form form = new Form(part.table.name(), row.deletes(), fields, key);
            part.shape = shape(form, row, part.table);
            part.form = form;
        }
        return part.shape;
    }

    private Shape shape(Form form, Row row, Table table) {
        Shape known = shapes.get(form);
        if (known != null) {
            return known;
        }
        if (shapes.size() >= MOST_SHAPES) {
            shapes.clear();
        }
        List<String> written = row.deletes() ? form.key : form.fields.stream().filter(field -> isWritten(field, row, table)).toList();
        return shapes.computeIfAbsent(new Form(form.table, form.deletes, written, form.key), _ -> new Shape(dialect, table, mode, row.deletes(), written, form.key));
    }

    private List<String> fields(Row row, Part part) {
        if (mode == InsertMode.INSERT && row.columns().size() == part.all.size() && !unavailable.isAmong(row.columns().values())) {
            return part.all;
        }
        List<String> fields = new ArrayList<>(row.columns().size());
        if (mode == InsertMode.INSERT) {
            for (String field : part.fields) {
                if (row.columns().containsKey(field) ? !unavailable.is(row.columns().get(field)) : part.nullable.contains(field)) {
                    fields.add(field);
                }
            }
        } else {
            row.columns().forEach((field, value) -> {
                if (!unavailable.is(value)) {
                    fields.add(field);
                }
            });
        }
        return fields;
    }

    /** What the table computes itself is not written, nor is null where there is no column yet because nobody knows its type. */
    private boolean isWritten(String field, Row row, Table table) {
        String column = table.column(dialect.storedName(field));
        return !table.rules().computed().contains(column) && (column != null || row.columns().get(field) != null || !tables.creates());
    }
}
