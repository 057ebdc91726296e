package io.millrace.sql.backend;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.database.SourceDatabase;
import io.millrace.sql.format.ColumnInference;
import io.millrace.sql.format.FieldNames;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Turns CREATE SOURCE into relations, and for a database into topics and a connector. */
record SourceCreation(Resources resources, Permissions permissions, Relations relations, Execution execution) {
    private static final Map<String, String> MARKERS =
            Map.of("cleanup.policy", "delete", "retention.ms", "3600000", "segment.ms", "3600000");

    /** By default a snapshot buffers some 20,000 rows, which leave views no room on a smaller heap. */
    private static final long SMALL_HEAP_BYTES = 400L << 20;

    List<CatalogEntry.Member> databaseSource(Command.CreateSource create, Lifecycle.Parts parts) {
        permissions.requireConnectors();
        Options options = Options.of(create.options(), "tables", "history");
        if (!create.definition().columns().isEmpty()
                || create.definition().watermark() != null
                || !create.name().equals(RelationName.of(create.name().name()))) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    "a source from a database takes neither a schema nor columns; its name is the schema of its"
                            + " tables");
        }
        String prefix = parts.resource;
        long history = options.millis("history", resources.node.hasBoundedDefaults() ? "7 days" : "unlimited");
        List<CatalogEntry.Member> members = new ArrayList<>();
        Map<String, RelationName> captured = new LinkedHashMap<>();
        try (SourceServer server = resources.connect(create.url())) {
            for (TableLayout table : select(server, options.list("tables"))) {
                String topic = server.topic(prefix, table.name());
                parts.topics.add(tableTopic(topic, history));
                members.addAll(SourceTable.of(table, SourceTable.Phase.SNAPSHOT)
                        .members(create.name().name(), topic));
                captured.put(topic, table.name());
            }
            if (server instanceof SourceDatabase) {
                parts.topics.add(new Lifecycle.Topic(SourceDatabase.markerTopic(prefix), 1, MARKERS));
            }
            parts.connector = SinkDatabase.jsonConverters();
            parts.connector.putAll(server.connectorConfig());
            parts.connector.putAll(server.selection(prefix, captured));
        }
        parts.connector.putAll(Map.of(
                "database.url",
                create.url(),
                "topic.prefix",
                prefix,
                "topic.name.escape",
                "true",
                "skipped.operations",
                "none",
                "tombstones.on.delete",
                "false",
                SourceCompactor.HISTORY,
                Long.toString(history)));
        if (permissions.identity() != null) {
            parts.connector.put(SourceRights.CREATOR, permissions.identity().login());
        }
        if (create.url().contains("${")) {
            parts.connector.put(CaptureOwner.URL_HAS_VARIABLES, "true");
        }
        if (Runtime.getRuntime().maxMemory() < SMALL_HEAP_BYTES) {
            parts.connector.putAll(
                    Map.of("snapshot.fetch.size", "1024", "max.queue.size", "1024", "max.batch.size", "512"));
        }
        return members;
    }

    /** One partition orders a TRUNCATE with the rows. */
    Lifecycle.Topic tableTopic(String topic, long history) {
        permissions.require(Permissions.Action.CREATE, topic);
        permissions.require(Permissions.Action.WRITE, topic);
        Map<String, String> config = new HashMap<>(Topics.RETAINED);
        if (history >= 0) {
            SourceCompactor.TOPIC_SETTINGS.forEach((name, value) -> config.put(name, value.toString()));
        }
        return new Lifecycle.Topic(Topics.checked(topic), 1, config);
    }

    /**
     * Returns the tables that can be followed exactly, and sends a notice for all that is left out or converted.
     *
     * @param wanted names, with their schema unless it is public; empty for all
     */
    List<TableLayout> select(SourceServer server, Set<String> wanted) {
        Set<String> missing = new TreeSet<>(wanted);
        List<TableLayout> tables = new ArrayList<>();
        for (TableLayout table : server.tables()) {
            RelationName name = table.name();
            boolean named = missing.removeAll(List.of(name.toString(), name.schema() + "." + name.name()));
            if (!named && !wanted.isEmpty()) {
                continue;
            }
            if (table.obstacle() == null) {
                tables.add(table);
                table.fields().stream()
                        .filter(field -> field.note() != null)
                        .forEach(field ->
                                execution.notice("column " + name.name() + "." + field.name() + " " + field.note()));
            } else if (named) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error(
                        "table " + name + " cannot be a source, because " + table.obstacle());
            } else {
                execution.notice("table " + name + " is left out, because " + table.obstacle());
            }
        }
        if (!missing.isEmpty() || tables.isEmpty()) {
            throw SqlState.UNDEFINED_TABLE.error("the database has no "
                    + (missing.isEmpty() ? "table with a primary key" : "table " + String.join(", ", missing)));
        }
        return tables;
    }

    CatalogEntry.Member topicSource(Command.CreateSource create) {
        Options options = Options.of(create.options(), "envelope");
        permissions.require(Permissions.Action.READ, create.topic());
        if (!create.topic().equals(create.name().toString()) && resources.isTopic(create.name())) {
            throw SqlState.DUPLICATE_TABLE.error("topic \"" + create.name() + "\" already exists");
        }
        ColumnInference sample = relations.sample(create.topic());
        TopicFormat detected = sample.format(create.topic());
        TableDefinition definition = create.definition();
        List<Column> columns = definition.columns().isEmpty() ? sample.columns() : definition.columns();
        for (Column column : definition.columns()) {
            if (column.defaultValue() != null || RecordField.named(column.name()) != null) {
                throw SqlState.INVALID_TABLE_DEFINITION.error("column \"" + column.name()
                        + "\" of a source can have neither a default nor the name of a hidden column");
            }
        }
        List<String> keyNames = definition.primaryKey().isEmpty() ? detected.keyNames() : definition.primaryKey();
        TopicFormat.Envelope envelope = options.has("envelope")
                ? TopicFormat.Envelope.valueOf(
                        options.choice("envelope", "none", "upsert", "debezium").toUpperCase(Locale.ROOT))
                : detected.isAppendOnly() && !keyNames.isEmpty() ? TopicFormat.Envelope.UPSERT : detected.envelope();
        List<Column> key = envelope == TopicFormat.Envelope.NONE ? List.of() : columnsNamed(columns, keyNames);
        if (envelope == TopicFormat.Envelope.NONE
                ? !definition.primaryKey().isEmpty()
                : key.isEmpty() || key.size() < keyNames.size()) {
            throw SqlState.INVALID_TABLE_DEFINITION.error(
                    "a source needs a PRIMARY KEY with the envelope upsert or debezium, and cannot have one with none");
        }
        TopicFormat format = new TopicFormat(
                create.topic(),
                envelope,
                key,
                false,
                FieldNames.encodings(detected.encodings(), definition.columns(), sample.columns()),
                watermark(definition, envelope == TopicFormat.Envelope.NONE));
        DeclarationCheck check =
                new DeclarationCheck(format, definition.columns(), sample.columns(), permissions.registry());
        relations.sample(create.topic(), check);
        check.report(execution::notice);
        return new CatalogEntry.Member(
                new Relation(
                        create.name(),
                        Relation.Kind.SOURCE,
                        Relations.withRecordFields(columns),
                        format.keyNames(),
                        null),
                format);
    }

    static List<Column> columnsNamed(List<Column> columns, List<String> names) {
        return names.stream()
                .flatMap(name -> columns.stream().filter(column -> column.name().equals(name)))
                .toList();
    }

    static TableDefinition.Watermark watermark(TableDefinition definition, boolean appendOnly) {
        if (definition.watermark() != null && !appendOnly) {
            throw SqlState.INVALID_TABLE_DEFINITION.error(
                    "a WATERMARK needs rows that never change: an APPEND ONLY table, or a source without a key");
        }
        return definition.watermark();
    }
}
