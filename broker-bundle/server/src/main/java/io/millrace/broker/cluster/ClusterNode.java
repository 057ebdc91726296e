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

/** This node as one of several: its part in the quorum, its registration and lease, its replicas, and what it does for the others. Thread-safe. */
final class ClusterNode implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ClusterNode.class);
    /** What a node answers that does not control the cluster. */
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
    /** Set when there is one to tell. */
    private volatile Controlling told;

    /**
     * @param metadata     follows the changes once it is told where to begin
     * @param leaseChanged run when this node has a lease, or has none any more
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

    /** Releases that speak only version 1 skip the records of later metadata versions, so they must not vote or lead then. */
    short oldestPeerVersion() {
        return (short) (images.image().nodes().metadataVersion() > 0 ? 2 : 1);
    }

    /** Of this node's registration; -1 if there is none. */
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

    /** The answer to {@link Call#LOG_INFO}. */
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

    /** Where a node listens for others. */
    Optional<String> address(int node) {
        return quorum.members().stream().filter(member -> member.node() == node).map(Member::address).findFirst();
    }

    /** A node that was killed has nobody listening; one that is paused or cut off may go on. */
    private boolean isGone(NodeImage node) {
        Optional<String> address = address(node.id());
        if (address.isEmpty()) {
            return false;
        }
        for (int tries = 0; tries < GONE_TRIES; tries++) {
            try (PeerStream alive = PeerServer.call(PeerLinks.parse(address.get()), hello(Hello.Purpose.CALLS), recognition)) {
                LOG.trace("node {} is there: {}", node.id(), alive);
                return false;
            } catch (ConnectException refused) {
                return true;
            } catch (IOException unknown) {
                // A process that is dying still listens for a moment.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(GONE_PAUSE_MILLIS));
            }
        }
        return false;
    }

    /** Blocks until the node is registered and knows everything that was agreed on before. */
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
                // No leader speaks to a node that was removed, so it asks the members that it knows.
                List<String> asked = seeds.isEmpty() && System.nanoTime() - asksAll > 0 ? answering.get() : seeds;
                ByteBuffer answer = ask(asked, Call.REGISTER, arrival.bytes(), REGISTER_MILLIS);
                // After the epoch.
                Clocks.compare(System.currentTimeMillis(), answer.getLong(answer.position() + Long.BYTES), "the node that decides").ifPresent(LOG::warn);
            } catch (RefusedException refused) {
                // The lease of the process before this one may not have ended yet.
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
                LOG.warn("this node waits for the others: {}", Majority.awaitedBy(quorum));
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

    /** Asks the controller. @param seeds who may know it, as long as this node does not */
    private ByteBuffer ask(List<String> seeds, Call call, byte[] question, long millis) throws IOException, InterruptedException {
        OptionalInt leader = quorum.leader();
        Optional<String> known = leader.isPresent() ? address(leader.getAsInt()) : Optional.empty();
        IOException last = new IOException("nobody controls the cluster at the moment");
        for (String address : known.map(List::of).orElse(seeds)) {
            try {
                return links.ask(address, call, question, millis).get(2 * millis, TimeUnit.MILLISECONDS);
            } catch (ExecutionException failed) {
                last = failed.getCause() instanceof IOException told ? told : new IOException(failed.getCause());
                if (last instanceof RefusedException && !NOT_CONTROLLER.equals(last.getMessage())) {
                    throw last;
                }
            } catch (TimeoutException | CancellationException late) {
                last = new IOException("the node at " + address + " does not answer", late);
            }
        }
        throw last;
    }

    private PeerStream call(int node, Hello.Purpose purpose) throws IOException {
        String address = address(node).orElseThrow(() -> new IOException("node " + node + " is not there"));
        PeerStream there = PeerServer.call(PeerLinks.parse(address), hello(purpose), recognition, oldestPeerVersion());
        links.watch(there, address);
        return there;
    }

    /** Connects to another node, to speak the Kafka protocol there. */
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

    /** Where a client in the process of another node reaches a third one, on that node's machine. @return 0 if it does not */
    int lead(int asked, int node) throws IOException, InterruptedException {
        try {
            return links.ask(address(asked).orElseThrow(() -> new IOException("node " + asked + " is not there")), Call.LEAD,
                    ByteBuffer.allocate(Integer.BYTES).putInt(node).array(), CALL_MILLIS).get(CALL_MILLIS, TimeUnit.MILLISECONDS).getInt();
        } catch (ExecutionException | TimeoutException | CancellationException failed) {
            throw new IOException("node " + asked + " does not say where its clients reach node " + node, failed);
        }
    }

    /** Where a node that joins has to ask: one gives numbers to new nodes. */
    Optional<String> door() {
        return quorum.leader().isPresent() ? address(quorum.leader().getAsInt()) : Optional.empty();
    }

    /** Sends another node the records that it follows here. */
    void feed(Hello follower, PeerStream stream) throws IOException {
        replicas.feed(follower, stream);
    }

    /** Has others lead what this node leads, so that its clients need not wait. Takes a moment at most. */
    void leave() {
        try {
            quorum.resign().get(LEAVE_MILLIS, TimeUnit.MILLISECONDS);
            lease.close();
            long until = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LEAVE_MILLIS);
            while (images.image().nodes().isLive(self) && System.nanoTime() < until) {
                try {
                    if (controlling.isLeading()) {
                        // Nobody else can.
                        return;
                    }
                    ask(List.of(), Call.LEAVE, ByteBuffer.allocate(Long.BYTES).putLong(epoch()).array(), CALL_MILLIS);
                } catch (IOException later) {
                    LOG.debug("others do not lead yet: {}", later.toString());
                }
                Thread.sleep(20);
            }
        } catch (ExecutionException | TimeoutException stays) {
            LOG.debug("this node led the quorum to the end: {}", stays.toString());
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
