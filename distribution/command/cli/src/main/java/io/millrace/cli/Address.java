package io.millrace.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A host and port. */
record Address(String host, int port) {

    private static final int CONNECT_TIMEOUT_MS = 3_000;
    private static final int PORT_COUNT = 1 << 16;

    /**
     * @param text may start with a scheme or listener name; an IPv6 address needs brackets if a port follows
     * @param defaultPort used if the text has no port
     */
    static Address parse(String text, int defaultPort) throws IOException {
        String hostPort = text.strip().replaceFirst("^[A-Za-z0-9_+.-]+://", "").replaceFirst("/.*$", "");
        int colon = hostPort.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (hostPort.indexOf(':') == colon || hostPort.charAt(colon - 1) == ']');
        String host = (hasPort ? hostPort.substring(0, colon) : hostPort).replaceAll("[\\[\\]]", "");
        String digits = hasPort ? hostPort.substring(colon + 1) : Integer.toString(defaultPort);
        if (host.isEmpty() || !digits.matches("\\d{1,5}") || Integer.parseInt(digits) >= PORT_COUNT) {
            throw new IOException("'" + text + "' is not a valid address; use HOST:PORT, such as localhost:9092");
        }
        return new Address(host, Integer.parseInt(digits));
    }

    /** Replaces a wildcard host, which a client cannot connect to. Returns other addresses unchanged. */
    Address replaceWildcard(String replacement) {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("*") || host.equals("0:0:0:0:0:0:0:0")
                ? new Address(replacement, port)
                : this;
    }

    /** Checks the text only, without a DNS lookup. */
    boolean isLoopback() {
        return host.equalsIgnoreCase("localhost")
                || host.matches("127(\\.\\d+){3}")
                || host.equals("::1")
                || host.equals("0:0:0:0:0:0:0:1");
    }

    /** Tries a TCP connection. Blocks for at most a few seconds. */
    boolean isReachable() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MS);
            return true;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public String toString() {
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + port;
    }
}
