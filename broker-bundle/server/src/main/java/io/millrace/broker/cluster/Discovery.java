package io.millrace.broker.cluster;

import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.NodeImage.Address;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.io.IOException;
import java.net.ConnectException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes the addresses of missing nodes. The controller probes fenced nodes; a node without a quorum leader probes all
 * others. Nothing is sent while all nodes are up. Thread-safe.
 *
 * <p>This lets members find each other at new addresses. It also stops nodes that must not serve: a member that a
 * forced recovery left behind, or a wiped node that believes it is a new cluster.
 */
final class Discovery implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Discovery.class);
    /**
     * Shorter than a node needs from binding its ports to serving, so a wiped node is stopped before it accepts
     * records.
     */
    private static final long TICK_MILLIS = 100;

    private static final long IDLE_MILLIS = 500;
    /** The pause between two probes of an address that accepts connections; also longer than a typical election. */
    private static final long PAUSE_MILLIS = 1_000;

    private static final long RESPONSE_TIMEOUT_MILLIS = 10_000;

    /** @param isClientListener whether the address is a client listener, which reveals the peer address */
    private record Target(String address, boolean isClientListener, String expectedAddress) {}

    private final NodeIdentity identity;
    private final Lineage lineage;
    private final Exclusion exclusion;
    private final Supplier<ClusterNode> clusterNode;
    private final Supplier<Member> self;
    /** Peer addresses reported by other members. They are only probed: a member is trusted only about itself. */
    private final Set<String> hints = ConcurrentHashMap.newKeySet();

    private final Map<Integer, String> reachable = new ConcurrentHashMap<>();
    private final Set<Target> inFlight = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** @param clusterNode returns null while this node is standalone */
    Discovery(
            NodeIdentity identity,
            Lineage lineage,
            Exclusion exclusion,
            Supplier<ClusterNode> clusterNode,
            Supplier<Member> self) {
        this.identity = identity;
        this.lineage = lineage;
        this.exclusion = exclusion;
        this.clusterNode = clusterNode;
        this.self = self;
    }

    /**
     * Must be called once the node is a cluster member.
     *
     * @param join the client addresses in {@code cluster.join}
     */
    void start(List<String> join) {
        Thread.ofVirtual().name("discovery").start(() -> {
            try {
                run(clusterNode.get(), join);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void run(ClusterNode node, List<String> join) throws InterruptedException {
        long leaderTimeout = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
        long leaderSeenAt = System.nanoTime() - leaderTimeout;
        while (!closed && exclusion.reason().isEmpty()) {
            if (node.quorum().leader().isPresent()) {
                leaderSeenAt = System.nanoTime();
                hints.clear();
            }
            List<Target> targets =
                    System.nanoTime() - leaderSeenAt >= leaderTimeout ? allTargets(node, join) : fencedTargets(node);
            for (Target target : targets) {
                if (inFlight.add(target)) {
                    Thread.ofVirtual().name("discovery of " + target.address).start(() -> probeAndPause(target));
                }
            }
            Thread.sleep(targets.isEmpty() ? IDLE_MILLIS : TICK_MILLIS);
        }
    }

    private List<Target> fencedTargets(ClusterNode node) {
        List<Target> targets = new ArrayList<>();
        if (node.controller().isActive()) {
            node.images().image().nodes().all().stream()
                    .filter(NodeImage::fenced)
                    .forEach(missing -> addTargets(node, missing.id(), targets));
        }
        return targets;
    }

    private List<Target> allTargets(ClusterNode node, List<String> join) {
        List<Target> targets = new ArrayList<>();
        node.quorum().members().forEach(member -> addTargets(node, member.node(), targets));
        hints.forEach(hint -> targets.add(new Target(hint, false, "")));
        join.forEach(address -> targets.add(new Target(address, true, "")));
        return targets;
    }

    private void addTargets(ClusterNode node, int other, List<Target> targets) {
        if (other == identity.node()) {
            return;
        }
        Optional<String> clients = node.images()
                .image()
                .nodes()
                .node(other)
                .flatMap(known -> known.addresses().stream().findFirst())
                .map(Discovery::format);
        node.address(other).ifPresent(address -> targets.add(new Target(address, false, clients.orElse(""))));
        // A wiped node has forgotten the peer port that it chose.
        clients.ifPresent(address -> targets.add(new Target(address, true, address)));
    }

    private void probeAndPause(Target target) {
        try {
            if (probe(target)) {
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            inFlight.remove(target);
        }
    }

    /** Returns whether anything listens at that address. */
    private boolean probe(Target target) throws InterruptedException {
        try (PeerLinks links = new PeerLinks(() -> ClusterJoin.ANONYMOUS_HELLO, identity.authenticator())) {
            String address = target.isClientListener
                    ? ClusterJoin.peerAddress(target.address, identity.authenticator())
                    : target.address;
            handle(DiscoveryMessage.read(links.request(
                            address,
                            Call.DISCOVER,
                            message(target.expectedAddress).bytes(),
                            RESPONSE_TIMEOUT_MILLIS)
                    .get()));
            return true;
        } catch (ExecutionException | IOException | RuntimeException e) {
            LOG.trace("no discovery response from {}: {}", target.address, e.toString());
            return !(e.getCause() instanceof ConnectException);
        }
    }

    /** Returns the peer addresses at which other nodes of this cluster have been seen. */
    List<String> reachable() {
        return List.copyOf(reachable.values());
    }

    /** Handles another node's probe and returns the response. */
    DiscoveryMessage respond(DiscoveryMessage other) {
        handle(other);
        return message("");
    }

    private DiscoveryMessage message(String expectedAddress) {
        ClusterNode node = clusterNode.get();
        List<String> peers = node == null
                ? List.of()
                : node.quorum().members().stream().map(Member::address).toList();
        return new DiscoveryMessage(lineage, self.get(), clientAddress(), expectedAddress, peers);
    }

    private void handle(DiscoveryMessage other) {
        if (closed) {
            return;
        }
        ClusterNode node = clusterNode.get();
        if (node == null) {
            if (other.expectedAddress().equals(clientAddress())) {
                exclusion.onAddressConflict(other);
            }
        } else if (lineage.equals(other.lineage())) {
            Quorum quorum = node.quorum();
            if (quorum.members().stream()
                            .anyMatch(
                                    member -> member.id().equals(other.sender().id()))
                    && !other.sender().id().equals(self.get().id())) {
                quorum.updateAddress(other.sender());
            }
            if (other.sender().node() != identity.node()) {
                reachable.put(other.sender().node(), other.sender().address());
            }
            other.peers().stream()
                    .filter(peer -> !peer.equals(identity.peerAddress()))
                    .forEach(hints::add);
        } else if (lineage.yieldsTo(other.lineage()) && !isCopyOfALiveNode(node, other.sender())) {
            exclusion.supersededBy(other, lineage.isAncestorOf(other.lineage()));
        }
    }

    /** A backup that was recovered elsewhere, for example for a test, must not stop the original cluster. */
    private static boolean isCopyOfALiveNode(ClusterNode node, Member sender) {
        return node.lease().isValid() && node.images().image().nodes().isLive(sender.node());
    }

    private String clientAddress() {
        return format(identity.clientAddresses().getFirst());
    }

    static String format(Address address) {
        return (address.host().contains(":") ? "[" + address.host() + "]" : address.host()) + ":" + address.port();
    }

    @Override
    public void close() {
        closed = true;
    }
}
