package io.millrace.sql.backend;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;

/** Checks all sources, materialized views and sinks every few seconds, for the node's status and metrics. Thread-safe. */
final class HealthMonitor implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);
    /** The pause as a multiple of a round's time, which limits the load of a large catalog. */
    private static final int PAUSE_PER_ROUND = 5;

    private static final Meter HEALTHY =
            Meter.gauge("millrace_sql_healthy", "0 while the object is stopped or incomplete.");
    private static final Meter LAG =
            Meter.gauge("millrace_sql_lag", "Records that a view has not processed, or a sink has not written.");
    private static final Meter BAD_ROWS =
            Meter.gauge("millrace_sql_bad_rows", "Rows that an error keeps out of the result.");

    private final Resources resources;
    private final Thread thread = Thread.ofVirtual().name("sql-health").unstarted(this::run);
    /** By the id of the object. */
    private final Map<String, ObjectStatus> statuses = new ConcurrentHashMap<>();

    private volatile String failure;
    private volatile boolean closed;

    HealthMonitor(Resources resources) {
        this.resources = resources;
    }

    void start() {
        thread.start();
    }

    private void run() {
        try {
            for (Duration pause = INTERVAL; !closed; ) {
                Thread.sleep(pause);
                long start = System.nanoTime();
                check();
                pause = resources.rebuilds.isBusy()
                        ? INTERVAL
                        : Duration.ofNanos(Math.clamp(
                                PAUSE_PER_ROUND * (System.nanoTime() - start),
                                INTERVAL.toNanos(),
                                MAX_INTERVAL.toNanos()));
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() {
        try {
            for (CatalogEntry entry : resources.catalog.read().all()) {
                if (entry.hasConnector() && entry.status() == CatalogEntry.Status.READY) {
                    resources.databases.check(entry);
                }
            }
            resources.indexes.startIfDeclared(resources.catalog.read());
            resources.rebuilds.run();
            Catalog catalog = resources.catalog.read();
            for (CatalogEntry entry : catalog.withInputs(catalog.all())) {
                if (entry.hasConnector() || entry.dataflow() != null) {
                    statuses.put(entry.id(), status(catalog, entry, _ -> true));
                }
            }
            forgetAllExcept(resources.catalog.read());
            failure = null;
        } catch (RuntimeException | OutOfMemoryError e) {
            failure = Secrets.mask("cannot check the sources, views and sinks: " + e.getMessage());
        }
    }

    /** Returns the object's status now. It is WAITING if the last round found an input stopped, and that still is. */
    ObjectStatus status(CatalogEntry entry) {
        return status(resources.catalog.read(), entry, input -> status(input).isStopped());
    }

    private ObjectStatus status(Catalog catalog, CatalogEntry entry, Predicate<CatalogEntry> isStillStopped) {
        ObjectStatus own = ObjectStatus.read(resources, entry);
        if (entry.dataflow() == null || !own.isRunning()) {
            return own;
        }
        return statuses.values().stream()
                .filter(ObjectStatus::isStopped)
                .flatMap(last -> catalog.current(last.entry()).stream())
                .filter(input -> entry.dependsOn(input) && isStillStopped.test(input))
                .findFirst()
                .map(own::waitingFor)
                .orElse(own);
    }

    void forgetAllExcept(Catalog catalog) {
        statuses.keySet().retainAll(Exprs.map(catalog.all(), CatalogEntry::id));
        resources.databases.forgetAllExcept(catalog);
    }

    /** Returns what is wrong with the object now. Asks its job and connector only if the last round found a problem. */
    Optional<String> finding(CatalogEntry entry) {
        ObjectStatus last = statuses.get(entry.id());
        try {
            return last != null && !last.problem().isEmpty()
                    ? ObjectStatus.read(resources, entry).finding()
                    : resources
                            .databases
                            .problem(entry)
                            .or(() -> ObjectStatus.badRows(ObjectStatus.rows(resources, entry)));
        } catch (SqlException | KafkaException _) {
            return Optional.of("its state cannot be read");
        }
    }

    List<HealthCheck.Finding> findings() {
        List<HealthCheck.Finding> findings = new ArrayList<>(resources.indexes.findings());
        Optional.ofNullable(failure)
                .or(resources.log::failure)
                .ifPresent(text ->
                        findings.add(new HealthCheck.Finding("sql", "catalog", HealthCheck.State.DEGRADED, text)));
        for (ObjectStatus status : statuses.values()) {
            CatalogEntry entry = status.entry();
            status.finding()
                    .ifPresent(text -> findings.add(new HealthCheck.Finding(
                            kind(entry),
                            entry.name().toString(),
                            HealthCheck.State.DEGRADED,
                            text + "; see SHOW " + entry.kind().keywords() + "S")));
            status.replacement(kind(entry)).ifPresent(findings::add);
        }
        return findings;
    }

    void tell(Meters meters) {
        statuses.forEach((id, status) -> {
            Tags tags = Tags.of(
                    "kind", kind(status.entry()), "name", status.entry().name().toString());
            Supplier<ObjectStatus> latest = () -> statuses.getOrDefault(id, status);
            meters.gauge(HEALTHY, tags, () -> latest.get().finding().isEmpty() ? 1 : 0);
            if (status.entry().dataflow() != null) {
                meters.gauge(LAG, tags, () -> (double) latest.get().lag());
                meters.gauge(BAD_ROWS, tags, () -> (double) latest.get().rows().badRows());
            }
        });
    }

    private static String kind(CatalogEntry entry) {
        return entry.kind().keywords().toLowerCase(Locale.ROOT);
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        resources.databases.close();
    }
}
