package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.database.Database;
import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the databases of sources and sinks, and keeps their connectors in line with them. Thread-safe. */
final class DatabaseWatch implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseWatch.class);
    /** A single check can fail because a connector is restarting or moving. */
    private static final int MAX_FAILURES = 2;

    private final Resources resources;
    private final LocalRest rest;
    private final SinkVerifier verifier;
    /** By the id of the source or sink. */
    private final Map<String, Optional<String>> observations = new ConcurrentHashMap<>();
    /** By the id of the source. */
    private final Map<String, Optional<String>> blockingLocks = new ConcurrentHashMap<>();
    /** Consecutive failed checks, by the same id. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    DatabaseWatch(Resources resources) {
        this.resources = resources;
        this.rest = resources.rest;
        this.verifier = new SinkVerifier(resources);
    }

    /** Keeps the last result if the database does not answer. */
    void check(CatalogEntry entry) {
        try {
            rest.get("connectors", entry.workerName(), "config").ifPresent(config -> {
                if (entry.kind() == ObjectKind.SOURCE) {
                    Optional<String> denial = new SourceRights(resources).enforce(entry, config);
                    observations.put(entry.id(), denial);
                    if (denial.isEmpty()) {
                        configure(entry, Map.of());
                    }
                } else {
                    observations.put(entry.id(), checkSink(entry, config));
                }
            });
            failures.remove(entry.id());
        } catch (SqlException e) {
            if (failures.merge(entry.id(), 1, Integer::sum) == MAX_FAILURES) {
                LOG.warn("cannot check the database of {}: {}", entry.describe(), Secrets.mask(e.getMessage()));
            }
        }
    }

    /** A connector that is idle, or has an older connection, does not report this. */
    boolean isUnchecked(CatalogEntry entry) {
        return failures.getOrDefault(entry.id(), 0) >= MAX_FAILURES;
    }

    /** Changes the settings of a source's connector. Its tables are brought up to date, because each change validates them. */
    void configure(CatalogEntry source, Map<String, String> wanted) {
        JsonNode config = resources.connectorConfig(source);
        Set<String> topics = SourceTables.members(source).keySet();
        Map<String, SourceTable> tables = new LinkedHashMap<>();
        topics.forEach(topic -> resources.tables.find(topic).ifPresent(table -> tables.put(topic, table)));
        Map<String, String> changes = new HashMap<>(wanted);
        try (SourceServer server = resources.connect(source)) {
            // Shows that the database still accepts connections.
            server.fingerprint(List.of());
            blockingLocks.put(
                    source.id(),
                    tables.values().stream().anyMatch(SourceTable::isChanging)
                            ? server.blockingLock(tables.values())
                            : Optional.empty());
            Map<String, RelationName> captured = SourceSession.captured(tables);
            // A change restarts the task, which would repeat a snapshot.
            if (tables.size() == topics.size()
                    && !captured.isEmpty()
                    && captured.keySet().stream()
                            .allMatch(topic -> tables.get(topic).phase() == SourceTable.Phase.CURRENT)) {
                changes.putAll(server.selection(source.resource(), captured));
            }
        }
        changes.entrySet()
                .removeIf(change -> config.path(change.getKey()).asText().equals(change.getValue()));
        if (!changes.isEmpty()) {
            rest.patchConnector(source.workerName(), changes);
        }
    }

    /** Several nodes may refill a table at once, which is harmless only for rows with a key. */
    private Optional<String> checkSink(CatalogEntry sink, JsonNode config) {
        SinkDatabase target = SinkDatabase.ofConnector(config, resources::resolve);
        String oid = target.oid();
        if (oid != null && oid.equals(config.path(Database.TABLE_OIDS).asText(oid))) {
            verifier.offer(sink, config);
            return target.missingColumn(sink.dataflow().output())
                    .map(column -> "its table has no column " + Identifiers.printable(column) + "; add that again")
                    .or(() -> verifier.problem(sink));
        }
        RowFormat format = sink.dataflow().output();
        String lost = "its table was dropped or replaced";
        if (!format.isKeyed()) {
            return Optional.of(lost + "; empty the table, and drop the sink and create it again");
        } else if (rest.connectorStatus(sink.workerName()).state().matches("PAUSED|STOPPED")) {
            return Optional.of(lost + "; resume its connector to refill it");
        }
        try {
            rest.rewindConnector(sink.workerName(), () -> Map.of(Database.TABLE_OIDS, target.createTable(format)));
            LOG.warn("{}: {}, so it writes all rows again", sink.describe(), lost);
            return Optional.empty();
        } catch (SqlException e) {
            LOG.warn("{}: {}, and cannot be refilled: {}", sink.describe(), lost, Secrets.mask(e.getMessage()));
            return Optional.of(lost + ", and cannot be refilled; the node's log has the reason");
        }
    }

    void forgetAllExcept(Catalog catalog) {
        List<String> ids = Exprs.map(catalog.all(), CatalogEntry::id);
        observations.keySet().retainAll(ids);
        failures.keySet().retainAll(ids);
        blockingLocks.keySet().retainAll(ids);
        verifier.forgetAllExcept(ids);
    }

    /** Returns why a source is stopped for lack of its creator's rights. */
    Optional<String> denial(CatalogEntry entry) {
        return entry.isDatabaseSource() ? observations.getOrDefault(entry.id(), Optional.empty()) : Optional.empty();
    }

    Optional<String> problem(CatalogEntry entry) {
        if (entry.isDatabaseSource()) {
            return resources.tables.stopped(entry).stream()
                    .findFirst()
                    .or(() -> blockingLocks
                            .getOrDefault(entry.id(), Optional.empty())
                            .map(lock -> "its snapshot waits for " + Identifiers.printable(lock)
                                    + "; end their transactions"))
                    .or(() -> resources.log.timeline().last(entry.id()) instanceof EpochRecord.Commit last
                            ? Optional.ofNullable(last.problem())
                            : Optional.empty());
        }
        return entry.dataflow() == null
                ? Optional.empty()
                : resources
                        .tables
                        .obstacle(resources.catalog.read(), entry)
                        .or(() -> observations.getOrDefault(entry.id(), Optional.empty()));
    }

    /** Whether a source's problem concerns only one table, whose readers have their own. */
    boolean isAboutOneTable(CatalogEntry source, String problem) {
        return source.isDatabaseSource()
                && problem(source).filter(problem::equals).isPresent();
    }

    @Override
    public void close() {
        verifier.close();
    }
}
