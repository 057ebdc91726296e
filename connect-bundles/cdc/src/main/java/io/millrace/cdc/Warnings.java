package io.millrace.cdc;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.stream.Stream;

/** The warnings in a running task's status, about changes that it cannot capture. Thread-safe. */
public final class Warnings {

    private static final int LIMIT = 50;

    private final SequencedSet<String> events = new LinkedHashSet<>();
    private List<String> conditions = List.of();

    /** Replaces the warnings about the current state of the server. */
    public synchronized void conditions(List<String> current) {
        conditions = current.size() <= LIMIT
                ? List.copyOf(current)
                : Stream.concat(
                                current.stream().limit(LIMIT),
                                Stream.of("and " + (current.size() - LIMIT)
                                        + " more warnings; the connector's details list all of them"))
                        .toList();
    }

    /** Adds a warning about an event. The most recent ones remain until the task restarts. */
    public synchronized void add(String warning) {
        if (events.add(warning) && events.size() > LIMIT) {
            events.removeFirst();
        }
    }

    public synchronized List<String> all() {
        return Stream.concat(conditions.stream(), events.stream()).distinct().toList();
    }

    public static String skippedTruncate(String table) {
        return "a TRUNCATE of " + table
                + " was skipped, so downstream copies keep the old rows; set skipped.operations=none on this"
                + " connector, and truncate.enabled=true on JDBC sinks";
    }

    public static String rowsRemain(String cause) {
        return cause
                + "; the server logs no deletes for this, so the old rows remain in downstream copies: delete them"
                + " there";
    }
}
