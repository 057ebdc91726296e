package io.millrace.broker.cluster;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.broker.cluster.AgreedImages.Replayed;
import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.Registration;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataBytes;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.CallHost;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.peer.RefusedException;
import io.millrace.broker.peer.Visit;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's view of its cluster, and the entry point of the package. A standalone node only listens for the first
 * join request, which turns it into a cluster member while it keeps serving. Thread-safe.
 */
public final class Cluster implements PeerServer.Host, CallHost.Service, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    /** Longer than an election or a voter change takes. */
    private static final long QUORUM_WAIT_MILLIS = 5_000;

    /** Serves Kafka protocol connections from other nodes. */
    public interface Visits extends AutoCloseable {

        /** Serves the connection until it closes. */
        void serve(Hello from, Visit visit, PeerStream stream) throws IOException, InterruptedException;

        /** Returns the local port at which clients in this process reach the given node. */
        int port(int node);

        @Override
        void close();
    }

    private final Place place;
    private final ClusterMetadata metadata;
    private final Lineage lineage;
    private final Exclusion exclusion;
    private final Discovery discovery;
    private final Uuid incarnation = Uuid.randomUuid();
    private final List<Runnable> leaseListeners = new CopyOnWriteArrayList<>();
    /** Node ids reserved for nodes that are about to register. Guarded by the monitor. */
    private final Set<Integer> promised = new HashSet<>();
    private volatile Supplier<List<MetadataRecord>> kept = List::of;
    /** Both are null while the node is standalone. */
    private volatile Member member;
    private volatile ClusterNode node;
    /** Null until this node can serve inter-broker connections. */
    private volatile Supplier<Visits> visiting;
    private final Object firstVisit = new Object();
    /** Null until the first inter-broker connection. */
    private volatile Visits visits;

    private Cluster(Place place, ClusterMetadata metadata) {
        this.place = place;
        this.metadata = metadata;
        this.lineage = Lineage.read(place.quorum().getParent(), place.clusterId());
        this.exclusion = new Exclusion(place.quorum().getParent());
        this.discovery = new Discovery(place, lineage, exclusion, () -> node, () -> member == null ? new Member(place.node(), incarnation, place.peers(), false) : member);
        exclusion.then(this::leaseChanged);
    }

    /**
     * Returns the peer address from the node's last run as a cluster member; null if it was standalone.
     *
     * @param quorum see {@link NodeIdentity#quorumDirectory}
     */
    public static String lastAddress(Path quorum) {
        return Quorum.self(quorum).map(Member::address).orElse(null);
    }

    /**
     * Creates the view of a standalone node.
     *
     * @param metadata the metadata as a standalone node opens it
     */
    public static Cluster alone(Place place, ClusterMetadata metadata) {
        return new Cluster(place, metadata);
    }

    /**
     * Creates the view of a cluster member. It publishes no metadata before {@link #register}, but already accepts
     * calls from other nodes, which registration needs.
     *
     * @param metadata from {@link ClusterMetadata#ofSeveral}
     */
    public static Cluster ofSeveral(Place place, ClusterMetadata metadata) {
        Cluster cluster = new Cluster(place, metadata);
        boolean isThere = Quorum.exists(place.quorum());
        Member self = Quorum.self(place.quorum()).map(known -> new Member(place.node(), known.id(), place.peers(), known.isVoter()))
                .orElseGet(() -> new Member(place.node(), Uuid.randomUuid(), place.peers(), false));
        cluster.member = self;
        cluster.node = new ClusterNode(place, cluster.lineage, metadata, cluster::leaseChanged,
                (machine, link) -> isThere ? Quorum.open(place.quorum(), self, machine, link) : Quorum.join(place.quorum(), self, machine, link));
        return cluster;
    }

    /**
     * Blocks until the node is registered and has applied all metadata committed before that.
     *
     * @param seeds peer addresses of cluster nodes, used until this node knows the members
     * @param join the client address of a cluster node, in case the known addresses have changed
     * @throws IllegalStateException if the cluster rejects the node; the message names the fix
     */
    public void enter(List<String> seeds, Optional<String> join) {
        try {
            discovery.start(join);
            place.storage().registering(incarnation);
            node.register(this::arrival, seeds, discovery::answering, exclusion);
            place.storage().registered(incarnation);
            node.controlling().registered();
            Membership.record(place.quorum());
            Rejoin.done(place.quorum());
            Replayed replayed = node.images().endReplay();
            metadata.begin(node.shared(), replayed.agreed().image(), replayed.deleted());
            node.images().follow(replayed.agreed());
            node.lease().keep();
        } catch (RefusedException refused) {
            throw new IllegalStateException("the cluster rejected this node: " + refused.getMessage(), refused);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("startup was interrupted", stopped);
        }
    }

    /** Returns whether the node knows any member's address. It does not if its first attempt to join was rejected. */
    public boolean knowsMembers() {
        return !node.quorum().members().isEmpty();
    }

    private Arrival arrival(long previousEpoch) {
        return new Arrival(new Registration(place.node(), incarnation, place.clients(), null, place.logDirs().get(), Place.FEATURES, previousEpoch,
                place.storage().kept(), place.storage().report()), member);
    }

    /** Bootstraps the quorum when the first other node asks to join. Clients are served throughout. */
    private synchronized ClusterNode found() {
        if (node == null) {
            Member self = new Member(place.node(), Uuid.randomUuid(), place.peers(), true);
            place.storage().registering(incarnation);
            metadata.share(records -> {
                ClusterNode founded = new ClusterNode(place, lineage, metadata, this::leaseChanged,
                        (machine, link) -> Quorum.bootstrap(place.quorum(), self, MetadataBytes.of(0, records), machine, link));
                founded.images().follow(founded.images().endReplay().agreed());
                founded.lease().begin();
                member = self;
                node = founded;
                return founded.shared();
            }, new MetadataRecord.NodeRegistered(place.node(), 1, incarnation, place.clients(), null, place.logDirs().get(), Place.FEATURES),
                    kept.get());
            node.lease().keep();
            place.storage().registered(incarnation);
            node.controlling().registered();
            Membership.record(place.quorum());
            discovery.start(Optional.empty());
            LOG.info("this node is no longer standalone; other nodes can join cluster {}", place.clusterId());
        }
        return node;
    }

    @Override
    public short oldestVersion() {
        ClusterNode known = node;
        return known == null ? 1 : known.oldestPeerVersion();
    }

    @Override
    public void check(Hello hello) throws RefusedException {
        if (!hello.clusterId().isEmpty() && !hello.clusterId().equals(lineage.name())) {
            throw new RefusedException("cluster id mismatch: the contacted node belongs to cluster " + lineage.name() + ", and node " + hello.node() + " to cluster " + hello.clusterId()
                    + "; see docs/cluster-recovery.md");
        }
        Optional<String> excluded = exclusion.reason();
        if (excluded.isPresent()) {
            throw new RefusedException(excluded.get());
        }
        if (hello.purpose() != Hello.Purpose.CALLS && node == null) {
            throw new RefusedException("this node is standalone");
        }
        if (hello.purpose() == Hello.Purpose.KAFKA && visiting == null) {
            throw new RefusedException("this node is starting");
        }
    }

    @Override
    public void serve(Hello hello, PeerStream stream) throws IOException, InterruptedException {
        if (hello.purpose() == Hello.Purpose.KAFKA) {
            visits().serve(hello, Visit.read(stream.read()), stream);
            return;
        }
        if (hello.purpose() == Hello.Purpose.REPLICATION) {
            node.feed(hello, stream);
            return;
        }
        try {
            CallHost.serve(hello, stream, this);
        } finally {
            ClusterNode known = node;
            if (known != null) {
                known.images().image().nodes().node(hello.node()).filter(caller -> !caller.fenced()).ifPresent(known.controlling()::lost);
            }
        }
    }

    @Override
    public void tell(Call call, ByteBuffer message) {
        ClusterNode known = node;
        if (call == Call.QUORUM && known != null) {
            known.quorum().receive(bytes(message));
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public byte[] answer(Hello from, Call call, ByteBuffer question) throws IOException, InterruptedException {
        if (call == Call.INTRODUCE) {
            ClusterNode known = found();
            if (!await(() -> known.quorum().leader().isPresent())) {
                throw new RefusedException("its metadata quorum has no leader: " + Majority.awaitedBy(known.quorum()));
            }
            return introduce(known).bytes();
        }
        if (call == Call.GREET) {
            return discovery.answer(Greeting.read(question)).bytes();
        }
        if (call == Call.ALIVE) {
            return new byte[0];
        }
        ClusterNode known = node;
        if (known == null) {
            throw new RefusedException("this node is standalone");
        }
        return switch (call) {
            case REGISTER -> {
                Arrival arrival = Arrival.read(question);
                yield ByteBuffer.allocate(2 * Long.BYTES).putLong(known.controlling().register(arrival.registration(), arrival.member()))
                        .putLong(System.currentTimeMillis()).array();
            }
            case HEARTBEAT -> new byte[] {(byte) (known.controlling().heartbeat(new Heartbeat(from.node(), question.getLong(), question.getLong())) ? 1 : 0)};
            case LEAVE -> {
                known.controlling().leave(from.node(), question.getLong());
                yield new byte[0];
            }
            case LEAD -> {
                yield ByteBuffer.allocate(Integer.BYTES).putInt(visiting == null ? 0 : visits().port(question.getInt())).array();
            }
            case LOG_INFO -> known.describeLogs(question);
            case QUORUM, INTRODUCE, GREET, ALIVE -> throw new RefusedException(call + " is not a request with a response");
        };
    }

    private synchronized Introduction introduce(ClusterNode known) {
        int free = 1;
        Set<Integer> taken = new HashSet<>(promised);
        known.images().image().nodes().all().stream().map(NodeImage::id).forEach(taken::add);
        known.quorum().members().stream().map(Member::node).forEach(taken::add);
        while (taken.contains(free)) {
            free++;
        }
        promised.add(free);
        Set<String> addresses = new LinkedHashSet<>(List.of(place.peers()));
        known.quorum().members().stream().map(Member::address).forEach(addresses::add);
        return new Introduction(lineage, free, List.copyOf(addresses), System.currentTimeMillis());
    }

    /**
     * Starts serving inter-broker connections.
     *
     * @param factory called on the first connection
     */
    public void enableInterBroker(Supplier<Visits> who) {
        visiting = who;
    }

    /** Must not be called before {@link #enableInterBroker}. */
    public Visits visits() {
        Visits known = visits;
        if (known == null) {
            synchronized (firstVisit) {
                known = visits == null ? visiting.get() : visits;
                visits = known;
            }
        }
        return known;
    }

    /** Opens a Kafka protocol connection to another node. */
    public PeerStream visit(int other, Visit visit) throws IOException {
        return shared().visit(other, visit);
    }

    /** Asks a node for the local port at which its in-process clients reach a third node; 0 if there is none. */
    public int lead(int asked, int other) throws IOException, InterruptedException {
        return shared().lead(asked, other);
    }

    private ClusterNode shared() throws IOException {
        ClusterNode known = node;
        if (known == null) {
            throw new IOException("this node is standalone");
        }
        return known;
    }

    /** Returns the {@code host:port} that a joining node must contact. */
    public String door() {
        ClusterNode known = node;
        return known == null ? place.peers() : known.door().orElse(place.peers());
    }

    private void leaseChanged() {
        leaseListeners.forEach(Runnable::run);
    }

    /** @param records the records to include in the initial metadata when this node bootstraps a cluster */
    public void atFounding(Supplier<List<MetadataRecord>> records) {
        kept = records;
    }

    /** Runs {@code changed} after {@link #mayLead} has changed. It must not block. */
    public void onLease(Runnable changed) {
        leaseListeners.add(changed);
    }

    /** Returns whether this node may lead partitions: it is standalone, or has a valid lease. */
    public boolean mayLead() {
        ClusterNode known = node;
        return exclusion.reason().isEmpty() && (known == null || known.lease().isValid());
    }

    /**
     * Runs {@code stop} on its own thread when this node learns that it must not serve. From then on the node leads no
     * partition.
     */
    public void onExclusion(Runnable stop) {
        exclusion.then(stop);
    }

    /**
     * Describes what the quorum is waiting for and how to fix it; empty if it has a leader or the node is standalone.
     */
    public Optional<String> missingMajority() {
        return Optional.ofNullable(node).map(ClusterNode::quorum).filter(quorum -> quorum.leader().isEmpty()).map(Majority::awaitedBy);
    }

    /** Returns why this node does not serve, if the cause is in the cluster. */
    public List<Finding> findings() {
        return exclusion.reason().or(() -> Optional.ofNullable(node).flatMap(known -> known.quorum().failure())).map(why -> new Finding("cluster", "membership", State.FAILED, why))
                .or(() -> missingMajority().filter(_ -> !mayLead()).map(why -> new Finding("cluster", "quorum", State.DEGRADED, "the metadata quorum has no leader: " + why)))
                .stream().toList();
    }

    /** Returns the status of the metadata quorum. A standalone node reports itself as the only voter. */
    public QuorumStatus quorum() {
        ClusterNode known = node;
        if (known == null) {
            long now = System.currentTimeMillis();
            return new QuorumStatus(place.node(), 1, 0, List.of(new QuorumStatus.Replica(place.node(), incarnation, "", true, 0, now, now)));
        }
        Quorum quorum = known.quorum();
        return new QuorumStatus(quorum.leader().orElse(-1), quorum.term(), quorum.appliedIndex(), quorum.progress().stream()
                .map(one -> new QuorumStatus.Replica(one.member().node(), one.member().id(), one.member().address(), one.member().isVoter(), one.lastIndex(), one.lastContact(),
                        one.lastCaughtUp())).toList());
    }

    /**
     * Removes an unregistered node from the quorum. Waits briefly for the voters to change, so that the next node can
     * be stopped right away.
     */
    public void forget(int gone) {
        ClusterNode known = node;
        if (known == null) {
            return;
        }
        // The controller does this too, unless it runs an earlier release.
        known.quorum().removeMember(gone).orTimeout(QUORUM_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            if (!await(() -> Voters.areSettledWithout(gone, known.quorum().members()))) {
                LOG.warn("node {} is unregistered, but the voters of the metadata quorum are not updated yet; the controller will retry", gone);
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean await(BooleanSupplier reached) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUORUM_WAIT_MILLIS);
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                return false;
            }
            Thread.sleep(10);
        }
        return true;
    }

    /** Controlled shutdown: moves this node's leaderships to other nodes before it stops. */
    public void leave() {
        ClusterNode known = node;
        if (known != null) {
            known.leave();
        }
    }

    @Override
    public void close() {
        discovery.close();
        Visits served = visits;
        if (served != null) {
            served.close();
        }
        ClusterNode known = node;
        if (known != null) {
            known.close();
        }
    }
}
