package io.millrace.sql.rest;

import static io.millrace.api.http.Permission.AUTHENTICATED;

import io.millrace.api.http.DuplexBody;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.RouteTable;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.PreparedStatements;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.Sessions;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.TextFormat;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.function.Function;

/** {@code POST /sql}: runs statements as the caller, in a session that lasts for the request. */
public final class SqlResource implements HttpResource, AutoCloseable {

    private static final RouteTable<SqlResource> ROUTES = RouteTable.of(
            routes -> routes.on("POST /sql", AUTHENTICATED, Body.JSON, (self, call, _) -> self.execute(call)));

    private final Sessions sessions;
    private final SqlLimits limits;
    private final Function<String, String> credentialVersions;
    private final Semaphore requests;
    private final Set<Cancellation> running = ConcurrentHashMap.newKeySet();

    /** @param credentialVersions returns a value that changes when a user is deleted or gets another password */
    public SqlResource(Sessions sessions, Function<String, String> credentialVersions) {
        this.sessions = sessions;
        this.limits = sessions.limits;
        this.credentialVersions = credentialVersions;
        this.requests = new Semaphore(limits.connections());
    }

    @Override
    public Set<String> paths() {
        return Set.of("sql");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private HttpAnswer execute(HttpCall call) throws IOException {
        if (!requests.tryAcquire()) {
            throw new HttpError(
                    503,
                    "too many SQL requests are running; try again, or raise sql.max.connections from "
                            + limits.connections());
        }
        try {
            if (!(call.body() instanceof DuplexBody duplex)) {
                throw new HttpError(
                        501,
                        "this listener cannot stream a response; use http.listen of a node without REST extensions");
            }
            // The caller's thread is virtual, and a statement must not occupy its carrier.
            FutureTask<HttpAnswer> task = new FutureTask<>(() -> run(call, duplex));
            Thread.ofPlatform().daemon().name("sql-request").start(task);
            return await(task);
        } finally {
            requests.release();
        }
    }

    private static HttpAnswer await(FutureTask<HttpAnswer> task) throws IOException {
        try {
            return task.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof RuntimeException known) {
                throw known;
            }
            throw e.getCause() instanceof IOException known ? known : new IOException(e.getCause());
        }
    }

    private HttpAnswer run(HttpCall call, DuplexBody duplex) throws IOException {
        Caller caller = new Caller(call.caller().orElse(null), call.client());
        String user = Session.userOf(caller);
        String version = caller.principal() == null ? null : credentialVersions.apply(user);
        try (Session session = sessions.open(caller, user, "millrace")) {
            SqlRequest request = SqlRequest.read(call.body(), limits.statementBytes(), session.account());
            session.activity().attach(() -> version == null || version.equals(credentialVersions.apply(user)));
            Cancellation cancellation = session.activity().newCancellation();
            running.add(cancellation);
            try (EventStream events = new EventStream(
                    duplex.respond(200, Map.of("Content-Type", "application/x-ndjson", "X-Accel-Buffering", "no")),
                    cancellation)) {
                run(session, request, events, cancellation);
            } finally {
                running.remove(cancellation);
            }
        } catch (SqlException e) {
            throw new HttpError(503, e.getMessage());
        }
        return HttpAnswer.empty(200);
    }

    private static void run(Session session, SqlRequest request, EventStream events, Cancellation cancellation) {
        try {
            session.onNotice(text -> events.send("notice", text));
            request.settings().forEach(session.settings()::set);
            session.activity().start(request.sql(), null, cancellation);
            List<Statement> statements = session.parse(request.sql());
            session.account().reserve(PreparedStatements.bytesFor(request.sql().length()));
            checkSupported(statements);
            for (Statement statement : statements) {
                cancellation.check();
                session.activity().start(request.sql(), statement, cancellation);
                execute(session, statement, events, cancellation);
            }
        } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
            SqlException error = Errors.forClient(
                    Objects.requireNonNullElse(session.activity().termination(), e), request.sql());
            if (session.status() != Session.Status.IDLE) {
                // Here, and not when the session closes, the client still learns what was not undone.
                session.execute(new Statement.EndTransaction(false), Parameters.none(), cancellation);
            }
            events.send(
                    "error",
                    Map.of("code", error.state().code(), "message", error.getMessage(), "position", error.position()));
        }
    }

    private static void checkSupported(List<Statement> statements) {
        boolean inBlock = false;
        for (Statement statement : statements) {
            if (statement instanceof Statement.CopyOut) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error("COPY over REST is not supported; use SELECT, or psql");
            }
            inBlock = statement instanceof Statement.Begin
                    || (inBlock && !(statement instanceof Statement.EndTransaction));
        }
        if (inBlock) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "a transaction block over REST is not supported unless it ends in the same request; send it at once, or use psql");
        }
    }

    private static void execute(Session session, Statement statement, EventStream events, Cancellation cancellation) {
        Result result = session.execute(statement, Parameters.none(), cancellation);
        long count = 0;
        try (Cursor rows = result.cursor()) {
            if (rows != null) {
                events.send(
                        "columns",
                        Exprs.map(
                                result.columns(),
                                column -> Map.of(
                                        "name",
                                        column.name(),
                                        "type",
                                        column.type().unconstrained().toString())));
            }
            if (statement instanceof Statement.Subscribe) {
                events.send("live", true);
            }
            for (Object[] row = next(rows, events); row != null; row = next(rows, events)) {
                session.activity().holdForClient(row);
                String[] texts = new String[row.length];
                for (int i = 0; i < row.length; i++) {
                    texts[i] = row[i] == null
                            ? null
                            : TextFormat.format(
                                    result.columns().get(i).type(),
                                    row[i],
                                    session.settings().zone());
                }
                events.send("row", Arrays.asList(texts));
                count++;
            }
        }
        if (session.status() == Session.Status.IDLE
                && ((statement instanceof Statement.SetSetting set && !set.local())
                        || statement instanceof Statement.DiscardAll
                        || statement instanceof Statement.EndTransaction)) {
            events.send("settings", session.settings().changes());
        }
        events.send("done", result.tag(count));
    }

    private static Object[] next(Cursor rows, EventStream events) {
        if (rows != null && !rows.ready()) {
            events.flush();
        }
        return rows == null ? null : rows.next();
    }

    @Override
    public void close() {
        running.forEach(cancellation -> cancellation.cancel("the node is stopping"));
    }
}
