package io.millrace.sql.wire;

import io.millrace.sql.catalog.Caller;
import io.millrace.sql.exec.MemoryPool;
import io.millrace.sql.session.Activity;
import io.millrace.sql.session.Errors;
import io.millrace.sql.session.Session;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One client, from its first byte until its socket is closed. */
final class ClientConnection implements Runnable, Activity.Client {

    private static final Logger LOG = LoggerFactory.getLogger(ClientConnection.class);
    private static final SecureRandom RANDOM = new SecureRandom();
    private static final int STARTUP_SECONDS = 60;
    private static final int LINGER_SECONDS = 2;

    private final SqlServer server;
    private final Socket socket;
    private final int secret = RANDOM.nextInt();
    // These fields are read by the threads of cancel requests and of the supervisor.
    private volatile Session session;
    private volatile Inbox inbox;
    private volatile Startup startup;

    ClientConnection(SqlServer server, Socket socket) {
        this.server = server;
        this.socket = socket;
    }

    @Override
    public void run() {
        CompletableFuture<Boolean> started = closeAfter(STARTUP_SECONDS);
        try (socket) {
            socket.setTcpNoDelay(true);
            socket.setKeepAlive(true);
            startup = new Startup(socket, server.isLocal(socket), server.authenticator);
            try {
                Caller caller = startup.run(server::cancel);
                started.complete(true);
                if (caller != null) {
                    serve(caller);
                }
            } catch (RuntimeException e) {
                fatal(e);
            }
        } catch (IOException e) {
            LOG.debug("The SQL connection from {} ended: {}", socket.getRemoteSocketAddress(), e.toString());
        } finally {
            started.complete(true);
        }
    }

    /** Returns a timer that completing stops. */
    private CompletableFuture<Boolean> closeAfter(int seconds) {
        CompletableFuture<Boolean> timer = new CompletableFuture<>();
        timer.completeOnTimeout(false, seconds, TimeUnit.SECONDS).thenAccept(inTime -> {
            if (!inTime) {
                close();
            }
        });
        return timer;
    }

    private void fatal(RuntimeException failure) throws IOException {
        CompletableFuture<Boolean> timer = closeAfter(LINGER_SECONDS);
        startup.out.error("FATAL", Errors.forClient(failure, ""));
        startup.out.flush();
        if (failure instanceof SqlException known
                && known.state() == SqlState.PROGRAM_LIMIT_EXCEEDED
                && inbox != null) {
            // A client reads the error only after it has sent the whole message.
            inbox.transferTo(OutputStream.nullOutputStream());
        }
        timer.complete(true);
    }

    private void serve(Caller caller) throws IOException {
        if (!server.slots.tryAcquire()) {
            throw SqlState.TOO_MANY_CONNECTIONS.error(
                    "too many SQL connections; close some, or raise sql.max.connections from "
                            + server.sessions.limits.connections());
        }
        String database = startup.database == null || startup.database.isEmpty() ? startup.user : startup.database;
        try (Session opened = server.sessions.open(caller, startup.user, database);
                QueryProtocol queries = new QueryProtocol(opened, startup.out)) {
            startup.settings.forEach(opened.settings()::set);
            opened.settings().keepAsDefaults();
            inbox = new Inbox(startup.in, queries::clientGone);
            session = opened;
            opened.activity().attach(this);
            startup.out.int32(0).send('R');
            startup.out.int32(opened.id()).int32(secret).send('K');
            queries.ready();
            process(queries, opened.activity());
        } finally {
            server.slots.release();
        }
    }

    private void process(QueryProtocol queries, Activity activity) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(inbox));
        try {
            while (activity.termination() == null) {
                try (MemoryPool.Account memory = session.account()) {
                    Message message = Message.read(in, server.sessions.limits.statementBytes(), memory);
                    if (message == null || message.type == 'X') {
                        break;
                    }
                    if (message.type == 'Q' || message.type == 'P' || message.type == 'E') {
                        activity.checkLogin();
                    }
                    queries.handle(message);
                }
            }
        } catch (IOException e) {
            if (activity.termination() == null) {
                throw e;
            }
        }
        if (activity.termination() != null) {
            throw activity.termination();
        }
    }

    void cancel(int id, int key) {
        if (session != null && id == session.id() && key == secret) {
            session.activity().cancel();
        }
    }

    @Override
    public boolean hasValidLogin() {
        return startup.credentialVersion == null
                || server.authenticator.credentialVersion(startup.user).equals(startup.credentialVersion);
    }

    @Override
    public void watch() {
        inbox.watch();
    }

    @Override
    public void wake(boolean overdue) {
        try {
            if (overdue) {
                close();
            } else if (!socket.isInputShutdown()) {
                socket.shutdownInput();
            }
        } catch (IOException e) {
            close();
        }
    }

    void close() {
        if (session != null) {
            session.activity().cancel();
        }
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("Could not close an SQL connection", e);
        }
    }
}
