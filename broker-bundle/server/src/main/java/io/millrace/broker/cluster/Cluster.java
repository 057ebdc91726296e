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
 * What this node has to do with others. It may be alone: then there is nothing of a cluster but an ear for the first one that wants to join, which makes
 * this node one of several while it serves. Thread-safe.
 */
public final class Cluster implements PeerServer.Host, CallHost.Service, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    /** Longer than an election or a change of the voters takes. */
    private static final long QUORUM_WAIT_MILLIS = 5_000;

    /** Who come from other nodes to speak the Kafka protocol. */
    public interface Visits extends AutoCloseable {

        /** Until the connection ends. */
        void serve(Hello from, Visit visit, PeerStream stream) throws IOException, InterruptedException;

        /** Where clients in this process reach a node, on this machine. */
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
    /** Numbers of nodes that are about to register. Guarded by the monitor. */
    private final Set<Integer> promised = new HashSet<>();
    private volatile Supplier<List<MetadataRecord>> kept = List::of;
    /** Both are null as long as the node is alone. */
    private volatile Member member;
    private volatile ClusterNode node;
    /** Null as long as nobody can be served. */
    private volatile Supplier<Visits> visiting;
    private final Object firstVisit = new Object();
    /** Null until the first one comes. */
    private volatile Visits visits;

    private Cluster(Place place, ClusterMetadata metadata) {
        this.place = place;
        this.metadata = metadata;
        this.lineage = Lineage.read(place.quorum().getParent(), place.clusterId());
        this.exclusion = new Exclusion(place.quorum().getParent());
        this.discovery = new Discovery(place, lineage, exclusion, () -> node, () -> member == null ? new Member(place.node(), incarnation, place.peers(), false) : member);
        exclusion.then(this::leaseChanged);
    }

    /** Where the node listened for others when it ran last, as one of several; null if it was alone. @param quorum as {@link Place#quorum} */
    public static String lastAddress(Path quorum) {
        return Quorum.self(quorum).map(Member::address).orElse(null);
    }

    /** The node is alone. @param metadata as a node that is alone opens it */
    public static Cluster alone(Place place, ClusterMetadata metadata) {
        return new Cluster(place, metadata);
    }

    /**
     * The node is one of several. It follows nothing before {@link #enter}, but can be called by others, which that needs.
     *
     * @param metadata {@link ClusterMetadata#ofSeveral}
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
     * Blocks until the node is registered, knows everything that was agreed on before, and follows it.
     *
     * @param seeds where nodes of the cluster listen for others, as long as this one does not know them itself
     * @param join  where clients reach a node of the cluster, in case the addresses that this one knows have changed
     * @throws IllegalStateException if it is not let in; the message names the mend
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
            throw new IllegalStateException("the cluster does not let this node in: " + refused.getMessage(), refused);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("the start was interrupted", stopped);
        }
    }

    /** Whether it has the address of any other node; not so if its first attempt to join was refused. */
    public boolean knowsMembers() {
        return !node.quorum().members().isEmpty();
    }

    private Arrival arrival(long previousEpoch) {
        return new Arrival(new Registration(place.node(), incarnation, place.clients(), null, place.logDirs().get(), Place.FEATURES, previousEpoch,
                place.storage().kept(), place.storage().report()), member);
    }

    /** The first one wants to join. What clients do here goes on meanwhile. */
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
            LOG.info("this node is not alone any more: others can join cluster {}", place.clusterId());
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
            throw new RefusedException("this is a node of cluster " + lineage.name() + ", and node " + hello.node() + " calls as one of " + hello.clusterId()
                    + "; see docs/cluster-recovery.md");
        }
        Optional<String> excluded = exclusion.reason();
        if (excluded.isPresent()) {
            throw new RefusedException(excluded.get());
        }
        if (hello.purpose() != Hello.Purpose.CALLS && node == null) {
            throw new RefusedException("this node is alone");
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
                throw new RefusedException("its cluster has no leader: " + Majority.awaitedBy(known.quorum()));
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
            throw new RefusedException("this node is alone");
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
            case QUORUM, INTRODUCE, GREET, ALIVE -> throw new RefusedException(call + " has no answer");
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

    /** Who come from other nodes can be served from now on. @param who made when the first one comes */
    public void serve(Supplier<Visits> who) {
        visiting = who;
    }

    /** Not before they can be served. */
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

    /** Connects to another node, to speak the Kafka protocol there. */
    public PeerStream visit(int other, Visit visit) throws IOException {
        return shared().visit(other, visit);
    }

    /** Where a client in the process of another node reaches a third one, on that node's machine; 0 if it does not. */
    public int lead(int asked, int other) throws IOException, InterruptedException {
        return shared().lead(asked, other);
    }

    private ClusterNode shared() throws IOException {
        ClusterNode known = node;
        if (known == null) {
            throw new IOException("this node is alone");
        }
        return known;
    }

    /** Where a node has to ask that wants to join, {@code host:port}. */
    public String door() {
        ClusterNode known = node;
        return known == null ? place.peers() : known.door().orElse(place.peers());
    }

    private void leaseChanged() {
        leaseListeners.forEach(Runnable::run);
    }

    /** @param records what is to be in force as soon as this node is not alone any more */
    public void atFounding(Supplier<List<MetadataRecord>> records) {
        kept = records;
    }

    /** Has {@code changed} run after {@link #mayLead} changed. Quick, does not block. */
    public void onLease(Runnable changed) {
        leaseListeners.add(changed);
    }

    /** Whether this node may lead partitions: it is alone, or has a lease. */
    public boolean mayLead() {
        ClusterNode known = node;
        return exclusion.reason().isEmpty() && (known == null || known.lease().isValid());
    }

    /** Has {@code stop} run, on a thread of its own, when this node learns that it must not serve; it leads nothing from then on. */
    public void onExclusion(Runnable stop) {
        exclusion.then(stop);
    }

    /** What the quorum waits for, and the ways out; empty if this node knows its leader, or is alone. */
    public Optional<String> missingMajority() {
        return Optional.ofNullable(node).map(ClusterNode::quorum).filter(quorum -> quorum.leader().isEmpty()).map(Majority::awaitedBy);
    }

    /** Why this node does not serve, if the cause lies in the cluster. */
    public List<Finding> findings() {
        return exclusion.reason().or(() -> Optional.ofNullable(node).flatMap(known -> known.quorum().failure())).map(why -> new Finding("cluster", "membership", State.FAILED, why))
                .or(() -> missingMajority().filter(_ -> !mayLead()).map(why -> new Finding("cluster", "quorum", State.DEGRADED, "the cluster has no leader: " + why)))
                .stream().toList();
    }

    /** Who agrees on the metadata; a node that is alone agrees with itself. */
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

    /** Waits a moment until the quorum has followed the removal of a node, so that the next node can be stopped right away. */
    public void forget(int gone) {
        ClusterNode known = node;
        if (known == null) {
            return;
        }
        // The controller does it anyway, unless it is of an earlier release.
        known.quorum().removeMember(gone).orTimeout(QUORUM_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            if (!await(() -> Voters.areSettledWithout(gone, known.quorum().members()))) {
                LOG.warn("node {} is unregistered, and the voters have not changed accordingly yet; the controller goes on trying", gone);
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

    /** Has others lead what this node leads, before it stops. */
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
