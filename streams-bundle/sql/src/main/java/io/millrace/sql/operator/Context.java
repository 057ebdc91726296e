package io.millrace.sql.operator;

import io.millrace.sql.state.State;
import io.millrace.sql.type.SqlException;

/** What the operators of one task share. */
public final class Context {

    private static final int MAX_MESSAGE_LENGTH = 300;

    private final State state;
    private long watermark = Long.MIN_VALUE;
    private long lateRows;
    private long badRows;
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
    public void bad(SqlException problem, long weight) {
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
    void badRowGone() {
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
