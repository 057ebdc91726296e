package io.millrace.itest.upgrade;

import io.millrace.itest.support.Pause;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Exclusive use of one loopback address, across processes, for servers whose ports are fixed. The lease is a listening
 * socket, so it ends with its process. Where 127.0.0.1 is the only loopback address, as on macOS, holders take turns.
 */
final class LoopbackLease implements AutoCloseable {

    /** Below the ranges of FreePort and of outgoing connections. */
    private static final int PORT = 14_300;

    private static final int ADDRESSES = 254;

    private final ServerSocket socket;

    private LoopbackLease(ServerSocket socket) {
        this.socket = socket;
    }

    /** Blocks until an address is free. */
    static LoopbackLease acquire() throws IOException, InterruptedException {
        while (!Thread.interrupted()) {
            for (int i = 1; i <= ADDRESSES + 1; i++) {
                InetAddress address = InetAddress.ofLiteral(i <= ADDRESSES ? "127.143.0." + i : "127.0.0.1");
                try {
                    return new LoopbackLease(new ServerSocket(PORT, 1, address));
                } catch (BindException _) {
                    // Leased already, or not an address of this machine.
                }
            }
            Pause.aMoment();
        }
        throw new InterruptedException("port " + PORT + " is in use on every loopback address");
    }

    String address() {
        return socket.getInetAddress().getHostAddress();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
