package io.millrace.itest.support;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** A TCP proxy to a local server that can delay its connections, and reset them at an arbitrary byte. */
public final class CutProxy implements AutoCloseable {

    private static final String LOCAL = "127.0.0.1";

    private final ServerSocket listener;
    private final String targetAddress;
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private volatile Duration delay = Duration.ZERO;
    private volatile boolean down;

    private CutProxy(ServerSocket listener, String targetAddress, int target) {
        this.listener = listener;
        this.targetAddress = targetAddress;
        this.target = target;
    }

    /** @param target a port of 127.0.0.1 */
    public static CutProxy to(int target) throws IOException {
        return at(LOCAL, FreePort.find(), target);
    }

    /** As {@link #to}, for clients that expect the server at a fixed loopback address and port. */
    public static CutProxy at(String address, int port, int target) throws IOException {
        return at(address, port, LOCAL, target);
    }

    /** @param targetAddress that of a host of a {@link HostNetwork} */
    public static CutProxy at(String address, int port, String targetAddress, int target) throws IOException {
        CutProxy proxy =
                new CutProxy(new ServerSocket(port, 50, InetAddress.ofLiteral(address)), targetAddress, target);
        Thread.ofVirtual().name("proxy").start(proxy::accept);
        return proxy;
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                open.add(client);
                Thread.ofVirtual().start(() -> connect(client));
            } catch (IOException _) {
                // The proxy is closed, or a client disconnected before it was accepted.
            }
        }
    }

    private void connect(Socket client) {
        if (down) {
            closeSocket(client);
            return;
        }
        try {
            Socket server = new Socket(targetAddress, target);
            open.add(server);
            Thread.ofVirtual().start(() -> forward(server, client));
            forward(client, server);
        } catch (IOException _) {
            closeSocket(client);
        }
    }

    private void forward(Socket from, Socket to) {
        try {
            if (delay.isZero()) {
                from.getInputStream().transferTo(to.getOutputStream());
            } else {
                forwardLate(from, to);
            }
        } catch (IOException | InterruptedException _) {
            // One side disconnected, so both are closed.
        } finally {
            closeSocket(from);
            closeSocket(to);
        }
    }

    /** Keeps reading while earlier bytes are on their way, so that the delay does not limit the throughput. */
    private void forwardLate(Socket from, Socket to) throws IOException, InterruptedException {
        record Packet(byte[] bytes, long dueNanos) {}
        BlockingQueue<Packet> packets = new LinkedBlockingQueue<>();
        to.setTcpNoDelay(true);
        Thread.ofVirtual().start(() -> {
            byte[] buffer = new byte[64 << 10];
            try {
                for (int count; (count = from.getInputStream().read(buffer)) > 0; ) {
                    packets.add(new Packet(Arrays.copyOf(buffer, count), System.nanoTime() + delay.toNanos()));
                }
            } catch (IOException _) {
                // The empty packet ends the connection.
            }
            packets.add(new Packet(new byte[0], 0));
        });
        for (Packet packet = packets.take(); packet.bytes.length > 0; packet = packets.take()) {
            TimeUnit.NANOSECONDS.sleep(packet.dueNanos - System.nanoTime());
            to.getOutputStream().write(packet.bytes);
        }
    }

    /** Delays each direction of later connections by that much. */
    public void setDelay(Duration oneWay) {
        delay = oneWay;
    }

    /** While the link is down, all connections are reset. */
    public void setDown(boolean isDown) {
        down = isDown;
        if (isDown) {
            cut();
        }
    }

    private void closeSocket(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException _) {
            // Already closed.
        }
    }

    /** Resets all connections. */
    public void cut() {
        for (Socket socket : open) {
            try {
                socket.setSoLinger(true, 0);
            } catch (IOException _) {
                // Already closed.
            }
            closeSocket(socket);
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        cut();
    }
}
