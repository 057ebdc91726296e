package io.millrace.itest.support;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP proxy to a local server that can reset all its connections at an arbitrary byte. */
public final class CutProxy implements AutoCloseable {

    private static final String LOCAL = "127.0.0.1";

    private final ServerSocket listener;
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    private CutProxy(ServerSocket listener, int target) {
        this.listener = listener;
        this.target = target;
    }

    /** @param target a port of 127.0.0.1 */
    public static CutProxy to(int target) throws IOException {
        return at(LOCAL, FreePort.find(), target);
    }

    /** As {@link #to}, for clients that expect the server at a fixed loopback address and port. */
    public static CutProxy at(String address, int port, int target) throws IOException {
        CutProxy proxy = new CutProxy(new ServerSocket(port, 50, InetAddress.ofLiteral(address)), target);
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
        try {
            Socket server = new Socket(LOCAL, target);
            open.add(server);
            Thread.ofVirtual().start(() -> forward(server, client));
            forward(client, server);
        } catch (IOException _) {
            closeSocket(client);
        }
    }

    private void forward(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One side disconnected, so both are closed.
        } finally {
            closeSocket(from);
            closeSocket(to);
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
