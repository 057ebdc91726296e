package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.apply.StateStore.Phase;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.log.Change;
import io.millrace.cdc.copy.log.Frame;
import io.millrace.cdc.copy.verify.TargetWrites;
import java.sql.SQLException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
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
    /** The interval at which progress is checked and saved when there are no changes. */
    private static final long IDLE_SAVE_NANOS = Duration.ofSeconds(10).toNanos();

    /** How long a locked table of the target holds up the others, at each attempt. */
    static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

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
    private final CascadeQueue cascades;
    private final SchemaChanges schemaChanges;
    private final CopyStatus status;

    private final LateWrites lateWrites = new LateWrites();
    private final Queue<Runnable> requests = new ConcurrentLinkedQueue<>();
    private final BarrierGate barrier = new BarrierGate();

    // Written by the applier's thread, read by all.
    private volatile Phase phase;
    private volatile Cursor committed;
    private volatile boolean closed;

    private Cursor cursor;
    private Cursor saved;

    private long pendingBytes;
    private boolean uncommitted;
    private long savedNanos = System.nanoTime();
    private long maintainedNanos = System.nanoTime();
    private long pauseNanos;

    /** @param connections closed with the applier, or by the caller if this fails */
    public Applier(CopySettings settings, Connections connections, FrameSource topic, Supplier<FrameSource> topics)
            throws SQLException {
        this.settings = settings;
        this.connections = connections;
        this.topic = topic;
        target = settings.openTarget(connections);
        store = new StateStore(target, settings.id());
        StateStore.State state = store.takeOver(owner);
        for (StateStore.StoredTable stored : store.tables()) {
            tables.computeIfAbsent(stored.plan().source().id(), TableCopy::new)
                    .adopt(stored.plan(), stored.progress(), settings.rules());
        }
        store.partlyLoadedTables().forEach(id -> tables.computeIfAbsent(id, TableCopy::new).partlyLoaded = true);
        target.commit();
        target.limitLockWaits(LOCK_TIMEOUT);
        // A lost commit takes its cursor with it, and the topic still has the changes.
        target.commitAsynchronously();
        phase = state.phase();
        cursor = state.cursor();
        saved = cursor;
        cascades = new CascadeQueue(settings, connections, tables, target, () -> status().progressed());
        topic.seek(cursor.offset());
        rewind();
        ColumnWriter columns =
                new ColumnWriter(settings, owner, connections, target, () -> commit(true), () -> committed);
        schemaChanges = new SchemaChanges(settings, connections, tables, columns, this::flush, () -> committed);
        scheduler = new Scheduler(
                settings,
                tables,
                new TableJobs(new JobContext(settings, owner, connections, () -> committed, topics)),
                schemaChanges);
        watch = new SchemaWatch(settings, target.engine(), connections);
        status = new CopyStatus(watch, () -> phase == Phase.COPYING, () -> committed.reached());
        status.publishLayouts(tables.values());

        watchThread = Thread.ofPlatform().name("copy-schema-watch").daemon().unstarted(watch);
        if (phase == Phase.COPYING) {
            watchThread.start();
        } else {
            lateWrites.reach(cursor.reached());
            status.cutOver(store.cutoverWarnings());
            publish();
        }
    }

    /** Handles one frame, or waits briefly for one. */
    public void step() throws SQLException, InterruptedException {
        if (phase == Phase.FINISHED) {
            Thread.sleep(100);
            return;
        } else if (phase == Phase.CUTTING_OVER) {
            lateWrites.note(topic.next(), tables);
            return;
        }
        if (!uncommitted && !barrier.isSet()) {
            do {
                maintain();
            } while (scheduler.awaitAlters());
            barrier.hold();
        }
        if (barrier.stops(cursor.reached())) {
            stopAtBarrier();
            return;
        }
        Frame frame = topic.next();
        if (frame != null) {
            apply(frame);
        }
        if (phase == Phase.COPYING
                && cursor.betweenTransactions()
                && (!topic.hasMore() || System.nanoTime() - savedNanos > COMMIT_NANOS)) {
            commit(false);
        }
    }

    /** Returns warnings about what the source changed between the stop for a cutover and the position. */
    List<String> lateWrites(long position) throws SQLException, InterruptedException {
        await(lateWrites.reachedOrTimedOut(position));
        return lateWrites.warnings(position);
    }

    private void apply(Frame frame) throws SQLException, InterruptedException {
        Cursor before = cursor.before(frame);
        if (before.generation() != cursor.generation()) {
            restart(before);
        } else {
            status.continued();
        }
        if (cursor.isAdvancedBy(frame)) {
            status.progressed();
        }

        for (Change logged : frame.changes()) {
            if (barrier.stops(logged.position())) {
                stopAtBarrier();
                if (phase != Phase.COPYING) {
                    return;
                }
            }
            Change change = schemaChanges.adapt(logged, frame);
            uncommitted = true;
            if (change == null || cascades.offer(change, cursor.generation(), committed)) {
                continue;
            }
            TableCopy table = tables.get(change.table());
            if (table != null && table.takesChanges(cursor.generation())) {
                pending.add(table);
                pendingBytes += 3 * table.apply(change, target, committed);
                if (pendingBytes > FLUSH_BYTES) {
                    flush();
                }
            } else if (change.table().equals(Change.ALL_TABLES)) {
                tables.values().stream()
                        .filter(each -> each.activity == null)
                        .forEach(each -> each.requestSnapshotUnlessAfter(change));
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
        status.restarted(cursor.generation() > 0 && next.epoch() == cursor.epoch());
        cursor = next;
        for (TableCopy table : tables.values()) {
            table.plannedAt = 0;
            table.chosenAt = 0;
        }
        barrier.cancel("the copy has lost changes and is taking new snapshots; retry later");
        commit(true);
        publish();
    }

    private void flush() throws SQLException {
        cascades.flush();
        for (TableCopy table : pending) {
            table.flush(() -> schemaChanges.relax(table));
            status.progressed();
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
                || System.nanoTime() - savedNanos > IDLE_SAVE_NANOS) {
            target.awaitRowLocks();
            store.advance(owner, saved, new StateStore.State(phase, cursor));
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
                || (System.nanoTime() - maintainedNanos < pauseNanos
                        && requests.isEmpty()
                        && !scheduler.hasResults())) {
            return;
        }
        maintainedNanos = System.nanoTime();
        scheduler.collect();
        for (Runnable request = requests.poll(); request != null; request = requests.poll()) {
            request.run();
        }
        schemaChanges.settle(cursor.reached());
        rewind();
        scheduler.plan(catalog, cursor);
        // Planning takes longer the more tables there are.
        pauseNanos = Math.clamp(50 * (System.nanoTime() - maintainedNanos), MAINTAIN_NANOS, 5 * MAINTAIN_NANOS);
        commit(true);
        scheduler.start();
        publish();
        watch.lag(cursor.reached());
    }

    /** Seeks back to where finished jobs and delayed tables resume. Other tables skip the changes they already have. */
    private void rewind() {
        Cursor earliest = cursor;
        for (TableCopy table : tables.values()) {
            if (table.resume != null && table.unfinished == null && table.isIdle() && !cascades.holds(table)) {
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
        committed = cursor;
    }

    private void publish() {
        status.publish(tables.values(), cursor.generation(), scheduler);
    }

    private void stopAtBarrier() throws SQLException, InterruptedException {
        commit(true);
        if (barrier.arrive(tables, cursor, target)) {
            watchThread.interrupt();
            publish();
            target.sql().connection().rollback();
            store.requireOwner(owner);
            store.save(new StateStore.State(Phase.CUTTING_OVER, cursor));
            target.commit();
            topic.seek(cursor.offset());
            lateWrites.reach(cursor.reached());
            phase = Phase.CUTTING_OVER;
        }
    }

    /** Only one barrier may be in use at a time. */
    Barrier requestBarrier() {
        return barrier.request();
    }

    /** Completes when the tables are queued for snapshots. A failed table is retried immediately. */
    CompletableFuture<Void> requestSnapshots(Set<String> tableIds) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        requests.add(() -> {
            for (TableCopy table : tables.values()) {
                if (tableIds.contains(table.id) && table.activity == null) {
                    table.clearError();
                    table.requestSnapshot("verify found a difference");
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
    void finish(Target other, List<String> warnings) throws SQLException {
        new StateStore(other, settings.id()).finish(owner, committed, warnings);
        status.cutOver(warnings);
        phase = Phase.FINISHED;
    }

    public CopyStatus status() {
        return status;
    }

    String owner() {
        return owner;
    }

    TargetWrites targetWrites() {
        return barrier.targetWrites;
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

    @Override
    public void close() {
        closed = true;
        barrier.close();
        watchThread.interrupt();
        connections.close();
        scheduler.close();
    }
}
