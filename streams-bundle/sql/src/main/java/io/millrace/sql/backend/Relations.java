package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.format.ColumnInference;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.common.record.internal.Record;

/** Finds the relations that one session sees: those of the catalog, and all other topics. */
final class Relations {

    private static final int SAMPLED_PARTITIONS = 8;
    private static final int SAMPLED_RECORDS = 100;
    private static final int MAX_REMEMBERED = 100;

    private final Resources resources;
    private final Permissions permissions;

    /** How each topic was last found. Its next records may suggest other columns than a statement was bound with. */
    private final Map<RelationName, CatalogEntry.Member> inferred = new HashMap<>();

    Relations(Resources resources, Permissions permissions) {
        this.resources = resources;
        this.permissions = permissions;
    }

    /** The resource name in the ACLs of a relation. */
    static String resource(CatalogEntry.Member member) {
        return member.format() != null
                ? member.format().topic()
                : Topics.of(member.relation().name());
    }

    Optional<CatalogEntry.Member> find(RelationName name) {
        Optional<CatalogEntry.Member> declared = resources.catalog.read().member(name);
        String topic = declared.map(Relations::resource).orElse(name.toString());
        // As in Kafka, the answer does not reveal whether the topic exists.
        permissions.require(Permissions.Action.DESCRIBE, topic);
        if (declared.isPresent() || !resources.isTopic(name)) {
            return declared;
        }
        permissions.require(Permissions.Action.READ, topic);
        ColumnInference inference = sample(topic);
        TopicFormat format = inference.format(topic);
        if (inferred.size() > MAX_REMEMBERED) {
            inferred.clear();
        }
        inferred.put(
                name,
                new CatalogEntry.Member(
                        new Relation(
                                name,
                                Relation.Kind.TOPIC,
                                withRecordFields(inference.columns()),
                                format.keyNames(),
                                null),
                        format));
        return Optional.of(inferred.get(name));
    }

    /** Without fields, the parts of the record are what {@code *} shows. */
    static List<Column> withRecordFields(List<Column> fields) {
        return Exprs.concat(
                fields,
                Exprs.map(
                        RecordField.columns(),
                        column -> fields.isEmpty() && !column.type().is(SqlType.Kind.BYTEA)
                                ? new Column(column.name(), column.type())
                                : column));
    }

    ColumnInference sample(String topic) {
        ColumnInference inference = new ColumnInference(topic, permissions.registry());
        sample(topic, inference::add);
        return inference;
    }

    /** Reads the first and the last records of some partitions. */
    void sample(String topic, Consumer<Record> records) {
        int sampled = 0;
        for (int partition = 0;
                partition < resources.topics.partitions(topic) && sampled < SAMPLED_PARTITIONS;
                partition++) {
            LogReader log = resources.topics.reader(topic, partition);
            long start = log.startOffset();
            long end = log.endOffset(LogReader.Isolation.READ_COMMITTED);
            if (start < end) {
                sampled++;
                long next = sample(new PartitionReader(log, start), end, records);
                sample(new PartitionReader(log, Math.max(next, end - SAMPLED_RECORDS)), end, records);
            }
        }
    }

    /** Returns the offset after the sample. */
    private static long sample(PartitionReader reader, long end, Consumer<Record> records) {
        Cancellation never = new Cancellation();
        long next = end;
        for (int i = 0; i < SAMPLED_RECORDS; i++) {
            Record record = reader.next(end, never);
            if (record == null) {
                return end;
            }
            records.accept(record);
            next = record.offset() + 1;
        }
        return next;
    }

    boolean hasObject(RelationName name) {
        Catalog catalog = resources.catalog.read();
        Optional<CatalogEntry.Member> member = catalog.member(name).or(() -> IndexStatements.indexed(catalog, name));
        return (member.isPresent() || catalog.owner(name).isPresent())
                && permissions.allows(
                        Permissions.Action.DESCRIBE,
                        member.map(Relations::resource).orElse(Topics.of(name)));
    }

    /** A plain view has no rights of its own: reading it takes those of the relations that it reads. */
    boolean hasPrivilege(RelationName name, String privilege) {
        Catalog catalog = resources.catalog.read();
        CatalogEntry.Member member = catalog.member(name).orElse(null);
        if (privilege.equals("CREATE") || member == null) {
            return permissions.allows(
                    privilege.equals("CREATE") ? Permissions.Action.CREATE : Permissions.Action.READ, Topics.of(name));
        }
        if (privilege.equals("SELECT")) {
            return member.format() != null
                    ? permissions.allows(Permissions.Action.READ, resource(member))
                    : permissions.allows(Permissions.Action.DESCRIBE, resource(member))
                            && catalog.owner(name).orElseThrow().dependencies().stream()
                                    .allMatch(input -> hasPrivilege(input, privilege));
        }
        return member.relation().kind() == Relation.Kind.TABLE
                && permissions.allows(Permissions.Action.WRITE, resource(member))
                && (privilege.equals("INSERT") || (!member.format().isAppendOnly() && hasPrivilege(name, "SELECT")));
    }

    List<Relation> declared() {
        return resources.catalog.read().all().stream()
                .filter(entry -> entry.status() == CatalogEntry.Status.READY)
                .flatMap(entry -> entry.members().stream())
                .filter(member -> permissions.allows(Permissions.Action.DESCRIBE, resource(member)))
                .map(CatalogEntry.Member::relation)
                .toList();
    }

    /** Returns a relation that a statement was bound with, and that the caller may read. */
    CatalogEntry.Member readable(RelationName name) {
        CatalogEntry.Member member = resources
                .catalog
                .read()
                .member(name)
                .or(() -> Optional.ofNullable(inferred.get(name)))
                .or(() -> find(name))
                .orElseThrow(() -> SqlState.UNDEFINED_TABLE.error("relation \"" + name + "\" does not exist"));
        if (member.format() == null) {
            throw SqlState.WRONG_OBJECT_TYPE.error(
                    "\"" + name + "\" is a plain view and has no topic; use a materialized view");
        }
        permissions.require(Permissions.Action.READ, member.format().topic());
        return member;
    }

    TopicFormat readable(Relation relation) {
        return readable(relation.name()).format();
    }
}
