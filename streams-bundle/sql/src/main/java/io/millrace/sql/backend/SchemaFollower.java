package io.millrace.sql.backend;

import io.millrace.api.capture.CaptureOwner.RelationMessage;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.source.SchemaChanges;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.source.TableLayout;
import io.millrace.sql.source.TransientChanges;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the tables of a source with its database's catalog, and stores what {@link SchemaChanges} decides. */
final class SchemaFollower {

    private static final Logger LOG = LoggerFactory.getLogger(SchemaFollower.class);

    private final Resources resources;
    private final CatalogEntry source;
    private final SourceServer server;
    private final Queue<RelationMessage> messages = new ConcurrentLinkedQueue<>();
    private String fingerprint;
    /** As of that fingerprint. ALTER SOURCE may store others. */
    private List<TableLayout> observed = List.of();

    SchemaFollower(Resources resources, CatalogEntry source, SourceServer server) {
        this.resources = resources;
        this.source = source;
        this.server = server;
    }

    /** Thread-safe. */
    void received(RelationMessage message) {
        messages.add(message);
    }

    /**
     * Returns the tables by topic; none if the source is being dropped.
     *
     * @param fields by topic, the field names of recent events
     */
    Map<String, SourceTable> observe(Map<String, Set<List<String>>> fields) {
        List<RelationMessage> earlier = List.copyOf(messages);
        Map<String, SourceTable> tables = observeCatalog(fields);
        // A stream that resumes describes the tables of transactions again that are in an epoch already.
        long handled =
                resources.log.timeline().last(source.id()) instanceof EpochRecord.Commit last ? last.position() : 0;
        for (Map.Entry<String, SourceTable> entry : tables.entrySet()) {
            SourceTable table = entry.getValue();
            if (table.phase() != SourceTable.Phase.STOPPED
                    && earlier.stream()
                            .filter(message -> message.commit() >= handled)
                            .anyMatch(message -> TransientChanges.needsSnapshot(
                                    table.layout(), message, tables.values(), server::hasIndexIdentity))) {
                entry.setValue(table.with(SourceTable.Phase.STALE, server.mark()));
                resources.tables.store(entry.getKey(), entry.getValue());
                log(new RelationName(source.name().name(), table.layout().name().toString()), entry.getValue());
            }
        }
        // They stay if the catalog was locked.
        earlier.forEach(_ -> messages.remove());
        return tables;
    }

    private Map<String, SourceTable> observeCatalog(Map<String, Set<List<String>>> fields) {
        Catalog catalog = resources.catalog.read();
        CatalogEntry current = catalog.current(source)
                .filter(entry -> entry.status() == CatalogEntry.Status.READY)
                .orElse(null);
        if (current == null) {
            return Map.of();
        }
        Map<String, CatalogEntry.Member> members = SourceTables.members(current);
        resources.log.sync();
        Map<String, SourceTable> tables = new LinkedHashMap<>();
        members.keySet().forEach(topic -> resources.tables.find(topic).ifPresent(table -> tables.put(topic, table)));
        String now = server.fingerprint(tables.values());
        if (now.equals(fingerprint)
                && fields.isEmpty()
                && tables.size() == members.size()
                && layouts(tables).equals(observed)) {
            return tables;
        }
        List<TableLayout> all = server.tables();
        members.forEach((topic, member) -> {
            SchemaChanges changes = SourceTables.changes(catalog, current, topic, server);
            SourceTable before = tables.get(topic);
            SourceTable table = changes.observeFields(
                    changes.observe(before != null ? before : adopt(changes, member, all), all),
                    fields.getOrDefault(topic, Set.of()));
            if (before != null && server.hasAttachedRows(before.layout(), table.layout())) {
                table = table.with(SourceTable.Phase.STALE, server.mark());
            }
            if (!table.equals(before)) {
                resources.tables.store(topic, table);
                log(member.relation().name(), table);
            }
            tables.put(topic, table);
        });
        fingerprint = now;
        observed = layouts(tables);
        return tables;
    }

    private SourceTable adopt(SchemaChanges changes, CatalogEntry.Member member, List<TableLayout> all) {
        String name = member.relation().name().name();
        SourceTable table = changes.adopt(
                member.relation(),
                all.stream()
                        .filter(layout -> layout.name().toString().equals(name))
                        .findFirst()
                        .orElse(null));
        if (table.phase() == SourceTable.Phase.CURRENT) {
            resources.tables.updateCatalog(source, member.format().topic(), table);
        }
        return table;
    }

    private static List<TableLayout> layouts(Map<String, SourceTable> tables) {
        return tables.values().stream().map(SourceTable::layout).toList();
    }

    private static void log(RelationName name, SourceTable table) {
        String printable = Identifiers.printable(name.toString());
        switch (table.phase()) {
            case ALTERED -> LOG.info("following a schema change of table {}", printable);
            case STALE -> LOG.info("following a schema change of table {} with a new snapshot", printable);
            case STOPPED ->
                LOG.warn("{}", Identifiers.printable(table.stopReason(name).orElseThrow()));
            case CURRENT, SNAPSHOT -> {}
        }
    }
}
