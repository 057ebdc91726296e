package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.apply.StateStore.Phase;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.log.Change;
import io.millrace.cdc.copy.log.Frame;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Applies the topic's changes to the target, whole source transactions at a time. One thread calls {@link #step}; the
 * other methods are thread-safe. After an exception it must be closed: a new one continues from what the target has
 * committed.
 */
public final class Applier implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Applier.class);

    /** The heap for changes that are not written yet. The larger a batch, the more of its rows share a page. */
    private static final long FLUSH_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 64 << 20);

    private static final long COMMIT_NANOS = Duration.ofMillis(500).toNanos();
    private static final long MAINTAIN_NANOS = Duration.ofMillis(200).toNanos();
    /** The interval at which progress is saved when there are no changes. */
    private static final long IDLE_SAVE_NANOS = Duration.ofSeconds(10).toNanos();

    private static final Duration STALL_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration LATE_WRITES_TIMEOUT = Duration.ofSeconds(20);

    /** @param settled whether no job is running or needed */
    record View(List<TableStatus> tables, boolean settled, String attachError) {}

    private final CopySettings settings;
    private final Connections connections;
    private final FrameSource topic;
    private final String owner = UUID.randomUUID().toString();
    private final Target target;
    private final StateStore store;
    private final Map<String, TableCopy> tables = new LinkedHashMap<>();
    private final Set<TableCopy> pending = new LinkedHashSet<>();
    private final SchemaWatch watch;
    private final Thread watchThread;
    private final Scheduler scheduler;
    private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
    private final AtomicReference<Barrier> requestedBarrier = new AtomicReference<>();

    // Written by the applier's thread, read by all.
    private volatile Phase phase;
    private volatile Cursor committed;
    private volatile View view = new View(List.of(), false, null);
    private volatile long progressNanos = System.nanoTime();
    private volatile boolean closed;
    private final Set<String> writtenAfterStop = ConcurrentHashMap.newKeySet();
    private volatile long reachedAfterStop;

    /** The gaps in the topic since all tables last received changes. */
    private volatile int gaps;

    private Cursor cursor;
    private Cursor saved;
    private Barrier barrier;
    private long barrierPosition = Long.MAX_VALUE;
    private long pendingBytes;
    private boolean uncommitted;
    private long savedNanos = System.nanoTime();
    private long maintainedNanos = System.nanoTime() - MAINTAIN_NANOS;

    /** @param connections closed with the applier, or by the caller if this fails */
    public Applier(CopySettings settings, Connections connections, FrameSource topic) throws SQLException {
        this.settings = settings;
        this.connections = connections;
        this.topic = topic;
        target = settings.target().openTarget(connections);
        store = new StateStore(target, settings.id());
        StateStore.State state = store.takeOver(owner);
        for (StateStore.StoredTable stored : store.tables()) {
            tables.computeIfAbsent(stored.plan().source().id(), TableCopy::new)
                    .adopt(stored.plan(), stored.progress(), settings.rules());
        }
        target.commit();
        phase = state.phase();
        cursor = state.cursor();
        saved = cursor;
        committed = cursor;
        topic.seek(cursor.offset());
        rewind();
        scheduler = new Scheduler(settings, tables, new TableJobs(settings, owner, connections, () -> committed));
        watch = new SchemaWatch(settings, target.engine(), connections);
        watchThread = Thread.ofPlatform().name("copy-schema-watch").daemon().unstarted(watch);
        if (phase == Phase.COPYING) {
            watchThread.start();
        } else {
            reachedAfterStop = cursor.reached();
            publish();
        }
    }

    /** Handles one frame, or waits briefly for one. */
    public void step() throws SQLException, InterruptedException {
        if (phase == Phase.FINISHED) {
            Thread.sleep(100);
            return;
        } else if (phase == Phase.CUTTING_OVER) {
            noteLateWrites(topic.next());
            return;
        }
        if (!uncommitted && barrier == null) {
            maintain();
            hold();
        }
        if (cursor.reached() >= barrierPosition) {
            stopAtBarrier();
            return;
        }
        Frame frame = topic.next();
        if (frame != null) {
            progressNanos = System.nanoTime();
            apply(frame);
        }
        if (phase == Phase.COPYING
                && cursor.betweenTransactions()
                && (!topic.hasMore() || System.nanoTime() - savedNanos > COMMIT_NANOS)) {
            commit(false);
        }
    }

    private void noteLateWrites(Frame frame) {
        if (frame != null) {
            for (Change change : frame.changes()) {
                TableCopy table = tables.get(change.table());
                if (table != null && table.lacks(change)) {
                    writtenAfterStop.add(table.name().toString());
                }
            }
            reachedAfterStop = frame.reached();
        }
    }

    /** Returns the tables that the source changed between the stop for a cutover and the position. */
    List<String> writtenAfterStop(long position) throws SQLException, InterruptedException {
        long start = System.nanoTime();
        await(() -> reachedAfterStop >= position || System.nanoTime() - start > LATE_WRITES_TIMEOUT.toNanos());
        return writtenAfterStop.stream().sorted().toList();
    }

    private void apply(Frame frame) throws SQLException, InterruptedException {
        Cursor before = cursor.before(frame);
        if (before.generation() != cursor.generation()) {
            restart(before);
        } else if (view.settled()) {
            gaps = 0;
        }
        for (Change change : frame.changes()) {
            if (change.position() >= barrierPosition) {
                stopAtBarrier();
                if (phase != Phase.COPYING) {
                    return;
                }
            }
            uncommitted = true;
            TableCopy table = tables.get(change.table());
            if (table != null && table.activity == null && table.hasSnapshot(cursor.generation())) {
                pending.add(table);
                pendingBytes += 3 * table.apply(change, target);
                if (pendingBytes > FLUSH_BYTES) {
                    flush();
                }
            } else if (change.table().equals(Change.ALL_TABLES)) {
                tables.values().stream()
                        .filter(each -> each.activity == null)
                        .forEach(each -> each.requestSnapshotUnlessAfter(change.position()));
            }
        }
        cursor = cursor.after(frame, topic.offset());
        pendingBytes += frame.heapBytes();
        if (pendingBytes > FLUSH_BYTES) {
            flush();
        }
    }

    private void restart(Cursor next) throws SQLException {
        if (cursor.generation() > 0) {
            LOG.warn(
                    "copy {}: {}; taking a new snapshot of all tables",
                    settings.id(),
                    next.epoch() == cursor.epoch()
                            ? "the topic no longer has changes that the target needs"
                            : "the source's log could not be resumed");
        }
        gaps = cursor.generation() > 0 && next.epoch() == cursor.epoch() ? gaps + 1 : 0;
        cursor = next;
        for (TableCopy table : tables.values()) {
            table.plannedAt = 0;
            table.chosenAt = 0;
        }
        if (barrier != null) {
            barrier.cancel("the copy has lost changes and is taking new snapshots; retry later");
            barrier = null;
            barrierPosition = Long.MAX_VALUE;
        }
        commit(true);
        publish();
    }

    private void flush() throws SQLException {
        for (TableCopy table : pending) {
            table.flush();
            progressNanos = System.nanoTime();
        }
        pending.clear();
        pendingBytes = 0;
    }

    private void commit(boolean force) throws SQLException {
        flush();
        List<TableCopy> changed = uncommitted || force
                ? tables.values().stream()
                        .filter(table -> table.progressChanged || table.planChanged)
                        .toList()
                : List.of();
        if (!changed.isEmpty()
                || cursor.offset() < saved.offset()
                || cursor.generation() != saved.generation()
                || phase != Phase.COPYING
                || (!cursor.equals(saved) && System.nanoTime() - savedNanos > IDLE_SAVE_NANOS)) {
            store.requireOwner(owner);
            store.save(new StateStore.State(phase, cursor));
            for (TableCopy table : changed) {
                if (table.planChanged) {
                    store.save(table.plan, table.progress());
                } else {
                    store.save(table.id, table.progress());
                }
                table.progressChanged = false;
                table.planChanged = false;
            }
            target.commit();
            saved = cursor;
            savedNanos = System.nanoTime();
        }
        uncommitted = false;
        committed = cursor;
    }

    private void maintain() throws SQLException {
        SchemaWatch.Catalog catalog = watch.catalog();
        if (cursor.generation() == 0
                || catalog == null
                || (System.nanoTime() - maintainedNanos < MAINTAIN_NANOS
                        && requests.isEmpty()
                        && !scheduler.hasResults())) {
            return;
        }
        maintainedNanos = System.nanoTime();
        scheduler.collect();
        for (Runnable request = requests.poll(); request != null; request = requests.poll()) {
            request.run();
        }
        rewind();
        scheduler.plan(catalog, cursor);
        commit(true);
        scheduler.start();
        publish();
        watch.lag(cursor.reached());
    }

    /** Seeks back to where the tables of finished jobs must resume. Other tables skip the changes they already have. */
    private void rewind() {
        Cursor earliest = cursor;
        for (TableCopy table : tables.values()) {
            if (table.resume != null && table.activity == null) {
                if (table.hasSnapshot(cursor.generation()) && table.resume.offset() < earliest.offset()) {
                    earliest = table.resume;
                }
                table.resume = null;
                table.progressChanged = true;
            }
        }
        if (!earliest.equals(cursor)) {
            cursor = earliest;
            topic.seek(cursor.offset());
        }
    }

    private void publish() {
        SchemaWatch.Catalog catalog = watch.catalog();
        List<TableStatus> statuses = tables.values().stream()
                .map(table -> table.status(
                        cursor.generation(),
                        catalog == null ? 0 : catalog.estimatedRows().getOrDefault(table.id, 0L)))
                .sorted(Comparator.comparing(status -> status.name().toString()))
                .toList();
        view = new View(
                statuses,
                scheduler.isAttached() && statuses.stream().allMatch(TableStatus::isSettled),
                scheduler.attachError());
    }

    private void hold() throws SQLException, InterruptedException {
        barrier = requestedBarrier.get();
        if (barrier != null && !barrier.held.complete(null)) {
            barrier = null;
        }
        barrierPosition = barrier == null ? Long.MAX_VALUE : Barrier.await(barrier.position);
        barrier = barrierPosition == Long.MAX_VALUE ? null : barrier;
    }

    private void stopAtBarrier() throws SQLException, InterruptedException {
        commit(true);
        Map<String, Barrier.Table> state = new LinkedHashMap<>();
        tables.forEach((id, table) -> state.put(
                id, new Barrier.Table(table, table.plan, table.status(cursor.generation(), 0), table.resets.get())));
        barrier.reached.complete(state);
        if (Barrier.await(barrier.released)) {
            watchThread.interrupt();
            publish();
            target.sql().connection().rollback();
            store.requireOwner(owner);
            store.save(new StateStore.State(Phase.CUTTING_OVER, cursor));
            target.commit();
            topic.seek(cursor.offset());
            reachedAfterStop = cursor.reached();
            phase = Phase.CUTTING_OVER;
        }
        barrier = null;
        barrierPosition = Long.MAX_VALUE;
    }

    /** Only one barrier may be in use at a time. */
    Barrier requestBarrier() {
        Barrier next = new Barrier();
        requestedBarrier.set(next);
        if (closed) {
            next.cancel("the copy was interrupted; try again");
        }
        return next;
    }

    /** Completes when the tables are queued for snapshots. A failed table is retried immediately. */
    CompletableFuture<Void> requestSnapshots(Set<String> tableIds) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        requests.add(() -> {
            for (TableCopy table : tables.values()) {
                if (tableIds.contains(table.id) && table.activity == null) {
                    table.clearError();
                    table.requestSnapshot();
                }
            }
            publish();
            done.complete(null);
        });
        return done;
    }

    /** Waits until the condition holds. */
    void await(BooleanSupplier condition) throws SQLException, InterruptedException {
        while (!condition.getAsBoolean()) {
            if (closed) {
                throw new SQLException("the copy was interrupted; see its status and try again");
            }
            Thread.sleep(50);
        }
    }

    /** Records the end of a cutover. */
    void finish(Target other) throws SQLException {
        StateStore otherStore = new StateStore(other, settings.id());
        otherStore.requireOwner(owner);
        otherStore.save(new StateStore.State(Phase.FINISHED, committed));
        other.commit();
        phase = Phase.FINISHED;
    }

    View view() {
        return view;
    }

    CopySettings settings() {
        return settings;
    }

    Connections connections() {
        return connections;
    }

    public Phase phase() {
        return phase;
    }

    /** Whether every table has its snapshot and its current schema, or has failed. */
    public boolean isSettled() {
        return view.settled();
    }

    public Duration lag() {
        return phase == Phase.COPYING ? watch.lag(committed.reached()) : Duration.ZERO;
    }

    public List<Map<String, Object>> tables() {
        return view.tables().stream()
                .map(table -> table.toJson(phase != Phase.COPYING))
                .toList();
    }

    /** Returns the problems that affect the copy as a whole. */
    public List<String> problems() {
        boolean stalled =
                lag().compareTo(STALL_TIMEOUT) > 0 && System.nanoTime() - progressNanos > STALL_TIMEOUT.toNanos();
        return phase != Phase.COPYING
                ? List.of()
                : Stream.of(
                                watch.error(),
                                view.attachError(),
                                stalledSnapshots(),
                                gaps > 1
                                        ? "the topic repeatedly deleted changes before they were applied; raise the"
                                                + " topic's retention.ms above the duration of the longest snapshot"
                                        : null,
                                stalled
                                        ? "no progress for " + lag().toSeconds()
                                                + " s although the source has changed; check both servers for locks"
                                                + " and long transactions"
                                        : null)
                        .filter(Objects::nonNull)
                        .toList();
    }

    private String stalledSnapshots() {
        String names = view.tables().stream()
                .filter(status -> status.table().isStalled(System.nanoTime(), STALL_TIMEOUT))
                .map(status -> status.name().toString())
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? null
                : "the snapshot of " + names + " has copied no rows for " + STALL_TIMEOUT.toSeconds()
                        + " s; check both servers for locks and long transactions";
    }

    /** Returns the number of tables that have failed or have rejected rows. */
    public long incompleteTables() {
        return phase != Phase.COPYING
                ? 0
                : view.tables().stream().filter(table -> table.error() != null).count();
    }

    @Override
    public void close() {
        closed = true;
        Barrier last = requestedBarrier.get();
        if (last != null) {
            last.cancel("the copy was interrupted; see its status and try again");
        }
        watchThread.interrupt();
        connections.close();
        scheduler.close();
    }
}
