package io.millrace.itest.support;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.millrace.api.port.FreePort;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An HTTP proxy before an {@link S3Server} that fails chosen requests. Unlike {@link CutProxy} it knows where a request
 * ends, which a lost response or a late write needs. It holds each request in memory. Thread-safe.
 */
public final class FaultyS3 implements AutoCloseable {

    public enum Fault {
        NONE,
        /** Closes the connection without forwarding the request. */
        AWAY,
        /** Responds 503 without forwarding the request. */
        ERROR,
        /** Reads no body and does not respond until the fault is changed; then forwards the request. */
        SLOW,
        /** Sends half of the response, and the rest when the fault is changed. */
        SLOW_RESPONSE,
        /** Forwards the request, and closes the connection instead of responding. */
        LOST_RESPONSE,
        /** Closes the connection, and keeps the request for {@link #deliverLate}. */
        LATE
    }

    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?im)^content-length: *(\\d+)");

    private final ServerSocket listener;
    private final int target;
    private final Queue<Request> late = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new ArrayList<>();
    private Fault fault = Fault.NONE;
    private Predicate<String> affected = _ -> true;
    private long changes;

    public FaultyS3(S3Server server) throws IOException {
        this.listener = new ServerSocket(FreePort.find(), 128, InetAddress.ofLiteral("127.0.0.1"));
        this.target = server.port();
        Thread.ofVirtual().name("faulty-s3").start(this::accept);
    }

    public int port() {
        return listener.getLocalPort();
    }

    public void set(Fault fault) {
        set(fault, _ -> true);
    }

    /** @param affected called once for each request, with its method and target, such as {@code PUT /millrace/key} */
    public synchronized void set(Fault fault, Predicate<String> affected) {
        this.fault = fault;
        this.affected = affected;
        changes++;
        notifyAll();
    }

    /** Returns the method and target of every request so far. */
    public synchronized List<String> requests() {
        return List.copyOf(requests);
    }

    /** Sends the kept requests to the server, in order, and returns their number. */
    public int deliverLate() throws IOException {
        int delivered = 0;
        for (Request request; (request = late.poll()) != null; delivered++) {
            try {
                forward(request);
            } catch (SocketException _) {
                // A server that rejects a request before it has read the body resets the connection.
            }
        }
        return delivered;
    }

    private void accept() {
        while (!listener.isClosed()) {
            try {
                Socket client = listener.accept();
                Thread.ofVirtual().start(() -> serve(client));
            } catch (IOException _) {
                // The proxy is closed.
            }
        }
    }

    private void serve(Socket client) {
        try (client) {
            InputStream in = new BufferedInputStream(client.getInputStream());
            OutputStream out = client.getOutputStream();
            String head = readHead(in);
            Fault chosen;
            long change;
            synchronized (this) {
                String line = head.substring(0, head.indexOf(" HTTP/"));
                requests.add(line);
                chosen = affected.test(line) ? fault : Fault.NONE;
                change = changes;
            }
            if (head.contains("100-continue")) {
                out.write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(ISO_8859_1));
            }
            if (chosen == Fault.SLOW) {
                awaitChangeAfter(change);
            }
            Request request = readBody(head, in);
            switch (chosen) {
                case NONE, SLOW -> out.write(forward(request));
                case AWAY -> client.setSoLinger(true, 0);
                case ERROR ->
                    out.write("HTTP/1.1 503 Slow Down\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"
                            .getBytes(ISO_8859_1));
                case SLOW_RESPONSE -> {
                    byte[] response = forward(request);
                    int half = response.length / 2;
                    out.write(response, 0, half);
                    awaitChangeAfter(change);
                    out.write(response, half, response.length - half);
                }
                case LOST_RESPONSE -> forward(request);
                case LATE -> late.add(request);
            }
        } catch (IOException | InterruptedException _) {
            // The client has given up, or the server is down.
        }
    }

    private synchronized void awaitChangeAfter(long change) throws InterruptedException {
        while (changes == change) {
            wait();
        }
    }

    private static String readHead(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n", head.length() - 4) < 0) {
            int next = in.read();
            if (next < 0) {
                throw new EOFException();
            }
            head.append((char) next);
        }
        return head.toString();
    }

    /** Asks the server to close the connection, which then marks the end of its response. */
    private static Request readBody(String head, InputStream in) throws IOException {
        Matcher declared = CONTENT_LENGTH.matcher(head);
        int length = declared.find() ? Integer.parseInt(declared.group(1)) : 0;
        byte[] body = in.readNBytes(length);
        if (body.length < length) {
            throw new EOFException();
        }
        return new Request(
                head.replaceAll("(?im)^(connection|expect):.*\r\n", "")
                        .replaceFirst("\r\n", "\r\nConnection: close\r\n"),
                body);
    }

    private byte[] forward(Request request) throws IOException {
        try (Socket server = new Socket("127.0.0.1", target)) {
            server.getOutputStream().write(request.head().getBytes(ISO_8859_1));
            server.getOutputStream().write(request.body());
            return server.getInputStream().readAllBytes();
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        set(Fault.AWAY);
    }

    private record Request(String head, byte[] body) {}
}
