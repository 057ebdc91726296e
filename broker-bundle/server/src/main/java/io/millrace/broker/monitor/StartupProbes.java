package io.millrace.broker.monitor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stands in for the REST API while the broker starts: {@code /health/live} gets 200, and every other request 503 with
 * the reason. Without it, a liveness probe would kill a node that is only waiting for other nodes.
 *
 * <p>It does not use the JDK's HTTP server, which reads its settings once per process, before the kernel has set them.
 */
public final class StartupProbes implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupProbes.class);
    private static final int MAX_CONNECTIONS = 100;
    private static final int MAX_HEAD_BYTES = 16 * 1024;
    private static final int TIMEOUT_SECONDS = 10;
    private static final int END_OF_HEAD = 0x0D0A0D0A;

    private final ServerSocket server;
    private final SSLContext tls;
    private final Supplier<String> reason;
    private final Semaphore connections = new Semaphore(MAX_CONNECTIONS);
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private StartupProbes(ServerSocket server, SSLContext tls, Supplier<String> reason) {
        this.server = server;
        this.tls = tls;
        this.reason = reason;
    }

    /**
     * @param tls null for plain HTTP
     * @param reason what the node is waiting for; any caller gets to read it
     */
    public static StartupProbes open(InetSocketAddress address, SSLContext tls, Supplier<String> reason)
            throws IOException {
        ServerSocket server = new ServerSocket();
        try {
            server.setReuseAddress(true);
            server.bind(address);
        } catch (IOException e) {
            server.close();
            throw e;
        }
        StartupProbes probes = new StartupProbes(server, tls, reason);
        Thread.ofVirtual().name("startup probes").start(probes::accept);
        return probes;
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                if (connections.tryAcquire()) {
                    Thread.startVirtualThread(() -> serve(socket));
                } else {
                    socket.close();
                }
            } catch (IOException e) {
                LOG.debug("cannot accept a probe: {}", e.toString());
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(5));
            }
        }
        stopped.complete(null);
    }

    private void serve(Socket socket) {
        CompletableFuture.delayedExecutor(TIMEOUT_SECONDS, TimeUnit.SECONDS).execute(() -> closeQuietly(socket));
        try (socket;
                Socket secured = tls == null ? socket : encrypt(socket)) {
            respond(requestLine(secured.getInputStream()), secured.getOutputStream());
        } catch (IOException | RuntimeException e) {
            LOG.debug("probe from {} failed: {}", socket.getRemoteSocketAddress(), e.toString());
        } finally {
            connections.release();
        }
    }

    /**
     * Asks for the client's certificate, as the REST API does. Other nodes resume their TLS sessions there, and would
     * stay anonymous without one.
     */
    private Socket encrypt(Socket socket) throws IOException {
        SSLSocket secured = (SSLSocket) tls.getSocketFactory().createSocket(socket, null, true);
        SSLParameters parameters = tls.getDefaultSSLParameters();
        parameters.setWantClientAuth(true);
        secured.setSSLParameters(parameters);
        return secured;
    }

    /** Reads the whole head: closing a socket with unread input would reset the connection. */
    private static String requestLine(InputStream in) throws IOException {
        ByteArrayOutputStream head = new ByteArrayOutputStream();
        int lastBytes = 0;
        while (lastBytes != END_OF_HEAD) {
            int next = in.read();
            if (next < 0 || head.size() == MAX_HEAD_BYTES) {
                throw new IOException("not an HTTP request");
            }
            head.write(next);
            lastBytes = lastBytes << Byte.SIZE | next;
        }
        return head.toString(StandardCharsets.ISO_8859_1).lines().findFirst().orElse("");
    }

    private void respond(String requestLine, OutputStream out) throws IOException {
        boolean isLive = requestLine.matches("(GET|HEAD) /health/live[ ?].*");
        String message = ("the node is starting: " + reason.get())
                .replaceAll("[\\\\\"]", "\\\\$0")
                .replaceAll("\\p{Cntrl}", " ");
        byte[] body = (isLive ? "{\"status\":\"live\"}" : "{\"error_code\":503,\"message\":\"" + message + "\"}")
                .getBytes(StandardCharsets.UTF_8);
        out.write(("HTTP/1.1 " + (isLive ? "200 OK" : "503 Service Unavailable")
                        + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length
                        + "\r\nConnection: close\r\n\r\n")
                .getBytes(StandardCharsets.US_ASCII));
        if (!requestLine.startsWith("HEAD ")) {
            out.write(body);
        }
        out.flush();
    }

    private static void closeQuietly(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            LOG.debug("cannot close the connection of a probe: {}", e.toString());
        }
    }

    /** The address is free on return. */
    @Override
    public void close() throws IOException {
        server.close();
        stopped.join();
    }
}
