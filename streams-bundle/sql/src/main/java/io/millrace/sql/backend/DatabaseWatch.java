package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.database.Database;
import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.platform.Node;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import java.time.Duration;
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
    private final Map<String, Watch> watches = new ConcurrentHashMap<>();

    /** @param name the address, and for a sink its table */
    record Endpoint(String product, String address, String name) {}

    /** What the checks have found. The monitor's thread writes it. */
    private static final class Watch {
        final SourceDelay delay = new SourceDelay(System.nanoTime());
        volatile Endpoint endpoint;
        volatile Optional<Problem> observation = Optional.empty();
        volatile Optional<String> blockingLock = Optional.empty();
        /** Of the last check that failed. */
        volatile String error;
        /** Consecutive failed checks. */
        volatile int failures;
    }

    DatabaseWatch(Resources resources) {
        this.resources = resources;
        this.rest = resources.rest;
        this.verifier = new SinkVerifier(resources);
    }

    private Watch watch(CatalogEntry entry) {
        return watches.computeIfAbsent(entry.id(), _ -> new Watch());
    }

    /** Keeps the last result if the database does not answer. */
    void check(CatalogEntry entry) {
        Watch watch = watch(entry);
        try {
            rest.get("connectors", entry.workerName(), "config").ifPresent(config -> {
                if (entry.kind() == ObjectKind.SOURCE) {
                    checkSource(entry, config, watch);
                } else {
                    SinkDatabase target = SinkDatabase.ofConnector(config, resources::resolve);
                    watch.endpoint =
                            endpoint(target.database(), " " + new RelationName(target.schema(), target.table()));
                    watch.observation = checkSink(entry, config, target);
                }
            });
            watch.failures = 0;
        } catch (SqlException e) {
            watch.delay.missed();
            watch.error = Secrets.mask(e.getMessage());
            watch.failures = Math.min(MAX_FAILURES, watch.failures + 1);
        }
    }

    private static Endpoint endpoint(Database database, String suffix) {
        return new Endpoint(database.product(), database.toString(), database + suffix);
    }

    Optional<Endpoint> endpoint(CatalogEntry entry) {
        return Optional.ofNullable(watch(entry).endpoint);
    }

    Diagnosis diagnosis(CatalogEntry entry) {
        return new Diagnosis(
                entry,
                endpoint(entry)
                        .map(found -> found.product() + " at " + found.address())
                        .orElse("its database"));
    }

    /** Returns why the checks fail. A connector that is idle, or has an older connection, does not report this. */
    Optional<Problem> failure(CatalogEntry entry, boolean connectorFails) {
        Watch watch = watch(entry);
        return watch.failures >= (connectorFails ? 1 : MAX_FAILURES)
                ? Optional.of(diagnosis(entry).ofCheck(watch.error))
                : Optional.empty();
    }

    private void checkSource(CatalogEntry source, JsonNode config, Watch watch) {
        Database database =
                Database.parse(resources.resolve(config.path("database.url").asText()));
        watch.endpoint = endpoint(database, "");
        watch.observation =
                new SourceRights(resources).enforce(source, config).map(text -> Diagnosis.parse(true, text, ""));
        if (watch.observation.isPresent()) {
            watch.delay.missed();
            return;
        }
        try (SourceServer server = database.asSource()) {
            configure(source, config, server, Map.of());
            resources.truncatedTopics.requestSnapshots(source, server);
            if (source.isPaused()) {
                watch.delay.missed();
            } else {
                long now = System.nanoTime();
                watch.delay.checked(server.end(), now);
                if (resources.epochs().areSupported() && watch.delay.needsMark(position(source), now)) {
                    watch.delay.marked(server.mark(), System.nanoTime());
                }
            }
        }
    }

    /** Returns how far a source is behind its database. Waits briefly for the mark of the last check. */
    Duration delay(CatalogEntry source) {
        SourceDelay delay = watch(source).delay;
        while (delay.awaitsMark(position(source), System.nanoTime())) {
            Node.pause(20);
        }
        return delay.at(position(source), System.nanoTime());
    }

    /** Returns the position in the database's log up to which the source has all of its tables; -1 during a snapshot. */
    private long position(CatalogEntry source) {
        return resources.log.sync().last(source.id()) instanceof EpochRecord.Commit last
                        && SourceTables.members(source).keySet().stream()
                                .flatMap(topic -> resources.tables.find(topic).stream())
                                .map(SourceTable::phase)
                                .allMatch(phase ->
                                        phase == SourceTable.Phase.CURRENT || phase == SourceTable.Phase.STOPPED)
                ? last.position()
                : -1;
    }

    /** Changes the settings of a source's connector. Its tables are brought up to date, because each change validates them. */
    void configure(CatalogEntry source, Map<String, String> wanted) {
        try (SourceServer server = resources.connect(source)) {
            configure(source, resources.connectorConfig(source), server, wanted);
        }
    }

    private void configure(CatalogEntry source, JsonNode config, SourceServer server, Map<String, String> wanted) {
        Set<String> topics = SourceTables.members(source).keySet();
        Map<String, SourceTable> tables = new LinkedHashMap<>();
        topics.forEach(topic -> resources.tables.find(topic).ifPresent(table -> tables.put(topic, table)));
        Map<String, String> changes = new HashMap<>(wanted);
        // Shows that the database still accepts connections.
        server.fingerprint(List.of());
        watch(source).blockingLock = tables.values().stream().anyMatch(SourceTable::isChanging)
                ? server.blockingLock(tables.values())
                : Optional.empty();
        Map<String, RelationName> captured = SourceSession.captured(tables);
        // A change restarts the task, which would repeat a snapshot.
        if (tables.size() == topics.size()
                && !captured.isEmpty()
                && captured.keySet().stream()
                        .allMatch(topic -> tables.get(topic).phase() == SourceTable.Phase.CURRENT)) {
            changes.putAll(server.selection(source.resource(), captured));
        }
        changes.entrySet()
                .removeIf(change -> config.path(change.getKey()).asText().equals(change.getValue()));
        if (!changes.isEmpty()) {
            rest.patchConnector(source.workerName(), changes);
        }
    }

    /** Several nodes may refill a table at once, which is harmless only for rows with a key. */
    private Optional<Problem> checkSink(CatalogEntry sink, JsonNode config, SinkDatabase target) {
        String oid = target.oid();
        RowFormat format = sink.dataflow().output();
        if (oid != null && oid.equals(config.path(Database.TABLE_OIDS).asText(oid))) {
            verifier.offer(sink, config);
            return target.missingColumn(format)
                    .map(column -> new Problem(
                            true, "its table has no column " + Identifiers.printable(column), "add that again"))
                    .or(() -> verifier.problem(sink).map(text -> Diagnosis.parse(false, text, "")));
        }
        String lost = "its table was dropped or replaced";
        if (!format.isKeyed()) {
            return Optional.of(new Problem(
                    true, lost, "run DROP " + diagnosis(sink).subject() + ", and " + SinkVerifier.RECREATE));
        } else if (rest.connectorStatus(sink.workerName()).state().matches("PAUSED|STOPPED")) {
            return Optional.of(
                    new Problem(true, lost, "run ALTER " + diagnosis(sink).subject() + " RESUME to refill it"));
        }
        try {
            // A failure after the connector was stopped would end the attempts.
            String created = target.createTable(format);
            rest.rewindConnector(sink.workerName(), () -> Map.of(Database.TABLE_OIDS, created));
            LOG.warn("{}: {}, so it writes all rows again", sink.describe(), lost);
            return Optional.empty();
        } catch (SqlException e) {
            Problem reason = diagnosis(sink).ofCheck(Secrets.mask(e.getMessage()));
            return Optional.of(new Problem(true, lost + ", and cannot be refilled: " + reason.cause(), reason.fix()));
        }
    }

    void forgetAllExcept(Catalog catalog) {
        List<String> ids = Exprs.map(catalog.all(), CatalogEntry::id);
        watches.keySet().retainAll(ids);
        verifier.forgetAllExcept(ids);
    }

    /** Returns why a source is stopped for lack of its creator's rights. */
    Optional<Problem> denial(CatalogEntry entry) {
        return entry.isDatabaseSource() ? watch(entry).observation : Optional.empty();
    }

    /** A change in a database stops a view or sink, but a source only if it affects all of its tables. */
    Optional<Problem> problem(CatalogEntry entry) {
        if (entry.isDatabaseSource()) {
            List<String> stopped = resources.tables.stopped(entry);
            return stopped.stream()
                    .findFirst()
                    .map(text -> Diagnosis.parse(
                            stopped.size() == SourceTables.members(entry).size(), text, ""))
                    .or(() -> watch(entry)
                            .blockingLock
                            .map(lock -> new Problem(
                                    true,
                                    "its snapshot waits for " + Identifiers.printable(lock),
                                    "end their transactions")))
                    .or(() -> resources.log.timeline().last(entry.id()) instanceof EpochRecord.Commit last
                            ? Optional.ofNullable(last.problem())
                                    .map(text -> Diagnosis.parse(false, text, "see the node's log"))
                            : Optional.empty());
        }
        return entry.dataflow() == null
                ? Optional.empty()
                : resources
                        .tables
                        .obstacle(resources.catalog.read(), entry)
                        .map(diagnosis(entry)::ofSchemaChange)
                        .or(() -> watch(entry).observation);
    }

    /** Whether a source's problem concerns only one table, whose readers have their own. */
    boolean isAboutOneTable(CatalogEntry source, String problem) {
        return source.isDatabaseSource()
                && problem(source).map(Diagnosis::text).filter(problem::equals).isPresent();
    }

    @Override
    public void close() {
        verifier.close();
    }
}
