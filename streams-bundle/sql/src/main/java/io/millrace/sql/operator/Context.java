package io.millrace.sql.operator;

import io.millrace.sql.state.State;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.stream.StreamSupport;

/** What the operators of one task share. */
public final class Context {

    private static final int MAX_MESSAGE_LENGTH = 300;
    private static final int MAX_LISTED_ROWS = 1000;

    private final State state;
    private long watermark = Long.MIN_VALUE;
    private long lateRows;
    private long badRows;
    /** How many of them the state has; -1 until that is needed. */
    private long listed = -1;

    private long errors;
    private String lastError = "";
    private SqlException lastProblem;

    public Context(State state) {
        this.state = state;
    }

    public State state() {
        return state;
    }

    /** In microseconds. */
    public long watermark() {
        return watermark;
    }

    public void setWatermark(long watermark) {
        this.watermark = watermark;
    }

    void late(long weight) {
        lateRows += weight;
    }

    /** Counts a row that is left out. It fails again when it is retracted, which takes it off the count. */
    public void bad(SqlException problem, long weight, Object[] row, List<SqlType> types) {
        BadRow bad = BadRow.of(problem, weight, row, types);
        list(bad.withCopies(0).encode(), weight, bad);
        count(problem, weight);
    }

    /** Counts a row or group that is left out until {@link #badRowGone} is called with its name. */
    void bad(byte[] name, SqlException problem, Object[] row, List<SqlType> types) {
        list(name, 1, BadRow.of(problem, 1, row, types));
        count(problem, 1);
    }

    private void list(byte[] name, long weight, BadRow added) {
        if (listed < 0) {
            listed = StreamSupport.stream(state.scan(BadRow.GROUP).spliterator(), false)
                    .count();
        }
        byte[] stored = state.get(BadRow.GROUP, name);
        if (stored != null) {
            BadRow known = BadRow.decode(stored);
            boolean remains = known.copies() + weight > 0;
            state.put(
                    BadRow.GROUP,
                    name,
                    remains ? known.withCopies(known.copies() + weight).encode() : null);
            listed -= remains ? 0 : 1;
        } else if (weight > 0 && listed < MAX_LISTED_ROWS) {
            state.put(BadRow.GROUP, name, added.encode());
            listed++;
        }
    }

    private void count(SqlException problem, long weight) {
        badRows += weight;
        if (weight > 0) {
            errors += weight;
            lastProblem = problem;
            String message = problem.state().code() + ": " + problem.getMessage();
            lastError = message.length() > MAX_MESSAGE_LENGTH ? message.substring(0, MAX_MESSAGE_LENGTH) : message;
        }
    }

    /** Fails with the last error if any row is left out. */
    public void requireNoBadRows() {
        if (badRows > 0) {
            throw lastProblem;
        }
    }

    /** Takes a row off the count whose error is no longer known. */
    void badRowGone(byte[] name) {
        list(name, -1, null);
        badRows--;
    }

    /** The errors since the task started. */
    public long errors() {
        return errors;
    }

    public Problems problems() {
        return new Problems(lateRows, badRows, badRows > 0 ? lastError : "");
    }

    public void restore(Problems problems) {
        lateRows = problems.lateRows();
        badRows = problems.badRows();
        lastError = problems.lastError();
    }
}
