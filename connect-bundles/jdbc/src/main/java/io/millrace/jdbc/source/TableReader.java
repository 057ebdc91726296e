package io.millrace.jdbc.source;

import io.millrace.jdbc.form.RowConverter;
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
    private static final long WRITER_POLL_INTERVAL_MS = 50;
    private static final long WAIT_WARNING_MS = 30_000;

    private final SourceConfig config;
    private final Origin origin;
    private final Connections connections;
    private final Semaphore readAheadPermit;
    /** The last position read on a previous connection, as an offset; null if there is none. */
    private Map<String, ?> offset;
    /** Null until connected. Rebuilt after a reconnect, because the table may have changed. */
    private ReadPlan plan;

    private PageReader pages;
    /** Written by the polling thread; other threads use it to abort. */
    private volatile ReadAhead readAhead;

    private Progress<List<String>> progress;
    private long pauseMs;
    private long waitedMs;

    /**
     * @param offset the last committed offset; null if there is none
     * @param readAheadPermit required to read ahead
     */
    TableReader(
            SourceConfig config,
            Origin origin,
            Map<String, Object> offset,
            Connections connections,
            Semaphore readAheadPermit) {
        this.config = config;
        this.origin = origin;
        this.offset = offset;
        this.connections = connections;
        this.readAheadPermit = readAheadPermit;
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
        ReadAhead current = readAhead;
        if (current != null) {
            current.abort();
        }
    }

    /** Discards the state of the lost connection but keeps the position. */
    void disconnected() {
        if (plan != null) {
            pages.close();
            readAhead.close();
            offset = offset(progress.after());
            plan = null;
        }
    }

    /** @return new rows; empty if there are none, or not yet */
    List<SourceRecord> step(Connection connection, Dialect dialect) throws SQLException {
        pauseMs = config.getLong("poll.interval.ms");
        if (plan == null) {
            initialize(connection, dialect);
        }
        if (config.mode() == Mode.BULK) {
            return readPage(connection, dialect, Condition.NONE);
        }
        if (progress.step() == Progress.Step.FIND_BOUND && !progress.bound(highestKey(connection, dialect))) {
            return List.of();
        }
        if (progress.step() == Progress.Step.FIND_WRITERS) {
            Map<String, String> writers =
                    progress.awaited().isEmpty() ? dialect.writers(connection) : dialect.running(connection);
            if (!progress.writers(writers.keySet())) {
                waitForWriters(writers);
                return List.of();
            }
            waitedMs = 0;
        }
        SortKey first = plan.keys().getFirst();
        return readPage(
                connection,
                dialect,
                new Condition(
                        first.expression() + " <= " + dialect.parameter(first),
                        List.of(new Condition.Parameter(first, progress.bound().getFirst()))));
    }

    private void initialize(Connection connection, Dialect dialect) throws SQLException {
        ReadPlan newPlan = ReadPlan.of(connection, dialect, config, origin);
        List<String> after = storedPosition(newPlan);
        if (after == null) {
            after = initialPosition(newPlan, dialect);
        }
        LOG.info(
                "reading {} {}",
                origin,
                after == null ? "from the first row" : "after position " + String.join(", ", after));
        plan = newPlan;
        pages = new PageReader(config, origin, newPlan, dialect, connections);
        readAhead = new ReadAhead(config, origin, newPlan, connections, readAheadPermit);
        progress = new Progress<>(after);
    }

    /** @return null if there is no offset or it has other sort keys, in which case unread rows could be anywhere */
    private List<String> storedPosition(ReadPlan newPlan) {
        List<String> names = newPlan.keys().stream().map(SortKey::name).toList();
        if (offset == null || offset.isEmpty()) {
            return null;
        }
        if (offset.size() > names.size()
                || !offset.keySet().equals(Set.copyOf(names.subList(0, offset.size())))
                || offset.containsValue(null)) {
            LOG.warn(
                    "ignoring the stored offset {} of {}, because its rows are now ordered by {}",
                    offset,
                    origin,
                    names);
            return null;
        }
        return names.subList(0, offset.size()).stream()
                .map(name -> String.valueOf(offset.get(name)))
                .toList();
    }

    /** Returns the configured start position. It has only the first sort key; the others merely break ties. */
    private List<String> initialPosition(ReadPlan newPlan, Dialect dialect) {
        Long time = config.getLong("timestamp.initial") != null
                ? config.getLong("timestamp.initial")
                : config.getLong("timestamp.initial.ms");
        if (config.mode().usesTimestamp()) {
            return time == null
                    ? null
                    : List.of(dialect.formatInstant(
                            time == -1 ? Instant.now() : Instant.ofEpochMilli(time),
                            newPlan.keys().getFirst()));
        }
        Long number = config.getLong("incrementing.initial");
        return number == null || !config.mode().usesIncrementing() ? null : List.of(number.toString());
    }

    private List<String> highestKey(Connection connection, Dialect dialect) throws SQLException {
        SortKey key = plan.keys().getFirst();
        Condition condition = Condition.of(key.expression() + " IS NOT NULL")
                .and(config.mode().usesTimestamp() ? dialect.inThePast(key) : Condition.NONE);
        if (progress.after() != null) {
            condition = condition.and(new Condition(
                    key.expression() + " >= " + dialect.parameter(key),
                    List.of(new Condition.Parameter(key, progress.after().getFirst()))));
        }
        try (PreparedStatement query = connection.prepareStatement("SELECT " + dialect.selectExpression(key)
                + plan.from() + condition.where() + " ORDER BY " + key.expression() + " DESC" + dialect.limit(1))) {
            for (int i = 0; i < condition.parameters().size(); i++) {
                dialect.bind(query, i + 1, condition.parameters().get(i));
            }
            query.setMaxRows(1);
            try (ResultSet row = query.executeQuery()) {
                return row.next() ? List.of(dialect.read(row, 1, key)) : null;
            }
        }
    }

    private void waitForWriters(Map<String, String> writers) {
        pauseMs = Math.min(pauseMs, WRITER_POLL_INTERVAL_MS);
        long before = waitedMs;
        waitedMs += pauseMs;
        if (before < WAIT_WARNING_MS && waitedMs >= WAIT_WARNING_MS) {
            LOG.warn(
                    "new rows of {} are waiting for {}, which may still commit earlier rows",
                    origin,
                    progress.awaited().stream().map(writers::get).distinct().collect(Collectors.joining(", ")));
        }
    }

    private List<SourceRecord> readPage(Connection connection, Dialect dialect, Condition bound) throws SQLException {
        List<String> before = progress.after();
        PageReader.Page page = readAhead.isActive()
                ? readAhead.next(progress.bound())
                : pages.next(connection, dialect, before, bound);
        if (!page.more()) {
            readAhead.close();
        } else if (config.mode() != Mode.BULK && !readAhead.isActive()) {
            readAhead.startAfter(page, progress.bound());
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
            if (plan.unique()
                    || i == rows.size() - 1
                    || !row.position().equals(rows.get(i + 1).position())) {
                reached = row.position();
            }
            RowConverter.Converted converted = row.converted();
            records.add(new SourceRecord(
                    partition,
                    offset(reached),
                    origin.topic(),
                    null,
                    converted.key() == null ? null : converted.key().schema(),
                    converted.key(),
                    converted.value().schema(),
                    converted.value(),
                    null,
                    converted.headers()));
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
