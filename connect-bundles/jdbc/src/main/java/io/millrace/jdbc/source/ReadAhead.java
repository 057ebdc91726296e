package io.millrace.jdbc.source;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Types;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prefetches pages of a large table over separate connections. With a single integer key it reads key ranges in
 * parallel; otherwise it reads one page ahead. Pages are returned in key order, so the last row's key is a valid
 * offset. Not thread-safe.
 */
final class ReadAhead implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ReadAhead.class);
    private static final Set<Integer> INTEGER_TYPES =
            Set.of(Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT);
    /** After this many full pages, many more are likely and extra connections pay off. */
    private static final int MIN_FULL_PAGES = 3;
    /** The number of digits that always fits in a {@code long}. */
    private static final int MAX_DIGITS = 18;

    private final SourceConfig config;
    private final Origin origin;
    private final ReadPlan plan;
    private final Connections connections;
    private final Semaphore permit;
    private final Deque<Range> pending = new ArrayDeque<>();
    /** Connections that are not in use. */
    private final ConcurrentLinkedQueue<Worker> idle = new ConcurrentLinkedQueue<>();

    private final ConcurrentLinkedQueue<Connection> open = new ConcurrentLinkedQueue<>();
    private ExecutorService threads;
    /** The number of consecutive full pages read. */
    private int fullPages;
    /** The estimated width of a key range that fills one page, based on recent pages. */
    private long width;

    /** @param to the last key; the page may end before it */
    private record Range(String to, Future<PageReader.Page> page) {}

    private record Worker(Connection connection, Dialect dialect, PageReader pages) {}

    /** @param permit shared by a task's tables, so that only one of them reads ahead at a time */
    ReadAhead(SourceConfig config, Origin origin, ReadPlan plan, Connections connections, Semaphore permit) {
        this.config = config;
        this.origin = origin;
        this.plan = plan;
        this.connections = connections;
        this.permit = permit;
    }

    /** Whether a prefetch is pending for {@link #next}. */
    boolean isActive() {
        return !pending.isEmpty();
    }

    /**
     * Starts prefetching the rows after a page.
     *
     * @param bound the last key that may be read
     */
    void startAfter(PageReader.Page page, List<String> bound) {
        int parallelism = config.getInt(SourceConfig.RANGES);
        if (++fullPages < MIN_FULL_PAGES
                || page.rows().isEmpty()
                || parallelism == 0
                || threads == null && !permit.tryAcquire()) {
            return;
        }
        if (threads == null) {
            threads = Executors.newFixedThreadPool(
                    parallelism,
                    Thread.ofPlatform()
                            .daemon()
                            .name("jdbc-ranges-" + origin, 0)
                            .factory());
        }
        List<String> last = page.rows().getLast().position();
        if (!canSplit(last.getFirst(), bound.getFirst())) {
            submit(last, bound.getFirst());
            return;
        }
        width = Math.max(
                page.rows().size(), number(last) - number(page.rows().getFirst().position()) + 1);
        fill(number(last), bound);
    }

    private boolean canSplit(String from, String to) {
        return plan.keys().size() == 1
                && plan.unique()
                && INTEGER_TYPES.contains(plan.keys().getFirst().jdbcType())
                && from.length() <= MAX_DIGITS
                && to.length() <= MAX_DIGITS;
    }

    private static long number(List<String> position) {
        return Long.parseLong(position.getFirst());
    }

    private void fill(long after, List<String> bound) {
        long from = after;
        long end = number(bound);
        while (pending.size() < config.getInt(SourceConfig.RANGES) && from < end) {
            long to = end - from > width ? from + width : end;
            submit(List.of(Long.toString(from)), Long.toString(to));
            from = to;
        }
    }

    private void submit(List<String> after, String to) {
        pending.addLast(new Range(to, read(after, to)));
    }

    private Future<PageReader.Page> read(List<String> after, String to) {
        ExecutorService executor = threads;
        return executor.submit(() -> {
            Worker worker = idle.poll();
            if (worker == null) {
                worker = openWorker(executor);
            }
            SortKey first = plan.keys().getFirst();
            Condition upTo = new Condition(
                    first.expression() + " <= " + worker.dialect().parameter(first),
                    List.of(new Condition.Parameter(first, to)));
            PageReader.Page page = worker.pages().next(worker.connection(), worker.dialect(), after, upTo);
            worker.connection().commit();
            idle.add(worker);
            return page;
        });
    }

    private Worker openWorker(ExecutorService executor) throws SQLException {
        Connection connection = connections.open();
        open.add(connection);
        if (executor.isShutdown()) {
            abort();
        }
        Dialect dialect = Dialect.of(connection, config);
        return new Worker(connection, dialect, new PageReader(config, origin, plan, dialect, connections));
    }

    /** Waits for the next non-empty page, if there is one, and starts further prefetches. */
    PageReader.Page next(List<String> bound) throws SQLException {
        PageReader.Page page = take(bound);
        while (page.rows().isEmpty() && page.more()) {
            page = take(bound);
        }
        return page;
    }

    private PageReader.Page take(List<String> bound) throws SQLException {
        Range range = pending.removeFirst();
        PageReader.Page page = await(range.page());
        int rows = page.rows().size();
        boolean ranges = canSplit(range.to(), bound.getFirst());
        // Gapless keys fill a page exactly: the range is exhausted and its width is right.
        if (page.more() && !(ranges && number(page.rows().getLast().position()) == Long.parseLong(range.to()))) {
            List<String> last = page.rows().getLast().position();
            pending.addFirst(new Range(range.to(), read(last, range.to())));
            width = Math.max(1, width / 2);
        } else if (ranges && rows < config.getInt("batch.max.rows") / 2) {
            width = Math.min(width * 2, Long.MAX_VALUE / 4);
        }
        if (ranges) {
            fill(
                    Long.parseLong(
                            pending.isEmpty() ? range.to() : pending.getLast().to()),
                    bound);
        }
        return new PageReader.Page(page.rows(), !pending.isEmpty());
    }

    private static PageReader.Page await(Future<PageReader.Page> page) throws SQLException {
        try {
            return page.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while reading rows", e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case SQLException sqlError -> throw sqlError;
                case RuntimeException runtimeError -> throw runtimeError;
                case Error error -> throw error;
                default -> throw new SQLException(e.getCause());
            }
        }
    }

    /** Cancels pending prefetches. Reading can resume after the last page returned. */
    @Override
    public void close() {
        fullPages = 0;
        if (threads != null) {
            threads.shutdownNow();
            pending.clear();
            idle.clear();
            abort();
            threads = null;
            permit.release();
        }
    }

    /** Aborts running queries. May be called from any thread. */
    void abort() {
        for (Connection connection = open.poll(); connection != null; connection = open.poll()) {
            abort(connection);
        }
    }

    /** Closes in the background: closing waits for a running statement, and not every driver can abort one. */
    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot abort the statement", e);
        }
        Thread.startVirtualThread(() -> TablePoller.closeQuietly(connection));
    }
}
