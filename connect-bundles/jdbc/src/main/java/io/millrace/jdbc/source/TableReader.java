package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowForm;
import io.millrace.jdbc.source.SourceConfig.Mode;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import org.apache.kafka.connect.source.SourceRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads one table or query incrementally, at most one page per call. Not thread-safe. */
final class TableReader {

    private static final Logger LOG = LoggerFactory.getLogger(TableReader.class);
    private static final long WRITERS_MS = 50;
    private static final long LONG_WAIT_MS = 30_000;

    private final SourceConfig config;
    private final Origin origin;
    private final Connections connections;
    private final Semaphore turn;
    /** The last position read on a previous connection, as an offset; null if there is none. */
    private Map<String, ?> offset;
    /** Null until connected. Rebuilt after a reconnect, because the table may have changed. */
    private Plan plan;
    private Pages pages;
    /** Written by the polling thread; other threads use it to abort. */
    private volatile Ahead ahead;
    private Progress<List<String>> progress;
    private long pauseMs;
    private long waitedMs;

    /**
     * @param offset the last committed offset; null if there is none
     * @param readAheadPermit required to read ahead
     */
    TableReader(SourceConfig config, Origin origin, Map<String, Object> offset, Connections connections, Semaphore turn) {
        this.config = config;
        this.origin = origin;
        this.offset = offset;
        this.connections = connections;
        this.turn = turn;
    }

    Origin origin() {
        return origin;
    }

    /** Returns how long to wait before the next step. */
    long pauseMs() {
        return pauseMs;
    }

    /** Aborts running prefetches; called from another thread. */
    void abort() {
        Ahead reading = ahead;
        if (reading != null) {
            reading.abort();
        }
    }

    /** Discards the state of the lost connection but keeps the position. */
    void disconnected() {
        if (plan != null) {
            pages.close();
            ahead.close();
            offset = offset(progress.after());
            plan = null;
        }
    }

    /** @return new rows; empty if there are none, or not yet */
    List<SourceRecord> step(Connection connection, Dialect dialect) throws SQLException {
        pauseMs = config.getLong("poll.interval.ms");
        if (plan == null) {
            begin(connection, dialect);
        }
        if (config.mode() == Mode.BULK) {
            return page(connection, dialect, Condition.NONE);
        }
        if (progress.step() == Progress.Step.FIND_BOUND && !progress.bound(highest(connection, dialect))) {
            return List.of();
        }
        if (progress.step() == Progress.Step.FIND_WRITERS) {
            Map<String, String> writers = progress.awaited().isEmpty() ? dialect.writers(connection) : dialect.running(connection);
            if (!progress.writers(writers.keySet())) {
                await(writers);
                return List.of();
            }
            waitedMs = 0;
        }
        Key first = plan.keys().getFirst();
        return page(connection, dialect, new Condition(first.expression() + " <= " + dialect.parameter(first),
                List.of(new Condition.Parameter(first, progress.bound().getFirst()))));
    }

    private void begin(Connection connection, Dialect dialect) throws SQLException {
        Plan made = Plan.of(connection, dialect, config, origin);
        List<String> after = stored(made);
        if (after == null) {
            after = initial(made, dialect);
        }
        LOG.info("reading {} {}", origin, after == null ? "from the first row" : "after position " + String.join(", ", after));
        plan = made;
        pages = new Pages(config, origin, made, dialect, connections);
        ahead = new Ahead(config, origin, made, connections, turn);
        progress = new Progress<>(after);
    }

    /** @return null if there is no offset or it has other sort keys, in which case unread rows could be anywhere */
    private List<String> stored(Plan made) {
        List<String> names = made.keys().stream().map(Key::name).toList();
        if (offset == null || offset.isEmpty()) {
            return null;
        }
        if (offset.size() > names.size() || !offset.keySet().equals(Set.copyOf(names.subList(0, offset.size()))) || offset.containsValue(null)) {
            LOG.warn("ignoring the stored offset {} of {}, because its rows are now ordered by {}", offset, origin, names);
            return null;
        }
        return names.subList(0, offset.size()).stream().map(name -> String.valueOf(offset.get(name))).toList();
    }

    /** Returns the configured start position. It has only the first sort key; the others merely break ties. */
    private List<String> initial(Plan made, Dialect dialect) {
        Long time = config.getLong("timestamp.initial") != null ? config.getLong("timestamp.initial") : config.getLong("timestamp.initial.ms");
        if (config.mode().hasTime()) {
            return time == null ? null : List.of(dialect.text(time == -1 ? Instant.now() : Instant.ofEpochMilli(time), made.keys().getFirst()));
        }
        Long number = config.getLong("incrementing.initial");
        return number == null || !config.mode().hasNumber() ? null : List.of(number.toString());
    }

    private List<String> highest(Connection connection, Dialect dialect) throws SQLException {
        Key key = plan.keys().getFirst();
        Condition condition = Condition.of(key.expression() + " IS NOT NULL").and(config.mode().hasTime() ? dialect.past(key) : Condition.NONE);
        if (progress.after() != null) {
            condition = condition.and(new Condition(key.expression() + " >= " + dialect.parameter(key),
                    List.of(new Condition.Parameter(key, progress.after().getFirst()))));
        }
        try (PreparedStatement query = connection.prepareStatement("SELECT " + dialect.selected(key) + plan.from() + condition.where() + " ORDER BY "
                + key.expression() + " DESC" + dialect.limit(1))) {
            for (int i = 0; i < condition.parameters().size(); i++) {
                dialect.bind(query, i + 1, condition.parameters().get(i));
            }
            query.setMaxRows(1);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? List.of(dialect.read(row, 1, key)) : null;
            }
        }
    }

    private void await(Map<String, String> writers) {
        pauseMs = Math.min(pauseMs, WRITERS_MS);
        long before = waitedMs;
        waitedMs += pauseMs;
        if (before < LONG_WAIT_MS && waitedMs >= LONG_WAIT_MS) {
            LOG.warn("new rows of {} are waiting for {}, which may still commit earlier rows", origin,
                    progress.awaited().stream().map(writers::get).distinct().collect(Collectors.joining(", ")));
        }
    }

    private List<SourceRecord> page(Connection connection, Dialect dialect, Condition bound) throws SQLException {
        List<String> before = progress.after();
        Pages.Page page = ahead.isBegun() ? ahead.next(progress.bound()) : pages.next(connection, dialect, before, bound);
        if (!page.more()) {
            ahead.close();
        } else if (config.mode() != Mode.BULK && !ahead.isBegun()) {
            ahead.follow(page, progress.bound());
        }
        List<String> last = page.rows().isEmpty() ? null : page.rows().getLast().position();
        progress.read(last, page.more());
        if (page.more()) {
            pauseMs = 0;
        } else if (config.mode() == Mode.BULK) {
            progress = new Progress<>(null);
        }
        return records(page.rows(), before);
    }

    /** Among rows with equal keys, only the last advances the offset. The others carry the previous position. */
    private List<SourceRecord> records(List<Row> rows, List<String> before) {
        Map<String, String> partition = origin.partition();
        List<SourceRecord> records = new ArrayList<>(rows.size());
        List<String> reached = before;
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            if (plan.unique() || i == rows.size() - 1 || !row.position().equals(rows.get(i + 1).position())) {
                reached = row.position();
            }
            RowForm.Converted converted = row.converted();
            records.add(new SourceRecord(partition, offset(reached), origin.topic(), null, converted.key() == null ? null : converted.key().schema(), converted.key(),
                    converted.value().schema(), converted.value(), null, converted.headers()));
        }
        return records;
    }

    private Map<String, String> offset(List<String> position) {
        if (position == null || position.isEmpty()) {
            return null;
        }
        if (position.size() == 1) {
            return Collections.singletonMap(plan.keys().getFirst().name(), position.getFirst());
        }
        Map<String, String> reached = new LinkedHashMap<>();
        for (int i = 0; i < position.size(); i++) {
            reached.put(plan.keys().get(i).name(), position.get(i));
        }
        return reached;
    }
}
