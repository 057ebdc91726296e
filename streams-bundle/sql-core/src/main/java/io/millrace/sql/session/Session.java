package io.millrace.sql.session;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.parse.LookupText;
import io.millrace.sql.parse.Parser;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** One client's session, for one thread. Other threads use only its {@link Activity}. */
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

    final Sessions node;
    final Backend backend;
    final Caller caller;
    final int id = IDS.incrementAndGet();
    final MemoryPool.Account memory;
    final Settings settings = new Settings();
    final String user;
    final String database;
    final Activity activity;
    final PreparedStatements prepared = new PreparedStatements(this);
    final Cursors cursors = new Cursors(this);
    final LookupCache lookups = new LookupCache();
    Consumer<String> notices = _ -> {};
    /** Null outside a transaction block. */
    TransactionBlock block;

    private Consumer<SqlException> warnings = warning -> notices.accept(warning.getMessage());

    /** Opens a session that no other one sees. */
    public Session(Backend backend, Caller caller, SqlLimits limits) {
        this(new Sessions(_ -> backend, limits), backend, caller, userOf(caller), "millrace", limits.memory());
    }

    Session(Sessions node, Backend backend, Caller caller, String user, String database, MemoryPool pool) {
        this.node = node;
        this.backend = backend;
        this.caller = caller;
        this.user = user;
        this.database = database;
        memory = pool.account();
        activity = new Activity(this);
    }

    public static String userOf(Caller caller) {
        return caller.principal() == null ? "millrace" : caller.principal().replaceFirst("^User:", "");
    }

    public void onNotice(Consumer<String> listener) {
        notices = listener;
    }

    /** Without a listener, warnings are notices. */
    public void onWarning(Consumer<SqlException> listener) {
        warnings = listener;
    }

    void warn(SqlState state, String text) {
        if (!settings.get("client_min_messages").equalsIgnoreCase("error")) {
            warnings.accept(state.error(Secrets.mask(text)));
        }
    }

    public int id() {
        return id;
    }

    public Settings settings() {
        return settings;
    }

    public Activity activity() {
        return activity;
    }

    public PreparedStatements prepared() {
        return prepared;
    }

    public Cursors cursors() {
        return cursors;
    }

    public Status status() {
        return block == null ? Status.IDLE : block.failed ? Status.FAILED : Status.IN_TRANSACTION;
    }

    /** Opens an account for what the client keeps in the session, such as a prepared statement. */
    public MemoryPool.Account account() {
        return memory.child();
    }

    public List<Statement> parse(String sql) {
        if (sql.length() > node.limits.statementBytes()) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("the statement is larger than " + node.limits.statementBytes()
                    + " bytes; split it, or raise sql.max.statement.bytes");
        }
        // The parse tree of one statement is many times the size of its text.
        try (MemoryPool.Account tree = account()) {
            tree.reserve(Math.min(sql.length() * 100L, 32L << 20));
            return Parser.parse(sql);
        }
    }

    /** Returns null if the text has a syntax error, whose position only the original text can tell. */
    public List<Statement> parse(LookupText lookup) {
        try {
            return lookups.parse(lookup);
        } catch (SqlException _) {
            return null;
        }
    }

    /** Runs statements, and returns the result of the last. */
    public Result execute(String sql) {
        Result result = Result.done("");
        for (Statement statement : parse(sql)) {
            result.toList();
            Cancellation cancellation = new Cancellation();
            activity.start(sql, statement, cancellation);
            result = execute(statement, Parameters.none(), cancellation);
        }
        return result;
    }

    /** @param declared the parameter types that the client gave, which may be too few or unknown */
    public Description describe(Statement statement, List<SqlType> declared) {
        checkNotFailed(statement);
        Parameters parameters = Parameters.toInfer(declared);
        try (StatementRun run = new StatementRun(this, parameters, activity.newCancellation())) {
            List<Column> columns = switch (statement) {
                case Statement.Execute execute ->
                    prepared.get(execute.name()).description().columns();
                case Statement.Fetch fetch -> fetch.move() ? null : cursors.columns(fetch.cursor());
                case Statement.DeclareCursor declare -> {
                    run.describe(declare.query());
                    yield null;
                }
                case Statement.CopyOut copy -> {
                    run.describe(copy.query());
                    yield null;
                }
                default -> run.describe(statement);
            };
            return new Description(parameters.types(), columns);
        }
    }

    /** The caller must close the result's cursor, and call {@link #fail} after any error. */
    public Result execute(Statement statement, Parameters parameters, Cancellation cancellation) {
        checkNotFailed(statement);
        if (statement instanceof Statement.Control control) {
            return control(control, parameters, cancellation);
        }
        if (statement instanceof Statement.Change
                && settings.get("transaction_read_only").equals("on")) {
            throw SqlState.READ_ONLY_SQL_TRANSACTION.error(
                    "cannot make changes in a read-only " + (block == null ? "session" : "transaction"));
        }
        if (block != null && !(statement instanceof Statement.ShowSetting)) {
            block.used = true;
        }
        return new StatementRun(this, parameters, cancellation).execute(statement);
    }

    /** Records that the client was sent an error, which aborts a transaction block. */
    public void fail() {
        if (block != null) {
            block.failed = true;
        }
    }

    public void checkNotFailed(Statement statement) {
        if (status() == Status.FAILED
                && !(statement instanceof Statement.EndTransaction || statement instanceof Statement.RollbackTo)) {
            throw SqlState.IN_FAILED_SQL_TRANSACTION.error(
                    "current transaction is aborted, commands ignored until end of transaction block");
        }
    }

    private Result control(Statement.Control statement, Parameters parameters, Cancellation cancellation) {
        return switch (statement) {
            case Statement.SetSetting set -> {
                if (set.name() == null) {
                    settings.resetAll();
                } else if (set.local() && block == null) {
                    warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "SET LOCAL can only be used in transaction blocks");
                    set(set.name(), set.value(), true);
                } else {
                    set(set.name(), set.value(), set.local());
                }
                yield Result.done(set.tag());
            }
            case Statement.SetTransaction(String readOnly) -> {
                if (readOnly != null && block == null) {
                    warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "SET TRANSACTION can only be used in transaction blocks");
                } else if (readOnly != null) {
                    set("transaction_read_only", readOnly, true);
                }
                yield Result.done("SET");
            }
            case Statement.Begin begin -> begin(begin);
            case Statement.EndTransaction(boolean commit) -> end(commit, cancellation);
            case Statement.Savepoint(String name) -> {
                requireBlock("SAVEPOINT").savepoint(name, cursors.mark());
                yield Result.done("SAVEPOINT");
            }
            case Statement.Release(String name) -> {
                requireBlock("RELEASE SAVEPOINT").release(name);
                yield Result.done("RELEASE");
            }
            case Statement.RollbackTo(String name) -> {
                try (StatementRun run = newRun()) {
                    cursors.closeSince(requireBlock("ROLLBACK TO SAVEPOINT").rollbackTo(name, run));
                }
                yield Result.done("ROLLBACK");
            }
            case Statement.DiscardAll _ -> {
                cursors.closeSince(0);
                prepared.clear();
                settings.resetAll();
                yield Result.done("DISCARD ALL");
            }
            case Statement.Unlisten _ -> Result.done("UNLISTEN");
            case Statement.Prepare prepare -> {
                prepared.add(prepare.name(), prepare.statement(), prepare.text(), prepare.types());
                yield Result.done("PREPARE");
            }
            case Statement.Execute execute -> prepared.execute(execute, parameters, cancellation);
            case Statement.Deallocate(String name) -> prepared.deallocate(name);
            case Statement.DeclareCursor declare -> cursors.declare(declare, parameters, cancellation);
            case Statement.Fetch fetch -> cursors.fetch(fetch, cancellation);
            case Statement.CloseCursor(String name) -> cursors.close(name);
            case Statement.CopyOut copy -> {
                Result rows = execute(copy.query(), parameters, cancellation);
                yield new Result(Result.COPY, rows.columns(), rows.cursor());
            }
        };
    }

    /** @param local whether the value lasts only until the end of the transaction */
    void set(String name, String value, boolean local) {
        boolean wasReadOnly = settings.get("transaction_read_only").equals("on");
        settings.set(name, value, local);
        if (block != null
                && block.used
                && wasReadOnly
                && settings.get("transaction_read_only").equals("off")) {
            settings.set("transaction_read_only", "on");
            throw SqlState.ACTIVE_SQL_TRANSACTION.error("transaction read-write mode must be set before any query");
        }
    }

    /** Ends the transaction of a statement outside a block. */
    void endStatement() {
        if (block == null) {
            settings.endTransaction();
        }
    }

    private Result begin(Statement.Begin begin) {
        if (block != null) {
            warn(SqlState.ACTIVE_SQL_TRANSACTION, "there is already a transaction in progress");
        } else {
            block = new TransactionBlock(this);
            cursors.begin();
            settings.set("transaction_read_only", settings.get("default_transaction_read_only"));
        }
        if (begin.readOnly() != null) {
            set("transaction_read_only", begin.readOnly(), true);
        }
        return Result.done(begin.tag());
    }

    private Result end(boolean commit, Cancellation cancellation) {
        TransactionBlock ending = block;
        if (ending == null) {
            warn(SqlState.NO_ACTIVE_SQL_TRANSACTION, "there is no transaction in progress");
            return Result.done(commit ? "COMMIT" : "ROLLBACK");
        }
        if (!commit || ending.failed) {
            rollBack();
            return Result.done("ROLLBACK");
        }
        try {
            cursors.beforeCommit(cancellation);
        } catch (RuntimeException | Error e) {
            rollBack();
            throw e;
        }
        try (StatementRun run = new StatementRun(this, Parameters.none(), cancellation)) {
            ending.commit(run);
        } catch (RuntimeException | Error e) {
            cursors.rollBack();
            throw e;
        } finally {
            block = null;
        }
        return Result.done("COMMIT");
    }

    /** Cannot be cancelled. */
    private void rollBack() {
        try (StatementRun run = newRun()) {
            cursors.rollBack();
            block.rollback(run);
        } finally {
            block = null;
        }
    }

    TransactionBlock requireBlock(String statement) {
        if (block == null) {
            throw SqlState.NO_ACTIVE_SQL_TRANSACTION.error(statement + " can only be used in transaction blocks");
        }
        return block;
    }

    StatementRun newRun() {
        return new StatementRun(this, Parameters.none(), new Cancellation());
    }

    @Override
    public void close() {
        try (backend;
                memory) {
            activity.stop();
            notices = _ -> {};
            warnings = _ -> {};
            cursors.closeSince(0);
            if (block != null) {
                rollBack();
            }
        } finally {
            node.remove(this);
        }
    }
}
