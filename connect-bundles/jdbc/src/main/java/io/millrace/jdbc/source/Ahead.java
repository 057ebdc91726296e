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
 * Reads pages of a large table before anybody asks for them, over connections of its own: by ranges of the key, side by side, if that is one whole number, else one page
 * ahead. They are handed out in the order of the keys, so that the last row's key tells how far the table was read. For one thread.
 */
final class Ahead implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Ahead.class);
    private static final Set<Integer> WHOLE_NUMBERS = Set.of(Types.TINYINT, Types.SMALLINT, Types.INTEGER, Types.BIGINT);
    /** After so many full pages there may be many more, and other connections pay. */
    private static final int WORTH_WHILE = 3;
    /** As many as a {@code long} surely has. */
    private static final int MOST_DIGITS = 18;

    private final SourceConfig config;
    private final Origin origin;
    private final Plan plan;
    private final Connections connections;
    private final Semaphore turn;
    private final Deque<Part> parts = new ArrayDeque<>();
    /** Connections that nobody reads over now. */
    private final ConcurrentLinkedQueue<Helper> idle = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Connection> open = new ConcurrentLinkedQueue<>();
    private ExecutorService threads;
    /** Full ones that were read one after the other. */
    private int pages;
    /** How many numbers have as many rows as a page, by the last ones. */
    private long width;

    /** @param to the last key; the page may end before it */
    private record Part(String to, Future<Pages.Page> page) {}

    private record Helper(Connection connection, Dialect dialect, Pages pages) {}

    /** @param turn of those tables that are read over one connection one at a time is read ahead */
    Ahead(SourceConfig config, Origin origin, Plan plan, Connections connections, Semaphore turn) {
        this.config = config;
        this.origin = origin;
        this.plan = plan;
        this.connections = connections;
        this.turn = turn;
    }

    /** Whether a page is being read that {@link #next} gives. */
    boolean isBegun() {
        return !parts.isEmpty();
    }

    /**
     * Begins to read what comes behind a page.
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

    /** Waits for the next page that has rows, if there is one, and begins to read others. */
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
        // Keys without gaps fill a page exactly: nothing is left of such a range, and its width is right.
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
            throw new SQLException("interrupted while rows are read", e);
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case SQLException refused -> throw refused;
                case RuntimeException failed -> throw failed;
                case Error error -> throw error;
                default -> throw new SQLException(e.getCause());
            }
        }
    }

    /** Gives up what was begun; it can be gone on from the last page that was handed out. */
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

    /** Ends what is being read. Any thread may do so. */
    void abort() {
        for (Connection connection = open.poll(); connection != null; connection = open.poll()) {
            abort(connection);
        }
    }

    /** Closing waits for a statement that runs, and not every driver can end one. */
    private static void abort(Connection connection) {
        try {
            connection.abort(Runnable::run);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("ending a statement", e);
        }
        Thread.startVirtualThread(() -> Reading.closeQuietly(connection));
    }
}
