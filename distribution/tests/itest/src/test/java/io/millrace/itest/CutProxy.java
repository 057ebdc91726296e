package io.millrace.itest;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Passes connections on to a server of this machine, until it cuts all of them at whatever byte they are. */
final class CutProxy implements AutoCloseable {

    private final ServerSocket entrance;
    private final int target;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    private CutProxy(ServerSocket entrance, int target) {
        this.entrance = entrance;
        this.target = target;
    }

    /** @param target a port of 127.0.0.1 */
    static CutProxy to(int target) throws IOException {
        CutProxy proxy = new CutProxy(new ServerSocket(FreePort.find(), 50, InetAddress.getByName("127.0.0.1")), target);
        Thread.ofVirtual().name("proxy").start(proxy::accept);
        return proxy;
    }

    int port() {
        return entrance.getLocalPort();
    }

    private void accept() {
        while (!entrance.isClosed()) {
            try {
                Socket client = entrance.accept();
                open.add(client);
                Thread.ofVirtual().start(() -> connect(client));
            } catch (IOException _) {
                // It is closed, or a client was gone before it was let in.
            }
        }
    }

    private void connect(Socket client) {
        try {
            Socket server = new Socket(entrance.getInetAddress(), target);
            open.add(server);
            Thread.ofVirtual().start(() -> pass(server, client));
            pass(client, server);
        } catch (IOException _) {
            end(client);
        }
    }

    private void pass(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // One of them has gone, and so does the other.
        } finally {
            end(from);
            end(to);
        }
    }

    private void end(Socket socket) {
        open.remove(socket);
        try {
            socket.close();
        } catch (IOException _) {
            // It is gone.
        }
    }

    /** Whoever reads or writes gets a reset. */
    void cut() {
        for (Socket socket : open) {
            try {
                socket.setSoLinger(true, 0);
            } catch (IOException _) {
                // It is closed.
            }
            end(socket);
        }
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        cut();
    }
}
