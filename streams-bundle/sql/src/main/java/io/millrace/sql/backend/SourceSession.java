package io.millrace.sql.backend;

import io.millrace.api.capture.CaptureOwner;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.platform.Node;
import io.millrace.sql.source.RowEvent;
import io.millrace.sql.source.SourceServer;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows one run of a source's connector task, and ends its epochs. Before each, it checks the database's catalog, so a
 * table is part of an epoch only if all of its schema changes up to there are dealt with.
 */
final class SourceSession implements CaptureOwner.Session {

    private static final Logger LOG = LoggerFactory.getLogger(SourceSession.class);
    /** Every view does some work for each epoch. */
    private static final long MIN_EPOCH_NANOS = TimeUnit.MILLISECONDS.toNanos(25);

    private final Resources resources;
    private final SourceServer server;
    private final SchemaFollower follower;
    private final CatalogEntry source;
    private final Map<String, RelationName> captured;
    private final List<String> keyless;
    private final Map<String, Long> snapshotPositions = new HashMap<>();
    /** The topics whose snapshots this run takes. */
    private final Set<String> snapshots = new HashSet<>();
    /** By topic, an offset that all later boundaries follow. */
    private final Map<String, Long> floors = new HashMap<>();

    private final Queue<Runnable> work = new ConcurrentLinkedQueue<>();
    private final Cancellation cancellation = new Cancellation();
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile String compactionFailure;
    private long lastEpochNanos = System.nanoTime();

    private SourceSession(
            Resources resources,
            CatalogEntry source,
            SourceServer server,
            Map<String, String> config,
            boolean hasOffset) {
        this.resources = resources;
        this.source = source;
        this.server = server;
        this.follower = new SchemaFollower(resources, source, server);
        resources.log.sync();
        long position = server.mark();
        Map<String, SourceTable> tables = follower.observe(Map.of());
        captured = captured(tables);
        if (captured.isEmpty()) {
            throw SqlState.UNDEFINED_TABLE.error("all tables of " + source.describe() + " have stopped: "
                    + String.join("; ", resources.tables.stopped(source)));
        }
        for (String topic : captured.keySet()) {
            SourceTable table = resources.truncatedTopics.repair(source, topic, tables.get(topic), cancellation);
            floors.put(topic, resources.epochs().ends(topic).getFirst());
            snapshotPositions.put(
                    topic,
                    table.phase() == SourceTable.Phase.ALTERED
                            ? 0
                            : table.status().position());
            if (table.phase() == SourceTable.Phase.SNAPSHOT || !hasOffset) {
                snapshots.add(topic);
                snapshotPositions.put(topic, position);
                resources.tables.store(
                        topic,
                        table.with(SourceTable.Phase.SNAPSHOT, position)
                                .with(new SourceTable.Offsets(
                                        table.offsets().start(),
                                        floors.get(topic),
                                        table.offsets().validFrom())));
            }
        }
        keyless = captured.keySet().stream()
                .filter(topic -> tables.get(topic).layout().key().isEmpty())
                .toList();
        keyless.stream()
                .filter(topic -> snapshots.contains(topic) && floors.get(topic) > 0)
                .forEach(topic -> truncate(topic, tables.get(topic)));
        // From here on, the connector's other sessions hold locks while they wait for this one.
        server.limitLockWaits();
        long history = Long.parseLong(config.getOrDefault(SourceCompactor.HISTORY, "-1"));
        if (history >= 0) {
            Thread.ofVirtual()
                    .name("sql-compactor")
                    .start(new SourceCompactor(resources, this, source, history, cancellation));
        }
    }

    private void truncate(String topic, SourceTable table) {
        try (TopicRewrite rewrite = new TopicRewrite(resources, topic, table, cancellation)) {
            rewrite.appendTruncate();
        }
        floors.put(topic, resources.epochs().ends(topic).getFirst());
    }

    static Optional<CaptureOwner.Session> open(Resources resources, Map<String, String> config, boolean hasOffset) {
        Supplier<Optional<CatalogEntry>> owner = () -> resources.catalog.read().all().stream()
                .filter(entry -> entry.isDatabaseSource() && entry.workerName().equals(config.get("name")))
                .findFirst();
        // CREATE SOURCE creates the connector just before it completes.
        Node.eventually(() -> owner.get()
                .filter(entry -> entry.status() == CatalogEntry.Status.CREATING)
                .isEmpty());
        return owner.get().map(source -> {
            SourceServer server = resources.connect(source);
            try {
                return new SourceSession(resources, source, server, config, hasOffset);
            } catch (RuntimeException e) {
                server.close();
                throw e;
            }
        });
    }

    static Map<String, RelationName> captured(Map<String, SourceTable> tables) {
        Map<String, RelationName> captured = new LinkedHashMap<>();
        tables.forEach((topic, table) -> {
            if (table.phase() != SourceTable.Phase.STOPPED) {
                captured.put(topic, table.layout().name());
            }
        });
        return captured;
    }

    @Override
    public Map<String, String> settings() {
        return settings(captured.keySet());
    }

    @Override
    public Map<String, String> settings(Set<String> topics) {
        Map<String, RelationName> tables = new LinkedHashMap<>(captured);
        tables.keySet().retainAll(topics);
        Map<String, String> settings = new HashMap<>(server.selection(source.resource(), tables));
        settings.put(CaptureOwner.KEYLESS, String.join(",", keyless));
        return settings;
    }

    @Override
    public synchronized Set<String> snapshots() {
        return Set.copyOf(snapshots);
    }

    @Override
    public Map<String, Long> snapshotPositions() {
        return snapshotPositions;
    }

    @Override
    public synchronized Map<String, Long> endOffsets() {
        return Map.copyOf(floors);
    }

    @Override
    public long mark() {
        return server.mark();
    }

    @Override
    public void received(CaptureOwner.RelationMessage message) {
        follower.received(message);
    }

    @Override
    public synchronized boolean committed(Map<String, Set<List<String>>> fields, CaptureOwner.Boundary boundary) {
        Map<String, SourceTable> tables = closed.getCount() == 0 ? Map.of() : follower.observe(fields);
        if (tables.isEmpty()) {
            return false;
        }
        snapshots.removeIf(
                topic -> !tables.containsKey(topic) || tables.get(topic).phase() != SourceTable.Phase.SNAPSHOT);
        if (boundary != null) {
            endEpoch(tables, boundary);
        }
        Optional.ofNullable(work.poll()).ifPresent(Runnable::run);
        return !captured(tables).keySet().containsAll(captured.keySet())
                || tables.keySet().stream()
                        .anyMatch(topic ->
                                tables.get(topic).phase() == SourceTable.Phase.SNAPSHOT && !snapshots.contains(topic));
    }

    private void endEpoch(Map<String, SourceTable> tables, CaptureOwner.Boundary boundary) {
        Map<String, Long> ends = new TreeMap<>();
        // A dropped table stays in the record for as long as this run can write to its topic.
        captured.keySet().forEach(topic -> ends.put(source.topics().get(topic), EpochRecord.Commit.UNKNOWN));
        tables.replaceAll((topic, before) -> {
            long end = Math.max(
                    floors.getOrDefault(topic, EpochRecord.Commit.UNKNOWN),
                    boundary.ends().getOrDefault(topic, EpochRecord.Commit.UNKNOWN));
            SourceTable table = boundary.position() < before.status().position() ? before : advance(topic, before, end);
            ends.put(
                    resources.epochs().id(topic),
                    table.phase() == SourceTable.Phase.CURRENT
                                    && end >= table.offsets().validFrom()
                            ? end
                            : EpochRecord.Commit.UNKNOWN);
            return table;
        });
        resources.log.append(new EpochRecord.Commit(source.id(), boundary.position(), ends, compactionFailure));
        // The connector's next commit gathers all that arrives meanwhile.
        pause(Duration.ofNanos(lastEpochNanos + MIN_EPOCH_NANOS - System.nanoTime()));
        lastEpochNanos = System.nanoTime();
    }

    /** The connector has read past the table's last schema change. */
    private SourceTable advance(String topic, SourceTable table, long end) {
        SourceTable next = switch (table.phase()) {
            case CURRENT, STOPPED -> table;
            case ALTERED -> settle(topic, table, end);
            case STALE -> table.with(SourceTable.Phase.SNAPSHOT, 0);
            case SNAPSHOT ->
                snapshots.contains(topic)
                        ? settle(
                                topic,
                                table,
                                table.offsets().snapshot() == 0 || keyless.contains(topic) ? end : sweep(topic, table))
                        : table;
        };
        if (next.phase() != table.phase()) {
            resources.tables.store(topic, next);
            snapshots.remove(topic);
            if (next.phase() == SourceTable.Phase.CURRENT) {
                resources.rebuilds.runSoon();
            }
        }
        return next;
    }

    private SourceTable settle(String topic, SourceTable table, long validFrom) {
        SourceTable valid = table.with(
                new SourceTable.Offsets(table.offsets().start(), table.offsets().snapshot(), validFrom));
        // A query with the new columns must not get an earlier epoch.
        resources.tables.store(topic, valid);
        resources.tables.updateCatalog(source, topic, valid);
        return valid.with(
                SourceTable.Phase.CURRENT,
                table.phase() == SourceTable.Phase.SNAPSHOT ? table.status().position() : 0);
    }

    /** Deletes the rows that the snapshot did not have, and returns the offset after that. */
    private long sweep(String topic, SourceTable table) {
        try (TopicRewrite rewrite = new TopicRewrite(resources, topic, table, cancellation)) {
            while (rewrite.appendBatch(row -> row.original() < table.offsets().snapshot(), RowEvent::deleted)) {
                cancellation.check();
            }
            floors.put(topic, rewrite.catchUp());
        }
        LOG.info(
                "{} has a new snapshot of table {}",
                source.describe(),
                table.layout().name());
        hurry();
        return floors.get(topic);
    }

    /** Makes the connector commit at once. An idle one would take a second. */
    private void hurry() {
        try {
            server.mark();
        } catch (CaptureOwner.BusyException e) {
            LOG.debug("{} commits with its next heartbeat", source.describe(), e);
        }
    }

    /** Runs an action while the connector writes nothing. Returns empty instead if the table has changed. */
    <T> Optional<T> betweenCommits(String topic, SourceTable table, Supplier<T> action) {
        FutureTask<Optional<T>> task = new FutureTask<>(
                () -> resources.tables.find(topic).filter(table::equals).map(_ -> action.get()));
        work.add(task);
        hurry();
        while (!task.isDone()) {
            if (!pause(Duration.ofMillis(5))) {
                synchronized (this) {
                    task.cancel(false);
                }
            }
        }
        return Node.await(task);
    }

    /** Lets new readers start at the offset, once an epoch has the repeated rows. */
    void advanceStart(String topic, SourceTable table, long start) {
        betweenCommits(
                        topic,
                        table,
                        () -> floors.merge(topic, resources.epochs().ends(topic).getFirst(), Math::max))
                .ifPresent(validFrom -> {
                    Supplier<Boolean> attempt = () -> {
                        boolean covered = resources
                                .log
                                .timeline()
                                .newest(source.topics().get(topic))
                                .filter(newest -> newest.ends().getFirst() >= validFrom)
                                .isPresent();
                        if (covered) {
                            resources.tables.store(
                                    topic,
                                    table.with(new SourceTable.Offsets(
                                            start, table.offsets().snapshot(), validFrom)));
                        }
                        return covered;
                    };
                    while (!betweenCommits(topic, table, attempt).orElse(true)) {
                        pause(Duration.ofSeconds(1));
                    }
                });
    }

    /** @param failure null if there is none */
    void reportCompaction(String failure) {
        compactionFailure = failure;
    }

    /** Returns false if the session is closed. */
    boolean pause(Duration time) {
        try {
            return !closed.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            throw Node.interrupted(e);
        }
    }

    @Override
    public void close() {
        closed.countDown();
        cancellation.cancel("the connector has stopped");
        synchronized (this) {
            server.close();
        }
    }
}
