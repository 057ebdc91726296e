package io.millrace.cli;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/** A host and port. */
record Address(String host, int port) {

    private static final int CONNECT_MILLIS = 3_000;
    private static final int PORTS = 1 << 16;

    /**
     * @param text with a scheme before it, such as a listener's, or not; an IPv6 address in brackets if a port follows it
     * @param port where it names none
     */
    static Address parse(String text, int port) throws IOException {
        String bare = text.strip().replaceFirst("^[A-Za-z0-9_+.-]+://", "").replaceFirst("/.*$", "");
        int colon = bare.lastIndexOf(':');
        boolean hasPort = colon >= 0 && (bare.indexOf(':') == colon || bare.charAt(colon - 1) == ']');
        String host = (hasPort ? bare.substring(0, colon) : bare).replaceAll("[\\[\\]]", "");
        String digits = hasPort ? bare.substring(colon + 1) : Integer.toString(port);
        if (host.isEmpty() || !digits.matches("\\d{1,5}") || Integer.parseInt(digits) >= PORTS) {
            throw new IOException("'" + text + "' is no address; write HOST:PORT, such as localhost:9092");
        }
        return new Address(host, Integer.parseInt(digits));
    }

    /** The same, unless it means "every address of that machine", which nobody can call. */
    Address reachedAs(String other) {
        return host.equals("0.0.0.0") || host.equals("::") || host.equals("*") || host.equals("0:0:0:0:0:0:0:0") ? new Address(other, port) : this;
    }

    /** By its text alone; no name is looked up. */
    boolean isLoopback() {
        return host.equalsIgnoreCase("localhost") || host.matches("127(\\.\\d+){3}") || host.equals("::1") || host.equals("0:0:0:0:0:0:0:1");
    }

    /** Blocks for a few seconds at most. */
    boolean answers() {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_MILLIS);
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
