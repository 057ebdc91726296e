package io.millrace.sql.rest;

import io.millrace.api.http.DuplexBody;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.bind.Parameters;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.TextFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import java.util.function.Supplier;

/** {@code POST /sql}: runs statements as the caller, in a session that lasts for the request. */
public final class SqlResource implements HttpResource, AutoCloseable {

    private final Backend.Factory backends;
    private final SqlLimits limits;
    private final Function<String, String> credentialVersions;
    private final Semaphore requests;
    private final Set<Cancellation> running = ConcurrentHashMap.newKeySet();

    /** @param credentialVersions returns a value that changes when a user is deleted or gets another password */
    public SqlResource(Backend.Factory backends, SqlLimits limits, Function<String, String> credentialVersions) {
        this.backends = backends;
        this.limits = limits;
        this.credentialVersions = credentialVersions;
        this.requests = new Semaphore(limits.connections());
    }

    @Override
    public Set<String> paths() {
        return Set.of("sql");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws IOException {
        if (call.path().size() != 1) {
            throw new HttpError(404, "there is no such route; use POST /sql");
        }
        if (!call.method().equals("POST")) {
            throw new HttpError(405, call.method() + " is not allowed; use POST /sql");
        }
        if (!requests.tryAcquire()) {
            throw new HttpError(
                    503,
                    "too many SQL requests are running; try again, or raise sql.max.connections from "
                            + limits.connections());
        }
        Cancellation cancellation = new Cancellation();
        running.add(cancellation);
        try {
            return run(call, SqlRequest.read(call.body(), limits.statementBytes()), cancellation);
        } finally {
            running.remove(cancellation);
            requests.release();
        }
    }

    private HttpAnswer run(HttpCall call, SqlRequest request, Cancellation cancellation) throws IOException {
        if (!(call.body() instanceof DuplexBody duplex)) {
            throw new HttpError(
                    501, "this listener cannot stream a response; use http.listen of a node without REST extensions");
        }
        Caller caller = new Caller(call.caller().orElse(null), call.client());
        Supplier<String> version = () -> call.caller()
                .map(principal -> credentialVersions.apply(principal.replaceFirst("^User:", "")))
                .orElse("");
        String atStart = version.get();
        OutputStream body =
                duplex.respond(200, Map.of("Content-Type", "application/x-ndjson", "X-Accel-Buffering", "no"));
        try (EventStream events =
                new EventStream(body, cancellation, () -> version.get().equals(atStart))) {
            try (Session session = new Session(backends.open(caller), caller, limits)) {
                session.onNotice(text -> events.send("notice", text));
                request.settings().forEach(session.settings()::set);
                List<Statement> statements = session.parse(request.sql());
                if (statements.stream().anyMatch(Statement.Begin.class::isInstance)) {
                    throw SqlException.unsupported("a transaction block over REST");
                }
                for (Statement statement : statements) {
                    cancellation.check();
                    execute(session, statement, events, cancellation);
                }
            } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
                SqlException error = Errors.forClient(e, request.sql());
                events.send(
                        "error",
                        Map.of(
                                "code",
                                error.state().code(),
                                "message",
                                error.getMessage(),
                                "position",
                                error.position()));
            }
        }
        return HttpAnswer.empty(200);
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
        if (statement instanceof Statement.SetSetting) {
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
