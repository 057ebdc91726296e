package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.TableDefinition;
import io.millrace.sql.format.ColumnInference;
import io.millrace.sql.format.FieldNames;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.postgres.Database;
import io.millrace.sql.postgres.SourceDatabase;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Turns CREATE SOURCE into relations, and for a database into topics and a connector. */
record SourceCreation(Resources resources, Permissions permissions, Relations relations, Execution execution) {
    private static final Map<String, String> MARKERS =
            Map.of("cleanup.policy", "delete", "retention.ms", "3600000", "segment.ms", "3600000");

    List<CatalogEntry.Member> databaseSource(Command.CreateSource create, Lifecycle.Parts parts) {
        permissions.requireConnectors();
        Options options = Options.of(create.options(), "tables");
        if (!create.definition().columns().isEmpty()
                || create.definition().watermark() != null
                || !create.name().equals(RelationName.of(create.name().name()))) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error(
                    "a source from a database takes neither a schema nor columns; its name is the schema of its"
                            + " tables");
        }
        String prefix = Topics.of(create.name());
        List<SourceDatabase.Table> tables =
                new SourceDatabase(Database.parse(create.url())).tables(options.list("tables"), execution::notice);
        List<CatalogEntry.Member> members = new ArrayList<>();
        for (SourceDatabase.Table table : tables) {
            String topic = SourceDatabase.topic(prefix, table.schema(), table.name());
            permissions.require(Permissions.Action.CREATE, topic);
            permissions.require(Permissions.Action.WRITE, topic);
            // One partition orders a TRUNCATE with the rows. Compaction would remove the large values that updates
            // omit.
            parts.topics.add(new Lifecycle.Topic(topic, 1, Topics.RETAINED));
            TopicFormat format =
                    new TopicFormat(topic, TopicFormat.Envelope.DEBEZIUM, table.key(), false, table.encodings(), null);
            RelationName name =
                    new RelationName(create.name().name(), new RelationName(table.schema(), table.name()).toString());
            members.add(new CatalogEntry.Member(
                    new Relation(
                            name,
                            Relation.Kind.SOURCE,
                            Relations.withRecordFields(table.columns()),
                            format.keyNames(),
                            null),
                    format));
        }
        parts.topics.add(new Lifecycle.Topic(SourceDatabase.markerTopic(prefix), 1, MARKERS));
        parts.connector = SourceDatabase.connectorConfig(create.url(), prefix, tables);
        return members;
    }

    CatalogEntry.Member topicSource(Command.CreateSource create) {
        Options options = Options.of(create.options(), "envelope");
        permissions.require(Permissions.Action.READ, create.topic());
        if (!create.topic().equals(create.name().toString())
                && resources.topics.exists(create.name().toString())) {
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
