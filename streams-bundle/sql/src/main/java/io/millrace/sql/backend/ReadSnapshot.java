package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Node;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Chooses the offsets at which a statement reads its relations, so that together they show whole transactions. */
record ReadSnapshot(Resources resources, Execution execution) {

    private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** A job or connector that is starting may be reported as missing or waiting. */
    private static final int FAILED_CHECKS = 3;

    private static final int TABLE_ATTEMPTS = 3;

    /**
     * @param ends by partition
     * @param table the state that goes with them; null unless it is a database's table
     */
    record Pin(List<Long> ends, SourceTable table) {}

    /** A relation that is not in the result is read to its end. */
    Map<RelationName, Pin> choose(
            Set<RelationName> scanned, RecentAnswers<Set<RelationName>, Map<RelationName, Pin>> recent) {
        if (scanned.isEmpty() || "off".equals(execution.setting("consistent_reads"))) {
            return Map.of();
        }
        Catalog catalog = resources.catalog.read();
        for (RelationName name : scanned) {
            CatalogEntry owner = catalog.owner(name).orElse(null);
            // A table is read to its end, which moves without an epoch.
            if (owner != null && owner.kind() == ObjectKind.TABLE) {
                return scanned.size() == 1 && resources.epochs().covers(catalog, name)
                        ? Map.of(name, tableEnd(owner))
                        : choose(catalog, scanned);
            }
        }
        Map<RelationName, Pin> pins = recent.get(catalog, resources.log.sync(), scanned, _ -> {
            Map<RelationName, Pin> chosen = choose(catalog, scanned);
            return chosen.isEmpty() ? null : chosen;
        });
        return pins == null ? Map.of() : pins;
    }

    private Map<RelationName, Pin> choose(Catalog catalog, Set<RelationName> scanned) {
        Map<RelationName, TopicFormat> formats = scanned.stream()
                .filter(name -> resources.epochs().covers(catalog, name))
                .collect(Collectors.toMap(
                        name -> name, name -> catalog.member(name).orElseThrow().format()));
        List<CatalogEntry> owners = formats.keySet().stream()
                .flatMap(name -> catalog.owner(name).stream())
                .toList();
        List<CatalogEntry> tables = owners.stream()
                .filter(owner -> owner.kind() == ObjectKind.TABLE)
                .toList();
        for (int i = 0; i < TABLE_ATTEMPTS && tables.size() == owners.size(); i++) {
            Map<RelationName, Pin> ends = tableEnds(tables);
            if (tables.size() < 2 || ends.equals(tableEnds(tables))) {
                return ends;
            }
        }
        // A session reads its own writes, so the views must catch up with the tables.
        Map<String, Long> written = new HashMap<>();
        tables.forEach(table -> written.putAll(resources.epochs().endEpoch(table, execution.cancellation())));
        return await(formats, written, catalog.withInputs(owners));
    }

    private Map<RelationName, Pin> tableEnds(List<CatalogEntry> tables) {
        return tables.stream().collect(Collectors.toMap(CatalogEntry::name, this::tableEnd));
    }

    private Pin tableEnd(CatalogEntry table) {
        return new Pin(
                List.of(resources.epochs().reader(table.resource(), 0).settledOffset(execution.cancellation())), null);
    }

    private Map<RelationName, Pin> await(
            Map<RelationName, TopicFormat> formats, Map<String, Long> written, List<CatalogEntry> upstream) {
        long checkedAt = System.nanoTime();
        int failedChecks = 0;
        for (long pause = 2; failedChecks < FAILED_CHECKS; pause = Math.min(50, pause + 2)) {
            Optional<Map<RelationName, Pin>> ends = latest(formats, written);
            if (ends.isPresent()) {
                return ends.get();
            }
            execution.cancellation().check();
            Node.pause(pause);
            if (System.nanoTime() - checkedAt > CHECK_NANOS) {
                formats.values().forEach(format -> resources.epochs().requestEpoch(format.topic()));
                failedChecks = hasStopped(formats.values(), upstream) ? failedChecks + 1 : 0;
                checkedAt = System.nanoTime();
            }
        }
        if (formats.size() > 1 && resources.node.hasBoundedDefaults()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    "the relations " + formats.keySet()
                            + " have no epoch in common, because one of them or of their inputs has stopped; see SHOW MATERIALIZED VIEWS and SHOW SOURCES, or SET consistent_reads = off");
        }
        execution.notice(
                formats.size() > 1
                        ? "the relations " + formats.keySet()
                                + " have no epoch in common, and may show different transactions"
                        : formats.keySet().iterator().next()
                                + " has stopped outside an epoch, and may show a part of a transaction");
        return Map.of();
    }

    private Optional<Map<RelationName, Pin>> latest(Map<RelationName, TopicFormat> formats, Map<String, Long> written) {
        NodeEpochs epochs = resources.epochs();
        Map<RelationName, String> ids = formats.keySet().stream()
                .collect(Collectors.toMap(
                        name -> name, name -> epochs.id(formats.get(name).topic())));
        return resources
                .log
                .sync()
                .latest(ids.values())
                .filter(snapshot -> snapshot.covers(written))
                .map(snapshot -> ids.keySet().stream()
                        .collect(Collectors.toMap(
                                name -> name,
                                name -> new Pin(
                                        snapshot.ends().get(ids.get(name)),
                                        epochs.timeline().table(ids.get(name)).orElse(null)))))
                .filter(ends -> ends.keySet().stream().allMatch(name -> isReadable(formats.get(name), ends.get(name))));
    }

    /**
     * Returns false if compaction may have removed rows of the snapshot, and the caller must read on to the end. That is
     * an error, except in a data directory of a release whose queries had no snapshots and never failed for one.
     */
    boolean isIntact(RelationName name, TopicFormat format, int partition, long end) {
        if (resources.epochs().isIntact(format, partition, end)) {
            return true;
        } else if (resources.node.hasBoundedDefaults()) {
            throw SqlState.SERIALIZATION_FAILURE.error("the snapshot of " + name + " is too old; raise "
                    + NodeEpochs.COMPACTION_LAG + " of its topic, or SET consistent_reads = off");
        }
        execution.notice("the snapshot of " + name + " is too old, so it shows later transactions too");
        return false;
    }

    private boolean isReadable(TopicFormat format, Pin pin) {
        return pin.table != null
                ? pin.table.offsets().allows(pin.ends.getFirst()) && !pin.table.isChanging()
                : IntStream.range(0, pin.ends.size())
                        .allMatch(partition -> resources.epochs().isIntact(format, partition, pin.ends.get(partition)));
    }

    private boolean hasStopped(Collection<TopicFormat> formats, List<CatalogEntry> upstream) {
        Catalog catalog = resources.catalog.read();
        return formats.stream()
                        .flatMap(format -> resources.tables.find(format.topic()).stream())
                        .anyMatch(table -> table.phase() == SourceTable.Phase.STOPPED)
                || upstream.stream()
                        .map(entry -> catalog.current(entry).orElse(entry))
                        .filter(entry -> !resources.rebuilds.isUnderWay(catalog, entry))
                        .anyMatch(entry -> ObjectStatus.read(resources, entry).isStopped());
    }
}
