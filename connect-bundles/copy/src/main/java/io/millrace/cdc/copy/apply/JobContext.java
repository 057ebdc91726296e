package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.RowSink;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.RowMapper;
import io.millrace.cdc.copy.plan.TargetTable;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the jobs of one applier share.
 *
 * @param committed the applier's place in the topic
 * @param topics    opens another reader of the topic
 * @param readers   limits the scans that run at once
 * @param helpers   limits the additional connections for ranges
 */
record JobContext(
        CopySettings settings,
        String owner,
        Connections connections,
        Supplier<Cursor> committed,
        Supplier<FrameSource> topics,
        Semaphore readers,
        Semaphore helpers) {

    private static final Logger LOG = LoggerFactory.getLogger(JobContext.class);
    private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(60);
    private static final int MAX_CHUNK_BYTES = 2 << 20;

    interface Scan {
        void into(RowSink rows) throws SQLException;
    }

    JobContext(
            CopySettings settings,
            String owner,
            Connections connections,
            Supplier<Cursor> committed,
            Supplier<FrameSource> topics) {
        this(
                settings,
                owner,
                connections,
                committed,
                topics,
                new Semaphore(settings.snapshotThreads(), true),
                new Semaphore(settings.snapshotThreads() - 1));
    }

    Source openSource() throws SQLException {
        return settings.source().openSource(settings.id(), connections);
    }

    Target openTarget() throws SQLException {
        Target target = settings.openTarget(connections);
        target.limitLockWaits(LOCK_TIMEOUT);
        return target;
    }

    StateStore store(Target target) {
        return new StateStore(target, settings.id());
    }

    /** Commits unless another node has taken over. */
    void commit(Target target) throws SQLException {
        store(target).requireOwner(owner);
        target.commit();
    }

    /** Commits together with the tables' state. */
    void commit(Target target, Collection<StateStore.StoredTable> tables) throws SQLException {
        StateStore store = store(target);
        store.requireOwner(owner);
        for (StateStore.StoredTable table : tables) {
            store.save(table.plan(), table.progress());
        }
        target.commit();
    }

    /** Fences the job before its first DDL statement, which commits implicitly on MariaDB and MySQL. */
    void reserve(Target target, TableName table) throws SQLException {
        target.reserve(table);
        commit(target);
    }

    /** Call before the transaction in which {@link #archive} runs. */
    void prepareArchive(Target target) throws SQLException {
        if (settings.keepDropped()) {
            target.prepareArchive();
            target.commit();
        }
    }

    void archive(Target target, TableName table, List<String> columns, boolean loaded) throws SQLException {
        if (settings.keepDropped() && !loaded) {
            LOG.warn(
                    "copy {}: dropped data of {} cannot be kept, because the table's last snapshot did not finish",
                    settings.id(),
                    table);
        } else if (settings.keepDropped()) {
            LOG.info("copy {}: dropped data of {} is kept in {}", settings.id(), table, target.archive(table, columns));
        }
    }

    /** Inserts the scan's rows, and returns their number. */
    long copy(
            TableCopy table, Scan scan, RowMapper mapper, Target target, TargetTable destination, Rejections rejections)
            throws SQLException {
        RowInserter inserter = new RowInserter(target, destination, mapper, rejections);
        AtomicLong rows = new AtomicLong();
        readers.acquireUninterruptibly();
        try (ChunkPipe pipe = new ChunkPipe(
                (int) Math.min(MAX_CHUNK_BYTES, Runtime.getRuntime().maxMemory() / 32 / settings.snapshotThreads()),
                chunk -> {
                    long inserted = chunk.size() - (long) inserter.insert(chunk);
                    rows.addAndGet(inserted);
                    table.copiedRows.addAndGet(inserted);
                    table.progressed(System.nanoTime());
                })) {
            scan.into(new MappedRows(mapper, rejections, pipe::add));
            pipe.finish();
            return rows.get();
        } finally {
            readers.release();
        }
    }
}
