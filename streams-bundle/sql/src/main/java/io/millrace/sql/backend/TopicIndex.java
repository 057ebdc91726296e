package io.millrace.sql.backend;

import io.millrace.api.log.LogReader;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.format.RecordDecoder;
import io.millrace.sql.format.RegistryJson;
import io.millrace.sql.format.SchemaGuard;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.index.IndexLayout;
import io.millrace.sql.index.VersionedRows;
import io.millrace.sql.operator.Context;
import io.millrace.sql.operator.SourceOperator;
import io.millrace.sql.platform.Locks;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.state.State;
import io.millrace.sql.state.StateSpace;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.record.internal.Record;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One index on this node: a sorted copy of a relation that follows its topic, and can be read at recent offsets. Thread-safe. */
final class TopicIndex {

    private static final Logger LOG = LoggerFactory.getLogger(TopicIndex.class);

    /** Readers get the lock after this many records. */
    private static final int STEP_RECORDS = 500;

    /** A statement may begin to read this long after its snapshot was the latest. */
    private static final long HISTORY_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** After a longer pause, compaction may have removed tombstones that the index has not read. */
    private static final long MAX_PAUSE_NANOS = TimeUnit.DAYS.toNanos(1);

    private static final long RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

    /**
     * All that the contents depend on.
     *
     * @param guard null unless the relation is a database's table
     */
    record Definition(
            RelationName relation,
            String topicId,
            int partitions,
            TopicFormat format,
            List<Column> columns,
            List<String> primaryKey,
            SchemaGuard guard,
            Index index) {}

    private static final class Part {
        PartitionReader reader;
        SourceOperator source;
        long logStart;
        /** The next offset to apply. */
        long position;
        /** The least end at which a new reader may read; -1 until the first load has a target. */
        long oldest = -1;
        /** The changes from here on are kept. */
        long keptFrom;
        /** The position when history was last cut. */
        long mark;
        /** Where the next cut ends. */
        long expired;
    }

    final Definition definition;
    final IndexLayout layout;

    /** Guards the parts and the rows. */
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock(true);

    private final List<Part> parts = new ArrayList<>();
    private final Context context;
    private final VersionedRows rows;
    /** The ends of each open reader. One is added only with the read lock. */
    private final List<List<Long>> readers = Collections.synchronizedList(new ArrayList<>());

    private long markedAt = System.nanoTime();

    private volatile boolean retired;
    private volatile long advancedAt = markedAt;
    private volatile long usedAt = markedAt;
    private volatile boolean loaded;
    private volatile boolean hasBadRows;
    private volatile boolean failed;

    /** @param start where readers of a database's table begin */
    TopicIndex(Definition definition, Topics topics, StateSpace space, long start) {
        this.definition = definition;
        this.layout = IndexLayout.of(definition.index, definition.columns, definition.primaryKey);
        this.context = new Context(new State(space, null));
        this.rows = new VersionedRows(context.state(), layout);
        for (int number = 0; number < definition.partitions; number++) {
            parts.add(part(number, topics.reader(definition.format.topic(), number), start));
        }
    }

    private Part part(int number, LogReader log, long start) {
        Part part = new Part();
        part.logStart = log.startOffset();
        part.position = definition.guard == null ? part.logStart : start;
        part.reader = new PartitionReader(log, part.position).withoutGaps();
        // All users share the index, so it reads no schema of the registry with the rights of one.
        RecordDecoder decoder =
                new RecordDecoder(definition.format, definition.columns, number, RegistryJson.none(), definition.guard);
        part.source = new SourceOperator(number, decoder, definition.format.isAppendOnly(), context, (row, weight) -> {
            if (part.position < part.keptFrom) {
                rows.load(row, weight);
            } else {
                rows.change(row, weight, number, part.position);
            }
        });
        return part;
    }

    boolean isLoaded() {
        return loaded;
    }

    long idleNanos() {
        return System.nanoTime() - usedAt;
    }

    /** Returns why it serves no reads. */
    Optional<String> problem() {
        return Optional.ofNullable(
                failed
                        ? "it cannot be built; the node's log has the reason"
                        : hasBadRows ? "some rows cannot be read" : null);
    }

    /** Returns false if it must be built again. */
    boolean isCurrent() {
        return !retired
                && System.nanoTime() - advancedAt <= (failed ? RETRY_NANOS : MAX_PAUSE_NANOS)
                && !(definition.format.isAppendOnly() && hasDeletedRows());
    }

    /** Whether retention or a client has deleted records whose rows it has. A source repeats the rows that it keeps. */
    boolean hasDeletedRows() {
        return definition.guard == null
                && parts.stream().anyMatch(part -> part.reader.log().startOffset() != part.logStart);
    }

    /** Applies some records, and returns whether nothing is left to do before the ends. */
    boolean step(List<Long> ends, Cancellation cancellation) {
        Locks.acquire(lock.writeLock(), cancellation, 0);
        try {
            return apply(ends, cancellation);
        } finally {
            lock.writeLock().unlock();
        }
    }

    private boolean apply(List<Long> ends, Cancellation cancellation) {
        if (failed || retired) {
            return true;
        }
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).oldest < 0) {
                parts.get(i).oldest = ends.get(i);
                parts.get(i).keptFrom = ends.get(i);
            }
        }
        advancedAt = System.nanoTime();
        int left = STEP_RECORDS;
        for (int i = 0; i < parts.size(); i++) {
            for (Part part = parts.get(i); part.position < ends.get(i) && !failed; left--) {
                if (left == 0) {
                    return false;
                }
                applyNext(part, ends.get(i), cancellation);
            }
        }
        loaded = true;
        return true;
    }

    private void applyNext(Part part, long end, Cancellation cancellation) {
        Record record;
        try {
            record = part.reader.next(end, cancellation);
        } catch (SqlException e) {
            if (e.state() != SqlState.SERIALIZATION_FAILURE && e.state() != SqlState.IO_ERROR) {
                throw e;
            }
            fail(e);
            return;
        }
        if (record == null) {
            part.position = end;
            return;
        }
        part.position = record.offset();
        boolean applied = false;
        try {
            part.source.read(record);
            applied = true;
        } catch (RuntimeException e) {
            fail(e);
        } finally {
            failed |= !applied;
        }
        part.position++;
        // Whether a bad row matters depends on the columns that a query reads, which only a scan can tell.
        part.oldest = hasBadRows ? Math.max(part.oldest, part.position) : part.oldest;
        hasBadRows = context.problems().badRows() > 0;
    }

    private void fail(RuntimeException cause) {
        failed = true;
        LOG.warn("cannot maintain index {} of {}: {}", definition.index.name(), definition.relation, cause.toString());
    }

    /** Returns whether the rows at the ends can be read. If so, they can be until {@link #release}. */
    boolean acquire(List<Long> ends, Cancellation cancellation) {
        usedAt = System.nanoTime();
        while (true) {
            Locks.acquire(lock.readLock(), cancellation, 0);
            try {
                boolean reached = loaded;
                boolean readable = !retired && problem().isEmpty();
                for (int i = 0; i < parts.size(); i++) {
                    reached &= parts.get(i).position >= ends.get(i);
                    readable &= parts.get(i).oldest <= ends.get(i);
                }
                if (reached || failed || retired) {
                    return readable && readers.add(ends);
                }
            } finally {
                lock.readLock().unlock();
            }
            step(ends, cancellation);
            cancellation.check();
        }
    }

    VersionedRows.Page read(IndexLayout.Span span, List<Long> ends, int limit, Cancellation cancellation) {
        Locks.acquire(lock.readLock(), cancellation, 0);
        try {
            if (failed) {
                throw SqlState.SERIALIZATION_FAILURE.error(
                        "index " + definition.index.name() + " has failed during the statement; run it again");
            }
            boolean isAhead = false;
            for (int i = 0; i < parts.size(); i++) {
                isAhead |= parts.get(i).position > ends.get(i);
            }
            return rows.read(span, isAhead ? ends : null, limit);
        } finally {
            lock.readLock().unlock();
        }
    }

    void release(List<Long> ends) {
        readers.remove(ends);
        if (retired) {
            retire();
        }
    }

    /** Frees the index once its readers have finished. */
    void retire() {
        locked(() -> retired = true);
    }

    /** Forgets some changes that no reader can need, and returns whether none is left. */
    boolean forgetHistory() {
        return locked(() -> {
            boolean due = System.nanoTime() - markedAt > HISTORY_NANOS;
            markedAt = due ? System.nanoTime() : markedAt;
            boolean done = true;
            for (int i = 0; i < parts.size() && !retired && loaded; i++) {
                Part part = parts.get(i);
                if (due) {
                    part.expired = part.mark;
                    part.mark = part.position;
                    part.oldest = Math.max(part.oldest, part.expired);
                }
                long end = part.expired;
                for (List<Long> reader : List.copyOf(readers)) {
                    end = Math.min(end, reader.get(i));
                }
                if (part.keptFrom < end) {
                    part.keptFrom = rows.forget(i, part.keptFrom, end, STEP_RECORDS);
                    done &= part.keptFrom == end;
                }
                part.reader.release();
            }
            return done;
        });
    }

    private boolean locked(BooleanSupplier action) {
        lock.writeLock().lock();
        try {
            boolean result = action.getAsBoolean();
            if (retired && readers.isEmpty()) {
                context.state().close();
            }
            return result;
        } finally {
            lock.writeLock().unlock();
        }
    }
}
