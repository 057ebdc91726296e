package io.millrace.broker.cluster;

import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.UncleanElection;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.ClusterMetadata.Shared;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.peer.Recognition;
import io.millrace.broker.peer.RefusedException;
import io.millrace.broker.peer.Visit;
import io.millrace.broker.quorum.Transport;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import io.millrace.broker.replica.PartitionId;
import io.millrace.broker.replica.Replicas;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node as a cluster member: its quorum member, registration, lease and replicas, and the requests that it serves
 * for other nodes. Thread-safe.
 */
final class ClusterNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** The rejection from a node that is not the active controller. This text is part of the peer protocol. */
    static final String NOT_CONTROLLER = "NOT_CONTROLLER";
    private static final LeaseTimes TIMES = LeaseTimes.STANDARD;
    private static final int GONE_TRIES = 20;
    private static final long GONE_PAUSE_MILLIS = 30;
    private static final long TELL_SECONDS = 10;
    private static final long CALL_MILLIS = 1_000;
    private static final long REGISTER_MILLIS = 5_000;
    private static final long LEAVE_MILLIS = 1_500;

    /** Opens the quorum. */
    @FunctionalInterface
    interface Opening {
        Quorum open(AgreedImages machine, Transport link);
    }

    private final String clusterName;
    private final int self;
    private final PeerLinks links;
    private final Recognition recognition;
    private final AgreedImages images;
    private final Quorum quorum;
    private final Controlling controlling;
    private final OfflinePartitions offline;
    private final Lease lease;
    private final Replicas replicas;
    private volatile boolean leading;
    /** Null until the controller is constructed; the quorum can report a leader before that. */
    private volatile Controlling told;

    /**
     * @param metadata applies the changes once publishing has started
     * @param leaseChanged run when this node gains or loses its lease
     */
    ClusterNode(Place place, Lineage lineage, ClusterMetadata metadata, Runnable leaseChanged, Opening opening) {
        this.clusterName = lineage.name();
        this.self = place.node();
        this.recognition = place.recognition();
        this.links = new PeerLinks(() -> hello(Hello.Purpose.CALLS), recognition, this::oldestPeerVersion);
        this.images = new AgreedImages(metadata.follower(), (_, _, leads) -> led(leads));
        this.quorum = opening.open(images, (to, message) -> links.tell(to.address(), Call.QUORUM, message));
        images.changeBy(quorum);
        this.offline = new OfflinePartitions(images, this::describeLogs, quorum::isLeader,
                image -> Boolean.parseBoolean(metadata.settingsBy(image).value(UncleanElection.ENABLE).strip()));
        this.controlling = new Controlling(self, images, quorum, TIMES, this::isGone, offline::changed);
        this.lease = new Lease(this::beat, TIMES, leaseChanged);
        this.replicas = new Replicas(self, images, node -> call(node, Hello.Purpose.REPLICATION),
                () -> metadata.settings().number("log.scrub.bytes.per.second"));
        told = controlling;
        controlling.lead(leading);
    }

    private void led(boolean leads) {
        leading = leads;
        Controlling known = told;
        if (known != null) {
            known.lead(leads);
        }
    }

    private Hello hello(Hello.Purpose purpose) {
        return new Hello(purpose, clusterName, self, epoch());
    }

    /**
     * Releases that speak only version 1 skip records of later metadata versions. They must not vote or lead once such
     * a version is active.
     */
    short oldestPeerVersion() {
        return (short) (images.image().nodes().metadataVersion() > 0 ? 2 : 1);
    }

    /** Returns this node's broker epoch; -1 if it is not registered. */
    private long epoch() {
        return images.image().nodes().node(self).map(NodeImage::epoch).orElse(-1L);
    }

    AgreedImages images() {
        return images;
    }

    Controlling controlling() {
        return controlling;
    }

    Quorum quorum() {
        return quorum;
    }

    Lease lease() {
        return lease;
    }

    Shared shared() {
        return new Shared(images, replicas, offline::electUncleanly);
    }

    /** Returns the response to {@link Call#LOG_INFO}. */
    byte[] describeLogs(ByteBuffer request) {
        return LogInfoCodec.response(replicas.describe(LogInfoCodec.readRequest(request)));
    }

    private CompletableFuture<Map<PartitionId, ReplicaLogInfo>> describeLogs(int node, List<PartitionId> partitions) {
        if (node == self) {
            return CompletableFuture.completedFuture(replicas.describe(partitions));
        }
        return address(node).map(address -> links.ask(address, Call.LOG_INFO, LogInfoCodec.request(partitions), CALL_MILLIS)
                .orTimeout(2 * CALL_MILLIS, TimeUnit.MILLISECONDS).thenApply(LogInfoCodec::readResponse))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("node " + node + " has no address")));
    }

    /** Returns a node's peer address. */
    Optional<String> address(int node) {
        return quorum.members().stream().filter(member -> member.node() == node).map(Member::address).findFirst();
    }

    /**
     * Returns whether the node's process is certainly dead. A killed node refuses connections; a paused or partitioned
     * one may still resume.
     */
    private boolean isGone(NodeImage node) {
        Optional<String> address = address(node.id());
        if (address.isEmpty()) {
            return false;
        }
        for (int tries = 0; tries < GONE_TRIES; tries++) {
            try (PeerStream alive = PeerServer.call(PeerLinks.parse(address.get()), hello(Hello.Purpose.CALLS), recognition)) {
                LOG.trace("node {} is reachable: {}", node.id(), alive);
                return false;
            } catch (ConnectException refused) {
                return true;
            } catch (IOException unknown) {
                // A dying process keeps listening for a moment.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(GONE_PAUSE_MILLIS));
            }
        }
        return false;
    }

    /** Blocks until the node is registered and has applied all metadata committed before that. */
    void register(LongFunction<Arrival> arrivals, List<String> seeds, Supplier<List<String>> answering, Exclusion exclusion) throws InterruptedException, RefusedException {
        long began = System.nanoTime();
        long told = began;
        long asksAll = began + TimeUnit.MILLISECONDS.toNanos(TIMES.granted());
        Arrival arrival = arrivals.apply(epoch());
        while (!isRegistered(arrival)) {
            images.requireReadable();
            Optional<String> excluded = exclusion.reason().or(quorum::failure);
            if (excluded.isPresent()) {
                throw new IllegalStateException(excluded.get());
            }
            try {
                // No leader contacts a removed node, so it asks the members that it knows.
                List<String> asked = seeds.isEmpty() && System.nanoTime() - asksAll > 0 ? answering.get() : seeds;
                ByteBuffer answer = ask(asked, Call.REGISTER, arrival.bytes(), REGISTER_MILLIS);
                // The controller's time follows the broker epoch in the response.
                Clocks.compare(System.currentTimeMillis(), answer.getLong(answer.position() + Long.BYTES), "the controller").ifPresent(LOG::warn);
            } catch (RefusedException refused) {
                // The previous process's lease may not have expired yet.
                if (refused.getMessage().equals(NOT_CONTROLLER)) {
                    began = System.nanoTime();
                } else if (System.nanoTime() - began > TimeUnit.MILLISECONDS.toNanos(2 * TIMES.granted())) {
                    throw refused;
                }
            } catch (IOException later) {
                began = System.nanoTime();
                LOG.debug("not registered yet: {}", later.toString());
            }
            if (System.nanoTime() - told > TimeUnit.SECONDS.toNanos(TELL_SECONDS)) {
                told = System.nanoTime();
                LOG.warn("this node is waiting for the metadata quorum: {}", Majority.awaitedBy(quorum));
            }
            Thread.sleep(50);
            arrival = arrivals.apply(epoch());
        }
    }

    private boolean isRegistered(Arrival arrival) {
        return images.image().nodes().node(self).filter(node -> node.incarnation().equals(arrival.registration().incarnation())).isPresent();
    }

    private boolean beat() throws IOException, InterruptedException {
        long applied = images.agreed().version();
        if (controlling.isLeading()) {
            return controlling.heartbeat(new Heartbeat(self, epoch(), applied));
        }
        ByteBuffer answer = ask(List.of(), Call.HEARTBEAT, ByteBuffer.allocate(2 * Long.BYTES).putLong(epoch()).putLong(applied).array(), CALL_MILLIS);
        return answer.get() != 0;
    }

    /**
     * Sends a request to the active controller.
     *
     * @param seeds the addresses to try while this node does not know the controller
     */
    private ByteBuffer ask(List<String> seeds, Call call, byte[] question, long millis) throws IOException, InterruptedException {
        OptionalInt leader = quorum.leader();
        Optional<String> known = leader.isPresent() ? address(leader.getAsInt()) : Optional.empty();
        IOException last = new IOException("the cluster has no active controller");
        for (String address : known.map(List::of).orElse(seeds)) {
            try {
                return links.ask(address, call, question, millis).get(2 * millis, TimeUnit.MILLISECONDS);
            } catch (ExecutionException failed) {
                last = failed.getCause() instanceof IOException io ? io : new IOException(failed.getCause());
                if (last instanceof RefusedException && !NOT_CONTROLLER.equals(last.getMessage())) {
                    throw last;
                }
            } catch (TimeoutException | CancellationException late) {
                last = new IOException("the node at " + address + " did not respond in time", late);
            }
        }
        throw last;
    }

    private PeerStream call(int node, Hello.Purpose purpose) throws IOException {
        String address = address(node).orElseThrow(() -> new IOException("node " + node + " is not a member of the cluster"));
        PeerStream there = PeerServer.call(PeerLinks.parse(address), hello(purpose), recognition, oldestPeerVersion());
        links.watch(there, address);
        return there;
    }

    /** Opens a Kafka protocol connection to another node. */
    PeerStream visit(int node, Visit visit) throws IOException {
        PeerStream there = call(node, Hello.Purpose.KAFKA);
        try {
            there.write(visit.bytes());
            return there;
        } catch (IOException | RuntimeException failed) {
            there.close();
            throw failed;
        }
    }

    /** Asks a node for the local port at which its in-process clients reach a third node; 0 if there is none. */
    int lead(int asked, int node) throws IOException, InterruptedException {
        try {
            return links.ask(address(asked).orElseThrow(() -> new IOException("node " + asked + " is not a member of the cluster")), Call.LEAD,
                    ByteBuffer.allocate(Integer.BYTES).putInt(node).array(), CALL_MILLIS).get(CALL_MILLIS, TimeUnit.MILLISECONDS).getInt();
        } catch (ExecutionException | TimeoutException | CancellationException failed) {
            throw new IOException("node " + asked + " did not return its local port for node " + node, failed);
        }
    }

    /** Returns the address that a joining node must contact: the quorum leader's, so that one node assigns all ids. */
    Optional<String> door() {
        return quorum.leader().isPresent() ? address(quorum.leader().getAsInt()) : Optional.empty();
    }

    /** Replicates the partitions that this node leads to a follower. */
    void feed(Hello follower, PeerStream stream) throws IOException {
        replicas.feed(follower, stream);
    }

    /**
     * Controlled shutdown: moves this node's leaderships to other nodes, so that clients need not wait for its lease to
     * expire. Blocks only briefly.
     */
    void leave() {
        try {
            quorum.resign().get(LEAVE_MILLIS, TimeUnit.MILLISECONDS);
            lease.close();
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEAVE_MILLIS);
            while (images.image().nodes().isLive(self) && System.nanoTime() < until) {
                try {
                    if (controlling.isLeading()) {
                        // No other node can take over.
                        return;
                    }
                    ask(List.of(), Call.LEAVE, ByteBuffer.allocate(Long.BYTES).putLong(epoch()).array(), CALL_MILLIS);
                } catch (IOException later) {
                    LOG.debug("controlled shutdown request failed, will retry: {}", later.toString());
                }
                Thread.sleep(20);
            }
        } catch (ExecutionException | TimeoutException stays) {
            LOG.debug("cannot transfer the quorum leadership before shutdown: {}", stays.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        lease.close();
        controlling.close();
        offline.close();
        replicas.close();
        images.close();
        quorum.close();
        links.close();
    }
}
