package io.millrace.sql.wire;

import io.millrace.sql.session.Sessions;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener for PostgreSQL clients. Each connection has a platform thread, so that no statement occupies a carrier of the broker's virtual threads. */
public final class SqlServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SqlServer.class);
    /** Sockets beyond the limit on sessions, for cancel requests and for telling a client about that limit. */
    private static final int SPARE_SOCKETS = 100;

    final Authenticator authenticator;
    final Sessions sessions;
    final Semaphore slots;

    private final ServerSocket listener;
    private final Predicate<InetAddress> local;
    private final Set<ClientConnection> connections = ConcurrentHashMap.newKeySet();

    /** @param local whether an address is that of a client on this machine */
    SqlServer(InetSocketAddress address, Authenticator authenticator, Sessions sessions, Predicate<InetAddress> local)
            throws IOException {
        this.authenticator = authenticator;
        this.sessions = sessions;
        this.local = local;
        slots = new Semaphore(sessions.limits.connections());
        listener = new ServerSocket(address.getPort(), SPARE_SOCKETS, address.getAddress());
    }

    /** @throws IOException if the address cannot be bound */
    public static SqlServer start(InetSocketAddress address, Authenticator authenticator, Sessions sessions)
            throws IOException {
        return new SqlServer(address, authenticator, sessions, InetAddress::isLoopbackAddress).start();
    }

    SqlServer start() {
        Thread.ofVirtual().name("sql-listener").start(this::listen);
        return this;
    }

    public int port() {
        return listener.getLocalPort();
    }

    boolean isLocal(Socket socket) {
        return local.test(socket.getInetAddress());
    }

    private void listen() {
        while (!listener.isClosed()) {
            try {
                accept(listener.accept());
            } catch (IOException | RuntimeException e) {
                if (!listener.isClosed()) {
                    LOG.warn("Could not accept an SQL connection: {}", e.toString());
                    java.util.concurrent.locks.LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
                }
            }
        }
        connections.forEach(ClientConnection::close);
    }

    private void accept(Socket socket) {
        ClientConnection connection = new ClientConnection(this, socket);
        if (connections.size() >= (long) sessions.limits.connections() + SPARE_SOCKETS) {
            connection.close();
            return;
        }
        connections.add(connection);
        try {
            Thread.ofPlatform().daemon().name("sql-connection").start(() -> {
                try {
                    connection.run();
                } finally {
                    connections.remove(connection);
                }
            });
        } catch (OutOfMemoryError e) {
            connections.remove(connection);
            connection.close();
            throw new IllegalStateException(
                    "the operating system allows no more threads; lower sql.max.connections", e);
        }
    }

    void cancel(int processId, int secret) {
        connections.forEach(connection -> connection.cancel(processId, secret));
    }

    @Override
    public void close() throws IOException {
        listener.close();
        connections.forEach(ClientConnection::close);
    }
}
