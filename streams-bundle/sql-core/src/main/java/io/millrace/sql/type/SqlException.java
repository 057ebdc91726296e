package io.millrace.sql.type;

/** An error that is reported to the client. It has no stack trace, because a view may raise one for every row. */
public final class SqlException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final SqlState state;
    private final int position;

    public SqlException(SqlState state, String message) {
        this(state, message, null, 0);
    }

    public SqlException(SqlState state, String message, Throwable cause) {
        this(state, message, cause, 0);
    }

    private SqlException(SqlState state, String message, Throwable cause, int position) {
        super(message, cause, true, false);
        this.state = state;
        this.position = position;
    }

    /** Returns the error for something that PostgreSQL can do and Millrace cannot. */
    public static SqlException unsupported(String feature) {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, feature + " is not supported");
    }

    public SqlState state() {
        return state;
    }

    /** The character of the statement that the error refers to, counted from 1; 0 if there is none. */
    public int position() {
        return position;
    }

    /** Returns this error with a position, unless it already has one. */
    public SqlException at(int character) {
        return position != 0 ? this : new SqlException(state, getMessage(), getCause(), character);
    }

    public SqlException withoutPosition() {
        return new SqlException(state, getMessage(), getCause(), 0);
    }
}
