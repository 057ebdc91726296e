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
final class Ahead implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Ahead.class);
    private static final Set<Integer> WHOLE_NUMBERS = Set.of(Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT);
    /** After this many full pages, many more are likely and extra connections pay off. */
    private static final int WORTH_WHILE = 3;
    /** The number of digits that always fits in a {@code long}. */
    private static final int MOST_DIGITS = 18;

    private final SourceConfig config;
    private final Origin origin;
    private final Plan plan;
    private final Connections connections;
    private final Semaphore turn;
    private final Deque<Part> parts = new ArrayDeque<>();
    /** Connections that are not in use. */
    private final ConcurrentLinkedQueue<Helper> idle = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Connection> open = new ConcurrentLinkedQueue<>();
    private ExecutorService threads;
    /** The number of consecutive full pages read. */
    private int pages;
    /** The estimated width of a key range that fills one page, based on recent pages. */
    private long width;

    /** @param to the last key; the page may end before it */
    private record Part(String to, Future<Pages.Page> page) {}

    private record Helper(Connection connection, Dialect dialect, Pages pages) {}

    /** @param permit shared by a task's tables, so that only one of them reads ahead at a time */
    Ahead(SourceConfig config, Origin origin, Plan plan, Connections connections, Semaphore turn) {
        this.config = config;
        this.origin = origin;
        this.plan = plan;
        this.connections = connections;
        this.turn = turn;
    }

    /** Whether a prefetch is pending for {@link #next}. */
    boolean isBegun() {
        return !parts.isEmpty();
    }

    /**
     * Starts prefetching the rows after a page.
     *
     * @param bound the last key that may be read
     */
    void follow(Pages.Page page, List<String> bound) {
        int most = config.getInt(SourceConfig.RANGES);
        if (++pages < WORTH_WHILE || page.rows().isEmpty() || most == 0 || threads == null && !turn.tryAcquire()) {
            return;
        }
        if (threads == null) {
            threads = Executors.newFixedThreadPool(most, Thread.ofPlatform().daemon().name("jdbc-ranges-" + origin, 0).factory());
        }
        List<String> last = page.rows().getLast().position();
        if (!inRanges(last.getFirst(), bound.getFirst())) {
            begin(last, bound.getFirst());
            return;
        }
        width = Math.max(page.rows().size(), number(last) - number(page.rows().getFirst().position()) + 1);
        fill(number(last), bound);
    }

    private boolean inRanges(String from, String to) {
        return plan.keys().size() == 1 && plan.unique() && WHOLE_NUMBERS.contains(plan.keys().getFirst().jdbcType()) && from.length() <= MOST_DIGITS && to.length() <= MOST_DIGITS;
    }

    private static long number(List<String> position) {
        return Long.parseLong(position.getFirst());
    }

    private void fill(long after, List<String> bound) {
        long from = after;
        long end = number(bound);
        while (parts.size() < config.getInt(SourceConfig.RANGES) && from < end) {
            long to = end - from > width ? from + width : end;
            begin(List.of(Long.toString(from)), Long.toString(to));
            from = to;
        }
    }

    private void begin(List<String> after, String to) {
        parts.addLast(new Part(to, read(after, to)));
    }

    private Future<Pages.Page> read(List<String> after, String to) {
        ExecutorService own = threads;
        return own.submit(() -> {
            Helper helper = idle.poll();
            if (helper == null) {
                helper = help(own);
            }
            Key first = plan.keys().getFirst();
            Condition upTo = new Condition(first.expression() + " <= " + helper.dialect().parameter(first), List.of(new Condition.Parameter(first, to)));
            Pages.Page page = helper.pages().next(helper.connection(), helper.dialect(), after, upTo);
            helper.connection().commit();
            idle.add(helper);
            return page;
        });
    }

    private Helper help(ExecutorService own) throws SQLException {
        Connection connection = connections.open();
        open.add(connection);
        if (own.isShutdown()) {
            abort();
        }
        Dialect dialect = Dialect.of(connection, config);
        return new Helper(connection, dialect, new Pages(config, origin, plan, dialect, connections));
    }

    /** Waits for the next non-empty page, if there is one, and starts further prefetches. */
    Pages.Page next(List<String> bound) throws SQLException {
        Pages.Page page = take(bound);
        while (page.rows().isEmpty() && page.more()) {
            page = take(bound);
        }
        return page;
    }

    private Pages.Page take(List<String> bound) throws SQLException {
        Part part = parts.removeFirst();
        Pages.Page page = await(part.page());
        int rows = page.rows().size();
        boolean ranges = inRanges(part.to(), bound.getFirst());
        // Gapless keys fill a page exactly: the range is exhausted and its width is right.
        if (page.more() && !(ranges && number(page.rows().getLast().position()) == Long.parseLong(part.to()))) {
            List<String> last = page.rows().getLast().position();
            parts.addFirst(new Part(part.to(), read(last, part.to())));
            width = Math.max(1, width / 2);
        } else if (ranges && rows < config.getInt("batch.max.rows") / 2) {
            width = Math.min(width * 2, Long.MAX_VALUE / 4);
        }
        if (ranges) {
            fill(Long.parseLong(parts.isEmpty() ? part.to() : parts.getLast().to()), bound);
        }
        return new Pages.Page(page.rows(), !parts.isEmpty());
    }

    private static Pages.Page await(Future<Pages.Page> page) throws SQLException {
        try {
            return page.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("interrupted while reading rows", e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case SQLException refused -> throw refused;
                case RuntimeException failed -> throw failed;
                case Error error -> throw error;
                default -> throw new SQLException(e.getCause());
            }
        }
    }

    /** Cancels pending prefetches. Reading can resume after the last page returned. */
    @Override
    public void close() {
        pages = 0;
        if (threads != null) {
            threads.shutdownNow();
            parts.clear();
            idle.clear();
            abort();
            threads = null;
            turn.release();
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
        Thread.startVirtualThread(() -> Reading.closeQuietly(connection));
    }
}
