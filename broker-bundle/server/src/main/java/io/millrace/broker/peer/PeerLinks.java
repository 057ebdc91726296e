package io.millrace.broker.peer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** This node's outgoing connections for {@link Call}s, by address. Thread-safe; never blocks. */
public final class PeerLinks implements AutoCloseable {

    private final Supplier<Hello> hello;
    private final PeerAuthenticator authenticator;
    private final IntSupplier oldestVersion;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** @param hello supplies the hello for each new connection */
    public PeerLinks(Supplier<Hello> hello, PeerAuthenticator authenticator) {
        this(hello, authenticator, () -> 1);
    }

    /** @param oldestVersion supplies the oldest acceptable peer protocol version for each new connection */
    public PeerLinks(Supplier<Hello> hello, PeerAuthenticator authenticator, IntSupplier oldestVersion) {
        this.oldestVersion = oldestVersion;
        this.hello = hello;
        this.authenticator = authenticator;
    }

    /** @param address {@code host:port} */
    private PeerLink link(String address) {
        return links.computeIfAbsent(address, to -> new PeerLink(to, hello, authenticator, oldestVersion));
    }

    /** @param address {@code host:port}, an IPv6 address in brackets */
    public static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        return new InetSocketAddress(
                host.startsWith("[") ? host.substring(1, host.length() - 1) : host,
                Integer.parseInt(address.substring(colon + 1)));
    }

    /** Sends a one-way message, which may be lost. */
    public void sendOneWay(String address, Call call, byte[] message) {
        link(address).sendOneWay(call, message);
    }

    /**
     * Sends a request. Fails with {@link PeerRejectedException} if the other node rejects it, or with another
     * {@link java.io.IOException} or a {@link java.util.concurrent.TimeoutException} if the outcome is unknown.
     */
    public CompletableFuture<ByteBuffer> request(String address, Call call, byte[] payload, long timeoutMillis) {
        return link(address).request(call, payload, timeoutMillis);
    }

    /** Closes the connection, incoming or outgoing, when the node at that address stops responding to keep-alives. */
    public void watch(PeerStream stream, String address) {
        link(address).watch(stream);
    }

    @Override
    public void close() {
        links.values().forEach(PeerLink::close);
    }
}
