package io.millrace.api.port;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Finds a port that a server can bind later. A port chosen by the OS is ephemeral: an outgoing connection can take it
 * before the server binds it, or while the server restarts. This class picks ports below the ephemeral range.
 */
public final class FreePort {

    private static final int FIRST = 15_000;
    /** The ephemeral range starts at 32768 on Linux and at 49152 elsewhere. */
    private static final int END = 32_768;

    private static final AtomicInteger NEXT =
            new AtomicInteger(ThreadLocalRandom.current().nextInt(END - FIRST));

    private FreePort() {}

    /**
     * Returns a different port on each call, so several servers can be configured before any binds. Thread-safe.
     *
     * @return a port that is free on 127.0.0.1
     * @throws IOException if no port is free
     */
    public static int find() throws IOException {
        return find(1);
    }

    /**
     * Like {@link #find()}, for a range of consecutive ports.
     *
     * @param ports the size of the range
     * @return the first port of the range
     * @throws IOException if no such range is free
     */
    public static int find(int ports) throws IOException {
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        for (int tries = FIRST; tries < END; tries++) {
            int first = FIRST + Math.floorMod(NEXT.getAndAdd(ports), END - FIRST);
            if (first + ports <= END && areFree(loopback, first, ports)) {
                return first;
            }
        }
        throw new IOException("no port from " + FIRST + " to " + (END - 1)
                + " is free on 127.0.0.1; stop servers that are not needed");
    }

    private static boolean areFree(InetAddress loopback, int first, int ports) throws IOException {
        for (int port = first; port < first + ports; port++) {
            try (ServerSocket _ = new ServerSocket(port, 1, loopback)) {
                // The port is free.
            } catch (BindException e) {
                return false;
            }
        }
        return true;
    }
}
