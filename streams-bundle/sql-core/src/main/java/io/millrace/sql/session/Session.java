package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.parse.Parser;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * One client's session, for one thread. A transaction block gives no isolation beyond READ COMMITTED and cannot undo
 * anything, so it may only read.
 */
public final class Session implements AutoCloseable {

    /** With the letters that the wire protocol has for them. */
    public enum Status {
        IDLE('I'),
        IN_TRANSACTION('T'),
        FAILED('E');

        public final char letter;

        Status(char letter) {
            this.letter = letter;
        }
    }

    /** @param columns null if the statement returns no rows */
    public record Description(List<SqlType> parameters, List<Column> columns) {}

    private static final AtomicInteger IDS = new AtomicInteger();

    final Backend backend;
    final int id = IDS.incrementAndGet();
    final MemoryPool.Account memory;
    final Settings settings = new Settings();
    String user;
    String database = "millrace";
    Consumer<String> notices = _ -> {};
    long transactionTime;

    private final SqlLimits limits;
    private Status status = Status.IDLE;
    private Map<String, String> settingsAtBegin = Map.of();

    public Session(Backend backend, Caller caller, SqlLimits limits) {
        this.backend = backend;
        this.limits = limits;
        this.memory = limits.memory().account();
        this.user = caller.principal() == null ? "millrace" : caller.principal().replaceFirst("^User:", "");
    }

    /** Sets the names that the session reports. They grant nothing. */
    public void identify(String userName, String databaseName) {
        user = userName;
        database = databaseName;
    }

    public void onNotice(Consumer<String> listener) {
        notices = listener;
    }

    public int id() {
        return id;
    }

    public Settings settings() {
        return settings;
    }

    public Status status() {
        return status;
    }

    /** Opens an account for what the client keeps in the session, such as a prepared statement. */
    public MemoryPool.Account account() {
        return memory.child();
    }

    public List<Statement> parse(String sql) {
        if (sql.length() > limits.statementBytes()) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("the statement is larger than " + limits.statementBytes()
                    + " bytes; split it, or raise sql.max.statement.bytes");
        }
        // The parse tree of one statement is many times the size of its text.
        try (MemoryPool.Account tree = account()) {
            tree.reserve(Math.min(sql.length() * 100L, 32L << 20));
            return Parser.parse(sql);
        }
    }

    /** Runs statements, and returns the result of the last. */
    public Result execute(String sql) {
        Result result = Result.done("");
        for (Statement statement : parse(sql)) {
            result.toList();
            result = execute(statement, Parameters.none(), new Cancellation());
        }
        return result;
    }

    /** @param declared the parameter types that the client gave, which may be too few or unknown */
    public Description describe(Statement statement, List<SqlType> declared) {
        checkNotFailed(statement);
        Parameters parameters = Parameters.toInfer(declared);
        try (StatementRun run = new StatementRun(this, parameters, new Cancellation())) {
            List<Column> columns = run.describe(statement);
            return new Description(parameters.types(), columns);
        }
    }

    /** The caller must close the result's cursor, and call {@link #fail} after any error. */
    public Result execute(Statement statement, Parameters parameters, Cancellation cancellation) {
        checkNotFailed(statement);
        if (statement instanceof Statement.Control control) {
            return Result.done(control(control));
        }
        if (statement instanceof Statement.Change
                && !(statement instanceof Statement.Insert
                        || statement instanceof Statement.Update
                        || statement instanceof Statement.Delete)
                && status != Status.IDLE) {
            throw SqlState.ACTIVE_SQL_TRANSACTION.error(
                    "a change cannot run inside a transaction block, because it could not be rolled back; turn on"
                            + " autocommit");
        }
        if (statement instanceof Statement.Change
                && settings.get("default_transaction_read_only").equals("on")) {
            throw SqlState.READ_ONLY_SQL_TRANSACTION.error("cannot make changes in a read-only session");
        }
        return new StatementRun(this, parameters, cancellation).execute(statement);
    }

    /** Records that the client was sent an error, which aborts a transaction block. */
    public void fail() {
        status = status == Status.IDLE ? status : Status.FAILED;
    }

    private void checkNotFailed(Statement statement) {
        if (status == Status.FAILED && !(statement instanceof Statement.EndTransaction)) {
            throw SqlState.IN_FAILED_SQL_TRANSACTION.error(
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    private String control(Statement.Control statement) {
        return switch (statement) {
            case Statement.SetSetting set -> {
                if (set.name() == null) {
                    settings.resetAll();
                } else {
                    settings.set(set.name(), set.value());
                }
                yield set.tag();
            }
            case Statement.Begin _ -> {
                if (status == Status.IDLE) {
                    transactionTime = StatementRun.now();
                    settingsAtBegin = settings.changes();
                    backend.begin();
                }
                status = Status.IN_TRANSACTION;
                yield "BEGIN";
            }
            case Statement.EndTransaction end -> {
                boolean commit = end.commit() && status != Status.FAILED;
                boolean open = status != Status.IDLE;
                status = Status.IDLE;
                if (open && commit) {
                    try (StatementRun run = new StatementRun(this, Parameters.none(), new Cancellation())) {
                        backend.commit(run);
                    }
                } else if (open) {
                    settings.restore(settingsAtBegin);
                    backend.rollback();
                }
                yield commit ? "COMMIT" : "ROLLBACK";
            }
            case Statement.SetTransaction _ -> "SET";
            case Statement.Deallocate deallocate -> deallocate.name() == null ? "DEALLOCATE ALL" : "DEALLOCATE";
        };
    }

    @Override
    public void close() {
        if (status != Status.IDLE) {
            backend.rollback();
        }
        memory.close();
        backend.close();
    }
}
