package io.millrace.sql.wire;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.Session;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.IOException;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client, from its first byte until its socket is closed. */
final class ClientConnection implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int STARTUP_SECONDS = 60;

    private final SqlServer server;
    private final Socket socket;
    private final int secret = RANDOM.nextInt();
    /** Read by the threads of cancel requests and of the server. */
    private volatile QueryProtocol protocol;

    private volatile int processId;
    private volatile BooleanSupplier loginIsValid = () -> true;

    ClientConnection(SqlServer server, Socket socket) {
        this.server = server;
        this.socket = socket;
    }

    @Override
    public void run() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        started.completeOnTimeout(false, STARTUP_SECONDS, TimeUnit.SECONDS).thenAccept(inTime -> {
            if (!inTime) {
                close();
            }
        });
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            Startup startup = new Startup(socket, server.isLocal(socket), server.authenticator);
            try {
                Caller caller = startup.run(server::cancel);
                started.complete(true);
                if (caller != null) {
                    serve(startup, caller);
                }
            } catch (RuntimeException e) {
                fatal(startup.out, e);
            }
        } catch (IOException | InterruptedException e) {
            LOG.debug("The SQL connection from {} ended: {}", socket.getRemoteSocketAddress(), e.toString());
        } finally {
            started.complete(true);
        }
    }

    private static void fatal(MessageWriter out, RuntimeException failure) throws IOException {
        out.error("FATAL", Errors.forClient(failure, ""));
        out.flush();
    }

    private void serve(Startup startup, Caller caller) throws IOException, InterruptedException {
        if (!server.sessions.tryAcquire()) {
            throw SqlState.TOO_MANY_CONNECTIONS.error(
                    "too many SQL connections; close some, or raise sql.max.connections from "
                            + server.limits.connections());
        }
        try (Session session = new Session(server.backends.open(caller), caller, server.limits);
                QueryProtocol queries = new QueryProtocol(session, startup.out)) {
            session.identify(
                    startup.user,
                    startup.database == null || startup.database.isEmpty() ? startup.user : startup.database);
            startup.settings.forEach(session.settings()::set);
            session.settings().keepAsDefaults();
            if (caller.principal() != null) {
                loginIsValid = () ->
                        server.authenticator.credentialVersion(startup.user).equals(startup.credentialVersion);
            }
            processId = session.id();
            protocol = queries;
            startup.out.int32(0).send('R');
            startup.out.int32(processId).int32(secret).send('K');
            queries.ready();
            process(startup, queries);
        } finally {
            server.sessions.release();
        }
    }

    private void process(Startup startup, QueryProtocol queries) throws IOException, InterruptedException {
        try (Inbox inbox = new Inbox(startup.in, server.limits.statementBytes(), queries::clientGone)) {
            try {
                while (true) {
                    Message message = inbox.take();
                    if ((message.type == 'Q' || message.type == 'P' || message.type == 'E')
                            && !loginIsValid.getAsBoolean()) {
                        throw SqlState.INVALID_AUTHORIZATION.error(
                                "the user was deleted or has a new password; connect again");
                    }
                    queries.handle(message);
                }
            } catch (SqlException e) {
                fatal(startup.out, e);
                inbox.awaitEnd();
            }
        }
    }

    void cancel(int id, int key) {
        if (protocol != null && id == processId && key == secret) {
            protocol.cancel();
        }
    }

    /** Ends a statement that outlasts its user's credentials, as a subscription can. */
    void checkLogin() {
        if (protocol != null && !loginIsValid.getAsBoolean()) {
            protocol.cancel();
        }
    }

    void close() {
        if (protocol != null) {
            protocol.cancel();
        }
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Could not close an SQL connection", e);
        }
    }
}
