package io.millrace.broker.cluster;

import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.CallServer;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;

/**
 * Reports to other nodes that this one is empty, for as long as it is open. It serves the peer protocol at the node's client
 * address, because that is the address in the seed list. Thread-safe.
 */
final class SeedListener implements PeerServer.Host, CallServer.Service, AutoCloseable {

    /** Several times the interval at which {@link Discovery} probes the address of a missing node. */
    private static final long CLAIM_SECONDS = 15;

    private static final String NOT_A_MEMBER = "the contacted node is empty and waits for its seed nodes";

    private record Claim(String member, long at) {}

    private final String token = Uuid.randomUuid().toString();
    private final List<String> seeds;
    private final PeerServer server;
    /** Null until a member of a cluster looks for a node here. */
    private volatile Claim claim;

    private volatile boolean closed;

    private SeedListener(List<String> seeds, PeerServer server) {
        this.seeds = seeds;
        this.server = server;
    }

    /** @throws IllegalStateException if the address cannot be bound */
    static SeedListener open(InetSocketAddress address, List<String> seeds, PeerAuthenticator authenticator) {
        SeedListener listener = new SeedListener(seeds, PeerServer.bind(address, "listen"));
        listener.server.accept(listener, authenticator);
        return listener;
    }

    String token() {
        return token;
    }

    @Override
    public void check(Hello hello) throws PeerRejectedException {
        if (hello.purpose() != Hello.Purpose.CALLS || !hello.clusterId().isEmpty()) {
            throw new PeerRejectedException(NOT_A_MEMBER);
        }
    }

    @Override
    public void serve(Hello hello, PeerStream stream) throws IOException, InterruptedException {
        CallServer.serve(hello, stream, this);
    }

    @Override
    public void onMessage(Call call, ByteBuffer message) {
        // Only members receive one-way messages.
    }

    @Override
    public byte[] onRequest(Hello from, Call call, ByteBuffer request) throws IOException {
        if (call == Call.PING) {
            return new byte[0];
        }
        if (call == Call.DISCOVER) {
            claim = new Claim(DiscoveryMessage.read(request).clientAddress(), System.nanoTime());
        }
        if (call != Call.SEED_STATE || closed) {
            throw new PeerRejectedException(NOT_A_MEMBER);
        }
        Claim last = claim;
        boolean isClaimed = last != null && System.nanoTime() - last.at < TimeUnit.SECONDS.toNanos(CLAIM_SECONDS);
        return new SeedState.Empty(token, seeds, isClaimed ? last.member : "").bytes();
    }

    @Override
    public void close() {
        closed = true;
        server.close();
    }
}
