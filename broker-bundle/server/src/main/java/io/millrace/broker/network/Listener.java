package io.millrace.broker.network;

import io.millrace.broker.handler.Handlers;
import io.millrace.broker.quota.Quotas;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.tls.TlsChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Accepts connections at one endpoint, which may have several addresses, and keeps account of them. */
public final class Listener implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Listener.class);
    private static final int BACKLOG = 1024;
    /** Free ports of one address to try at the others. */
    private static final int TRIES = 20;

    private final List<ServerSocketChannel> servers;
    private final ConnectionLimits limits;
    private final NetworkMemory memory;
    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final CountDownLatch stopping = new CountDownLatch(1);
    private final LongAdder closed = new LongAdder();
    private final IdleSweep idle;
    private final SystemReaders systemReaders = new SystemReaders(Runtime.getRuntime().availableProcessors());
    private volatile ConnectionRules rules = ConnectionRules.NONE;
    private volatile Endpoint endpoint;
    private volatile Admission admission;
    private volatile Acceptor acceptor;
    private volatile Connection.Place place;
    private final PendingHandshakes entering = new PendingHandshakes();

    private Listener(List<ServerSocketChannel> servers, ConnectionLimits limits, NetworkMemory memory) {
        this.servers = servers;
        this.limits = limits;
        this.memory = memory;
        this.idle = new IdleSweep(limits, memory);
    }

    /**
     * Takes the addresses, so that nobody else can, without accepting yet.
     *
     * @param addresses of one port; 0 for a free one, the same for all
     * @throws IllegalStateException naming the address that cannot be had
     */
    public static Listener bind(List<InetSocketAddress> addresses, ConnectionLimits limits, NetworkMemory memory) {
        return bind(addresses, List.of(), limits, memory);
    }

    /**
     * Likewise.
     *
     * @param besides addresses that are taken at the same port, too, if nobody else has them there
     */
    public static Listener bind(List<InetSocketAddress> addresses, List<InetAddress> besides, ConnectionLimits limits, NetworkMemory memory) {
        boolean anyPort = addresses.getFirst().getPort() == 0 && addresses.size() > 1;
        for (int tries = 1; ; tries++) {
            List<ServerSocketChannel> servers = new ArrayList<>();
            try {
                for (InetSocketAddress address : addresses) {
                    int port = servers.isEmpty() ? address.getPort() : port(servers.getFirst());
                    servers.add(bind(new InetSocketAddress(address.getAddress(), port)));
                }
                besides.forEach(address -> addIfFree(new InetSocketAddress(address, port(servers.getFirst())), servers));
                return new Listener(List.copyOf(servers), limits, memory);
            } catch (IllegalStateException taken) {
                servers.forEach(Listener::closeQuietly);
                if (!anyPort || tries == TRIES) {
                    throw taken;
                }
            }
        }
    }

    private static void addIfFree(InetSocketAddress address, List<ServerSocketChannel> servers) {
        try {
            servers.add(bind(address));
        } catch (IllegalStateException taken) {
            LOG.info("{}; clients that connect to that address will not reach this broker", taken.getMessage());
        }
    }

    private static ServerSocketChannel bind(InetSocketAddress address) {
        ServerSocketChannel server = null;
        try {
            server = ServerSocketChannel.open();
            return server.bind(address, BACKLOG);
        } catch (IOException taken) {
            closeQuietly(server);
            String host = address.getHostString().indexOf(':') < 0 ? address.getHostString() : "[" + address.getHostString() + "]";
            throw new IllegalStateException("cannot listen on " + host + ":" + address.getPort() + ": " + taken.getMessage()
                    + "; stop the program that uses the port, or choose another one with --listen HOST:PORT", taken);
        }
    }

    private static int port(ServerSocketChannel server) {
        return address(server).getPort();
    }

    private static InetSocketAddress address(ServerSocketChannel server) {
        try {
            return (InetSocketAddress) server.getLocalAddress();
        } catch (IOException closed) {
            throw new IllegalStateException("the listener is closed", closed);
        }
    }

    /** The first address taken, with the real port. */
    public InetSocketAddress address() {
        return address(servers.getFirst());
    }

    /** What is told to those who connect here. To be asked once the listener accepts. */
    public Endpoint endpoint() {
        return endpoint;
    }

    /** Takes a connection to the first address, before {@link #accept}. @return null if there was none in time */
    public SocketChannel poll(int millis) throws IOException {
        try {
            servers.getFirst().socket().setSoTimeout(millis);
            return servers.getFirst().socket().accept().getChannel();
        } catch (SocketTimeoutException _) {
            return null;
        }
    }

    /** Serves everybody, without encryption. @param told to those who connect here */
    public void accept(Endpoint told, Handlers requests, Quotas inForce) {
        accept(told, ListenerSecurity.UNSECURED, requests, inForce);
    }

    /** @param told to those who connect here */
    public void accept(Endpoint told, ListenerSecurity entrance, Handlers requests, Quotas inForce) {
        endpoint = told;
        place = new Connection.Place(told, entrance, entering, requests, inForce, limits, memory, systemReaders);
        admission = new Admission(told, inForce, () -> rules);
        acceptor = new Acceptor(admission, this::serve);
        Acceptor accepting = acceptor;
        admission.onRoom(accepting::wake);
        servers.forEach(server -> Thread.ofVirtual().name("acceptor").start(() -> accepting.run(server)));
        Thread.ofVirtual().name("idle connections").start(this::sweep);
    }

    public NetworkMemory memory() {
        return memory;
    }

    /** From now on; those that are connected stay. */
    public void limit(ConnectionRules now) {
        rules = now;
        wakeAcceptor();
    }

    private void wakeAcceptor() {
        Acceptor accepting = acceptor;
        if (accepting != null) {
            accepting.wake();
        }
    }

    public int connections() {
        return connections.size();
    }

    /** How connections were let in. To be asked once the listener accepts. */
    public AcceptCounts accepting() {
        return acceptor;
    }

    /** Served, and ended since. */
    public long closed() {
        return closed.sum();
    }

    /** Clients that passed the listener's entrance. */
    long admitted() {
        return entering.succeeded();
    }

    /** Clients that did not. */
    long turnedAway() {
        return entering.failed();
    }

    /** Why connections were closed for doing nothing. */
    public IdleCounts idle() {
        return idle;
    }

    /** Requests of all connections that are read but not answered. */
    public int inFlight() {
        int all = 0;
        for (Connection connection : connections) {
            all += connection.inFlight();
        }
        return all;
    }

    private void serve(SocketChannel channel, InetAddress address) throws IOException {
        channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
        channel.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        Connection connection = new Connection(channel, null, place, ended -> {
            connections.remove(ended);
            closed.increment();
            admission.ended(address);
        });
        connections.add(connection);
        connection.start();
        if (stopping.getCount() == 0) {
            connection.close();
        }
    }

    /**
     * Serves a client that came another way, until the connection ends. To be called once the listener accepts.
     *
     * @param agreed through which both sides speak already; null if nothing is encrypted
     * @param told   to this client
     */
    public void serve(SocketChannel channel, TlsChannel agreed, Endpoint told, ListenerSecurity entrance) throws IOException, InterruptedException {
        CountDownLatch end = new CountDownLatch(1);
        Connection connection = new Connection(channel, agreed, place.of(told, entrance), ended -> {
            connections.remove(ended);
            closed.increment();
            end.countDown();
        });
        connections.add(connection);
        connection.start();
        if (stopping.getCount() == 0) {
            connection.close();
        }
        end.await();
    }

    private void sweep() {
        try {
            while (!stopping.await(idle.intervalMillis(), TimeUnit.MILLISECONDS)) {
                sweepOnce();
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void sweepOnce() {
        try {
            idle.over(connections);
        } catch (RuntimeException | Error failed) {
            LOG.error("the check for idle connections failed", failed);
        }
    }

    /** Accepts no more connections and reads no more requests. */
    public void stopAccepting() {
        stopping.countDown();
        servers.forEach(Listener::closeQuietly);
        wakeAcceptor();
        connections.forEach(Connection::drain);
    }

    /** @return whether all that was read has been answered within the time */
    public boolean awaitDrained(Duration atMost) {
        long deadline = System.nanoTime() + atMost.toNanos();
        while (!connections.isEmpty()) {
            if (System.nanoTime() - deadline >= 0) {
                return false;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
        }
        return true;
    }

    /** Ends every connection, answered or not. */
    @Override
    public void close() {
        stopping.countDown();
        servers.forEach(Listener::closeQuietly);
        wakeAcceptor();
        connections.forEach(Connection::close);
    }

    private static void closeQuietly(AutoCloseable channel) {
        if (channel != null) {
            try {
                channel.close();
            } catch (Exception failed) {
                LOG.debug("closing {}: {}", channel, failed.toString());
            }
        }
    }
}
