package io.millrace.broker.peer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The connections on which this node calls others, by address. Thread-safe; never blocks. */
public final class PeerLinks implements AutoCloseable {

    private final Supplier<Hello> hello;
    private final Recognition recognition;
    private final IntSupplier oldestVersion;
    private final Map<String, PeerLink> links = new ConcurrentHashMap<>();

    /** @param hello how this node introduces itself, asked for each connection */
    public PeerLinks(Supplier<Hello> hello, Recognition recognition) {
        this(hello, recognition, () -> 1);
    }

    /** @param oldestVersion of the peer protocol that other nodes may speak, asked for each connection */
    public PeerLinks(Supplier<Hello> hello, Recognition recognition, IntSupplier oldestVersion) {
        this.oldestVersion = oldestVersion;
        this.hello = hello;
        this.recognition = recognition;
    }

    /** @param address {@code host:port} */
    private PeerLink link(String address) {
        return links.computeIfAbsent(address, to -> new PeerLink(parse(to), hello, recognition, oldestVersion));
    }

    /** @param address {@code host:port}, an IPv6 address in brackets */
    public static InetSocketAddress parse(String address) {
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon);
        return new InetSocketAddress(host.startsWith("[") ? host.substring(1, host.length() - 1) : host, Integer.parseInt(address.substring(colon + 1)));
    }

    /** Sends a message, which may be lost. */
    public void tell(String address, Call call, byte[] message) {
        link(address).tell(call, message);
    }

    /**
     * Fails with {@link RefusedException} if the other node does not do it, with another {@link java.io.IOException} or a
     * {@link java.util.concurrent.TimeoutException} if it is unknown whether it did.
     */
    public CompletableFuture<ByteBuffer> ask(String address, Call call, byte[] question, long timeoutMillis) {
        return link(address).ask(call, question, timeoutMillis);
    }

    /** Ends the connection, whoever made it, when the node at that address gives no sign of life. */
    public void watch(PeerStream stream, String address) {
        link(address).watch(stream);
    }

    @Override
    public void close() {
        links.values().forEach(PeerLink::close);
    }
}
