package io.millrace.kernel.backup;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.objects.ObjectStores;
import io.millrace.backup.BackupRun;
import io.millrace.backup.Catalog;
import io.millrace.backup.Generation;
import io.millrace.backup.Repository;
import io.millrace.kernel.backup.ScheduleState.Member;
import io.millrace.kernel.backup.ScheduleState.Outcome;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the scheduled backups while this node has the role, and otherwise checks that it could. A run that outlasts the
 * role may finish, because a repository tolerates two writers.
 */
public final class BackupSchedule implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(BackupSchedule.class);
    private static final String ROLE = "backup";
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    private static final Duration RETRY_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STANDBY_CHECK_INTERVAL = Duration.ofMinutes(1);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final int THREADS = 2;

    private final BackupSettings settings;
    private final NodeBackups backups;
    private final PeerNodes peers;
    private final BackupMonitor monitor;
    private final Repository repository;
    private final Thread thread;
    private volatile boolean closed;

    // Only the schedule's thread uses the remaining fields.
    private boolean isRunner;
    private boolean isStoreChecked;
    private String checkedRepository = "";
    private long dueNanos = System.nanoTime();

    /** @param isStarted whether all bundles have started, and so have written their files */
    public BackupSchedule(
            BackupSettings settings,
            NodeBackups backups,
            PeerNodes peers,
            BackupMonitor monitor,
            BooleanSupplier isStarted) {
        this.settings = settings;
        this.backups = backups;
        this.peers = peers;
        this.monitor = monitor;
        this.repository = new Repository(settings.store, settings.passphrase);
        reportProblem("");
        this.thread = Thread.ofPlatform().name("backup-schedule").daemon().unstarted(() -> run(isStarted));
    }

    public void start() {
        thread.start();
    }

    private void run(BooleanSupplier isStarted) {
        try {
            while (!closed) {
                if (isStarted.getAsBoolean()) {
                    step();
                }
                Thread.sleep(POLL_INTERVAL);
            }
        } catch (InterruptedException _) {
            LOG.debug("the kernel is stopping");
        }
    }

    private void step() throws InterruptedException {
        try {
            if (isRunner != shouldRun()) {
                isRunner = !isRunner;
                isStoreChecked = false;
                dueNanos = System.nanoTime();
                monitor.setOutcome(Optional.empty());
                reportProblem("");
            }
            if (isRunner && isDue()) {
                backUp();
            } else if (!isRunner) {
                checkStandby();
            }
            monitor.publishOutcome();
            monitor.publishSettings();
        } catch (RuntimeException e) {
            LOG.debug("cannot publish the state of the backup, will retry", e);
        }
    }

    private boolean shouldRun() {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return true;
        }
        boolean hasRole = cluster.has(ROLE);
        ClusterNode holder = cluster.holder(ROLE);
        return holder != null
                && (hasRole || holder.id() != peers.self())
                && cluster.nodes().stream().anyMatch(node -> node.id() == peers.self() && node.live())
                && monitor.state().runner(holder.id()).equals(Optional.of(peers.self()));
    }

    private boolean isDue() {
        return System.nanoTime() - dueNanos >= 0;
    }

    private void backUp() throws InterruptedException {
        long startNanos = System.nanoTime();
        try {
            if (!isStoreChecked && resume()) {
                return;
            }
            if (!monitor.state().outcome().repository().isEmpty()
                    && repository.find().isEmpty()) {
                throw new IOException("the generations in " + repository.location() + " are gone; restore its objects,"
                        + " or begin a new backup there with 'millrace backup'");
            }
            BackupRun.Options options = new BackupRun.Options(
                    settings.keep,
                    true,
                    THREADS,
                    RETRY_BACKOFF,
                    InstantSource.system(),
                    progress -> LOG.info("backup: {}", progress));
            BackupRun.Result result = new BackupRun(repository, new ClusterSource(backups, peers), options).run();
            Outcome outcome = outcome(result.catalog(), result.generation());
            report(outcome.with(outcome.currentMs(), result.cleanupFailure().orElse("")));
            dueNanos = startNanos + settings.interval.toNanos();
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            Outcome last = monitor.state().outcome();
            report(last.with(last.currentMs(), Objects.requireNonNullElse(e.getMessage(), e.toString())));
            dueNanos = System.nanoTime() + Math.min(settings.interval.toNanos(), MAX_RETRY_INTERVAL.toNanos());
        }
    }

    /** Continues the schedule of the previous runner or process. Returns whether the next run is not due yet. */
    private boolean resume() throws IOException {
        ObjectStores.check(settings.store);
        Optional<Catalog> catalog = repository.find();
        String clusterId = backups.clusterId();
        List<Generation> own = catalog.map(found -> found.of(clusterId)).orElse(List.of());
        isStoreChecked = true;
        Outcome last = monitor.state().outcome();
        if (own.isEmpty()) {
            monitor.setOutcome(Optional.of(Outcome.NONE.with(0, last.failure())));
            return false;
        }
        Outcome found = outcome(catalog.orElseThrow(), own.getLast());
        monitor.setOutcome(Optional.of(found.with(found.currentMs(), last.failure())));
        Duration age = Duration.between(own.getLast().confirmed(), Instant.now());
        if (age.isNegative() || !last.failure().isEmpty()) {
            return false;
        }
        dueNanos = System.nanoTime() + settings.interval.minus(age).toNanos();
        return !isDue();
    }

    private static Outcome outcome(Catalog catalog, Generation newest) {
        return new Outcome(
                ScheduleState.VERSION,
                catalog.id(),
                newest.time().toEpochMilli(),
                newest.confirmed().toEpochMilli(),
                catalog.of(newest.clusterId()).size(),
                "");
    }

    private void report(Outcome outcome) {
        if (closed) {
            return;
        }
        Outcome last = monitor.state().outcome();
        if (!outcome.failure().isEmpty() && !outcome.failure().equals(last.failure())) {
            LOG.warn("the backup to {} failed: {}", repository.location(), outcome.failure());
        } else if (outcome.failure().isEmpty()
                && (last.repository().isEmpty() || !last.failure().isEmpty())) {
            LOG.info("backed up to {}", repository.location());
        }
        if (!last.repository().isEmpty() && !last.repository().equals(outcome.repository())) {
            LOG.warn("the earlier generations in {} are gone; began a new backup there", repository.location());
        }
        monitor.setOutcome(Optional.of(outcome));
    }

    /** Finds a wrong key, wrong credentials or a directory that is not shared before a failover depends on them. */
    private void checkStandby() {
        Outcome outcome = monitor.state().outcome();
        String expected = outcome.repository();
        if (expected.isEmpty() || !outcome.failure().isEmpty() || (expected.equals(checkedRepository) && !isDue())) {
            return;
        }
        String problem = "";
        try {
            if (!repository.catalog().id().equals(expected)) {
                problem = repository.location() + " has another backup on this node";
            }
        } catch (IOException e) {
            problem = e.getMessage();
        }
        reportProblem(
                problem.isEmpty() ? "" : problem + "; all nodes need the same bucket or shared directory, and key");
        checkedRepository = expected;
        dueNanos = System.nanoTime()
                + (problem.isEmpty() ? STANDBY_CHECK_INTERVAL : RETRY_BACKOFF.multipliedBy(5)).toNanos();
    }

    private void reportProblem(String problem) {
        monitor.setSelf(new Member(ScheduleState.VERSION, settings.interval.toMillis(), settings.shared(), problem));
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(STOP_TIMEOUT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        settings.store.close();
    }
}
