package io.millrace.sql.backend;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.log.OffsetOutOfRangeException;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks all sources, materialized views and sinks every few seconds, for the node's status and metrics. Thread-safe. */
final class HealthMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HealthMonitor.class);
    private static final Duration INTERVAL = Duration.ofSeconds(5);
    private static final Duration MAX_INTERVAL = Duration.ofMinutes(1);
    /** The pause as a multiple of a round's time, which limits the load of a large catalog. */
    private static final int PAUSE_PER_ROUND = 5;
    /** The round of a small catalog is slow only if it waits, and then its findings are needed soon. */
    private static final Duration MAX_PAUSE_PER_OBJECT = Duration.ofMillis(200);

    /** A CREATE or DROP that takes longer was probably interrupted. */
    private static final Duration SLOW_STATEMENT = Duration.ofSeconds(30);

    private static final Meter HEALTHY =
            Meter.gauge("millrace_sql_healthy", "0 while the object is stopped or incomplete.");
    private static final Meter LAG =
            Meter.gauge("millrace_sql_lag", "Records that a view has not processed, or a sink has not written.");
    private static final Meter BAD_ROWS =
            Meter.gauge("millrace_sql_bad_rows", "Rows that an error keeps out of the result.");

    private record Sample(ObjectStatus status, Progress progress, Instant time) {}

    private final Resources resources;
    private final Thread thread = Thread.ofVirtual().name("sql-health").unstarted(this::run);
    /** By the id of the object. */
    private final Map<String, ObjectStatus> statuses = new ConcurrentHashMap<>();

    private final Map<String, Sample> samples = new ConcurrentHashMap<>();
    private final StateHistory history = new StateHistory(INTERVAL);
    private final StateHistory statements = new StateHistory(SLOW_STATEMENT);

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
                                Math.min(
                                        PAUSE_PER_ROUND * (System.nanoTime() - start),
                                        statuses.size() * MAX_PAUSE_PER_OBJECT.toNanos()),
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
                if (entry.kind() != ObjectKind.VIEW) {
                    ObjectStatus status = status(catalog, entry, _ -> true);
                    log(statuses.put(entry.id(), status), status);
                    history.observe(entry.id(), status.state(), System.nanoTime());
                    statements.observe(entry.id(), entry.status().name(), System.nanoTime());
                    samples.put(entry.id(), new Sample(status, progress(status), Instant.now()));
                }
            }
            forgetAllExcept(resources.catalog.read());
            failure = null;
        } catch (RuntimeException | OutOfMemoryError e) {
            failure = Secrets.mask("cannot check the sources, views and sinks: " + e.getMessage());
        }
    }

    /** The engine and Connect log under the names of the parts, so the first line says whose they are. */
    private static void log(ObjectStatus before, ObjectStatus now) {
        CatalogEntry entry = now.entry();
        if (before == null ? entry.hasWorker() : !parts(before.entry()).equals(parts(entry))) {
            LOG.info("{} runs as {}", entry.describe(), parts(entry));
        }
        Optional<String> known =
                Optional.ofNullable(before).flatMap(ObjectStatus::ownProblem).map(Problem::cause);
        // A count that changes is no news.
        if (!known.map(HealthMonitor::withoutNumbers)
                .equals(now.ownProblem().map(Problem::cause).map(HealthMonitor::withoutNumbers))) {
            now.ownProblem()
                    .ifPresentOrElse(
                            problem -> LOG.warn("{}: {}", entry.describe(), Diagnosis.text(problem)),
                            () -> LOG.info("{} has recovered", entry.describe()));
        }
    }

    private static String withoutNumbers(String text) {
        return text.replaceAll("\\d+", "");
    }

    private static String parts(CatalogEntry entry) {
        String connector = "connector " + entry.workerName();
        return entry.dataflow() == null
                ? connector
                : "job " + entry.jobName() + (entry.hasConnector() ? " and " + connector : "");
    }

    private Progress progress(ObjectStatus status) {
        CatalogEntry entry = status.entry();
        if (entry.status() != CatalogEntry.Status.READY
                || resources.offlinePartitions.problem(entry).isPresent()) {
            return Progress.UNKNOWN;
        }
        try {
            Progress offsets = new Backlog(resources.topics).of(entry);
            if (!entry.isDatabaseSource()) {
                return offsets;
            } else if (!resources.epochs().areSupported()
                    || (!status.isStuck()
                            && resources.databases.failure(entry, true).isPresent())) {
                return new Progress(offsets.position(), -1);
            }
            Duration delay = resources.databases.delay(entry);
            return new Progress(offsets.position(), delay.isZero() ? 0 : -1, Optional.of(delay));
        } catch (SqlException | KafkaException | UncheckedIOException | OffsetOutOfRangeException e) {
            LOG.debug("cannot read the offsets of {}", entry.describe(), e);
            return Progress.UNKNOWN;
        }
    }

    /** Returns the objects that exist now, as the last round found them. */
    List<PipelineObject> objects() {
        String reason = new NodeIsolation(resources.node).reason().orElse(failure);
        if (reason != null) {
            throw new IllegalStateException(reason);
        }
        Catalog catalog = resources.catalog.read();
        NavigableSet<String> topics = new TreeSet<>(resources.node.logs().topics());
        return catalog.all().stream()
                .filter(entry -> entry.kind() != ObjectKind.VIEW)
                .map(entry -> {
                    PipelineView view = new PipelineView(catalog, topics, entry, resources.databases.endpoint(entry));
                    Sample last = samples.get(entry.id());
                    return last == null
                            ? view.describe("STARTING", Progress.UNKNOWN, Optional.empty(), Instant.now())
                            : view.describe(
                                    last.status.isRunning() && last.status.isStuck()
                                            ? "STALLED"
                                            : last.status.state().replace("ELSEWHERE", "UNASSIGNED"),
                                    last.progress,
                                    last.status.ownProblem(),
                                    last.time);
                })
                .toList();
    }

    /** Returns the object's status now. It is WAITING if the last round found an input stopped, and that still is. */
    ObjectStatus status(CatalogEntry entry) {
        return status(resources.catalog.read(), entry, input -> status(input).isStuck());
    }

    private ObjectStatus status(Catalog catalog, CatalogEntry entry, Predicate<CatalogEntry> isStillStopped) {
        ObjectStatus own = ObjectStatus.read(resources, entry);
        if (entry.dataflow() == null || !own.isRunning()) {
            return own;
        }
        return statuses.values().stream()
                .filter(ObjectStatus::isStuck)
                .flatMap(last -> catalog.current(last.entry()).stream())
                .filter(input -> entry.dependsOn(input) && isStillStopped.test(input))
                .findFirst()
                .map(own::waitingFor)
                .orElse(own);
    }

    boolean persists(CatalogEntry entry, String state) {
        return history.persists(entry.id(), state, System.nanoTime());
    }

    /** Whether the statement that creates or drops the object should have ended by now. */
    boolean isOverdue(CatalogEntry entry) {
        return statements.persists(entry.id(), entry.status().name(), System.nanoTime());
    }

    void forgetAllExcept(Catalog catalog) {
        statuses.keySet().retainAll(Exprs.map(catalog.all(), CatalogEntry::id));
        samples.keySet().retainAll(statuses.keySet());
        history.forgetAllExcept(statuses.keySet());
        statements.forgetAllExcept(statuses.keySet());
        resources.databases.forgetAllExcept(catalog);
        resources.hangingTransactions.forgetAllExcept(catalog);
    }

    /** Returns what is wrong with the object now. Asks its job and connector only if the last round found a problem. */
    Optional<String> finding(CatalogEntry entry) {
        ObjectStatus last = statuses.get(entry.id());
        try {
            return last != null && last.reason().isPresent()
                    ? ObjectStatus.read(resources, entry).finding()
                    : resources
                            .deletedTopics
                            .problem(entry)
                            .or(() -> resources.databases.problem(entry))
                            .or(() -> resources.offlinePartitions.problem(entry))
                            .or(() ->
                                    resources.databases.diagnosis(entry).ofBadRows(ObjectStatus.rows(resources, entry)))
                            .map(Diagnosis::text);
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
                            kind(entry), entry.name().toString(), HealthCheck.State.DEGRADED, text)));
            status.replacement(kind(entry)).ifPresent(findings::add);
        }
        return findings;
    }

    void tell(Meters meters) {
        statuses.forEach((id, status) -> {
            if (!status.entry().hasWorker()) {
                return;
            }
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
