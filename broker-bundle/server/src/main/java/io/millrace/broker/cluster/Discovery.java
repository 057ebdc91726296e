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
    private static final long ANSWER_MILLIS = 10_000;

    /** @param isClientListener whether the address is a client listener, which reveals the peer address */
    private record Target(String address, boolean isForClients, String expected) {}

    private final Place place;
    private final Lineage lineage;
    private final Exclusion exclusion;
    private final Supplier<ClusterNode> several;
    private final Supplier<Member> self;
    /** Peer addresses reported by other members. They are only probed: a member is trusted only about itself. */
    private final Set<String> hints = ConcurrentHashMap.newKeySet();
    private final Map<Integer, String> answering = new ConcurrentHashMap<>();
    private final Set<Target> busy = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** @param clusterNode returns null while this node is standalone */
    Discovery(Place place, Lineage lineage, Exclusion exclusion, Supplier<ClusterNode> several, Supplier<Member> self) {
        this.place = place;
        this.lineage = lineage;
        this.exclusion = exclusion;
        this.several = several;
        this.self = self;
    }

    /**
     * Must be called once the node is a cluster member.
     *
     * @param join the client address of another node, if configured
     */
    void start(Optional<String> join) {
        Thread.ofVirtual().name("discovery").start(() -> {
            try {
                work(several.get(), join);
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            }
        });
    }

    private void work(ClusterNode node, Optional<String> join) throws InterruptedException {
        long patience = TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS);
        long led = System.nanoTime() - patience;
        while (!closed && exclusion.reason().isEmpty()) {
            if (node.quorum().leader().isPresent()) {
                led = System.nanoTime();
                hints.clear();
            }
            List<Target> targets = System.nanoTime() - led >= patience ? all(node, join) : fenced(node);
            for (Target target : targets) {
                if (busy.add(target)) {
                    Thread.ofVirtual().name("discovery of " + target.address).start(() -> visit(target));
                }
            }
            Thread.sleep(targets.isEmpty() ? IDLE_MILLIS : TICK_MILLIS);
        }
    }

    private List<Target> fenced(ClusterNode node) {
        List<Target> targets = new ArrayList<>();
        if (node.controlling().isLeading()) {
            node.images().image().nodes().all().stream()
                    .filter(NodeImage::fenced)
                    .forEach(missing -> add(node, missing.id(), targets));
        }
        return targets;
    }

    private List<Target> all(ClusterNode node, Optional<String> join) {
        List<Target> targets = new ArrayList<>();
        node.quorum().members().forEach(member -> add(node, member.node(), targets));
        hints.forEach(hint -> targets.add(new Target(hint, false, "")));
        join.ifPresent(address -> targets.add(new Target(address, true, "")));
        return targets;
    }

    private void add(ClusterNode node, int other, List<Target> targets) {
        if (other == place.node()) {
            return;
        }
        Optional<String> clients = node.images().image().nodes().node(other)
                .flatMap(known -> known.addresses().stream().findFirst())
                .map(Discovery::text);
        node.address(other).ifPresent(address -> targets.add(new Target(address, false, clients.orElse(""))));
        // A wiped node has forgotten the peer port that it chose.
        clients.ifPresent(address -> targets.add(new Target(address, true, address)));
    }

    private void visit(Target target) {
        try {
            if (greet(target)) {
                Thread.sleep(PAUSE_MILLIS);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            busy.remove(target);
        }
    }

    /** Returns whether anything listens at that address. */
    private boolean greet(Target target) throws InterruptedException {
        try (PeerLinks links = new PeerLinks(() -> Joining.STRANGER, place.recognition())) {
            String address = target.isForClients ? Joining.peerAddress(target.address, place.recognition()) : target.address;
            heard(Greeting.read(links.ask(address, Call.GREET, greeting(target.expected).bytes(), ANSWER_MILLIS).get()));
            return true;
        } catch (ExecutionException | IOException | RuntimeException failed) {
            LOG.trace("no discovery response from {}: {}", target.address, failed.toString());
            return !(failed.getCause() instanceof ConnectException);
        }
    }

    /** Returns the peer addresses at which other nodes of this cluster have been seen. */
    List<String> answering() {
        return List.copyOf(answering.values());
    }

    /** Handles another node's probe and returns the response. */
    Greeting answer(Greeting other) {
        heard(other);
        return greeting("");
    }

    private Greeting greeting(String expected) {
        ClusterNode node = several.get();
        List<String> peers = node == null ? List.of() : node.quorum().members().stream().map(Member::address).toList();
        return new Greeting(lineage, self.get(), clients(), expected, peers);
    }

    private void heard(Greeting other) {
        if (closed) {
            return;
        }
        ClusterNode node = several.get();
        if (node == null) {
            if (other.expected().equals(clients())) {
                exclusion.displaces(other);
            }
        } else if (lineage.equals(other.lineage())) {
            Quorum quorum = node.quorum();
            if (quorum.members().stream().anyMatch(member -> member.id().equals(other.sender().id()))
                    && !other.sender().id().equals(self.get().id())) {
                quorum.updateAddress(other.sender());
            }
            if (other.sender().node() != place.node()) {
                answering.put(other.sender().node(), other.sender().address());
            }
            other.peers().stream().filter(peer -> !peer.equals(place.peers())).forEach(hints::add);
        } else if (lineage.yieldsTo(other.lineage()) && !isCopyOfALiveNode(node, other.sender())) {
            exclusion.supersededBy(other, lineage.leadsTo(other.lineage()));
        }
    }

    /** A backup that was recovered elsewhere, for example for a test, must not stop the original cluster. */
    private static boolean isCopyOfALiveNode(ClusterNode node, Member sender) {
        return node.lease().isValid() && node.images().image().nodes().isLive(sender.node());
    }

    private String clients() {
        return text(place.clients().getFirst());
    }

    private static String text(Address address) {
        return (address.host().contains(":") ? "[" + address.host() + "]" : address.host()) + ":" + address.port();
    }

    @Override
    public void close() {
        closed = true;
    }
}
