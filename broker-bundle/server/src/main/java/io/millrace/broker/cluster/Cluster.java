package io.millrace.broker.cluster;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.api.health.Obstacle;
import io.millrace.api.http.HttpResource;
import io.millrace.broker.cluster.ReplicatedMetadata.Replayed;
import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.NodeRemoval;
import io.millrace.broker.control.Registration;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataCodec;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.CallServer;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaPreamble;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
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
public final class Cluster implements PeerServer.Host, CallServer.Service, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Cluster.class);
    /** Longer than an election or a voter change takes. */
    private static final long QUORUM_WAIT_MILLIS = 5_000;

    /** Serves Kafka protocol connections from other nodes. */
    public interface InterBrokerService extends AutoCloseable {

        /** Serves the connection until it closes. */
        void serve(Hello from, KafkaPreamble preamble, PeerStream stream) throws IOException, InterruptedException;

        /** Returns the local port at which clients in this process reach the given node. */
        int port(int node);

        @Override
        void close();
    }

    private final NodeIdentity identity;
    private final ClusterMetadata metadata;
    private final Lineage lineage;
    private final Exclusion exclusion;
    private final Discovery discovery;
    private final Uuid incarnation = Uuid.randomUuid();
    private final List<Runnable> leaseListeners = new CopyOnWriteArrayList<>();
    private final NodeIds nodeIds = new NodeIds();

    private volatile Supplier<List<MetadataRecord>> bootstrapRecords = List::of;
    /** Both are null while the node is standalone. */
    private volatile Member member;

    private volatile ClusterNode node;
    /** Null until this node can serve inter-broker connections. */
    private volatile Supplier<InterBrokerService> interBrokerFactory;

    private final Object interBrokerLock = new Object();
    /** Null until the first inter-broker connection. */
    private volatile InterBrokerService interBroker;

    private Cluster(NodeIdentity identity, ClusterMetadata metadata) {
        this.identity = identity;
        this.metadata = metadata;
        this.lineage = Lineage.read(identity.quorumDirectory().getParent(), identity.clusterId());
        this.exclusion = new Exclusion(identity.quorumDirectory().getParent());
        this.discovery = new Discovery(
                identity,
                lineage,
                exclusion,
                () -> node,
                () -> member == null
                        ? new Member(identity.node(), incarnation, identity.peerAddress(), false)
                        : member);
        exclusion.onExcluded(this::leaseChanged);
        metadata.onChange(() -> {
            if (isDecommissioned()) {
                exclusion.onDecommissioned();
            }
        });
    }

    /** Returns whether the cluster has unregistered this node at the end of its decommission. */
    public boolean isDecommissioned() {
        ClusterNode current = node;
        return current != null
                && NodeRemoval.isDecommissioned(
                        current.images().image(), identity.logDirs().get());
    }

    /** Returns the number of unclean leader elections that this node has run since its start. */
    public long uncleanElections() {
        ClusterNode current = node;
        return current == null ? 0 : current.uncleanElections();
    }

    /** Returns the REST resource for operating the cluster. */
    public HttpResource resource() {
        return new ClusterResource(metadata, identity.rack(), () -> node);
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
    public static Cluster standalone(NodeIdentity identity, ClusterMetadata metadata) {
        return new Cluster(identity, metadata);
    }

    /**
     * Creates the view of a cluster member. It publishes no metadata before {@link #register}, but already accepts
     * calls from other nodes, which registration needs.
     *
     * @param metadata from {@link ClusterMetadata#ofSeveral}
     */
    public static Cluster clustered(NodeIdentity identity, ClusterMetadata metadata) {
        Cluster cluster = new Cluster(identity, metadata);
        boolean hasLog = Quorum.exists(identity.quorumDirectory());
        Member self = Quorum.self(identity.quorumDirectory())
                .map(current -> new Member(identity.node(), current.id(), identity.peerAddress(), current.isVoter()))
                .orElseGet(() -> new Member(identity.node(), Uuid.randomUuid(), identity.peerAddress(), false));
        cluster.member = self;
        cluster.node = new ClusterNode(
                identity,
                cluster.lineage,
                metadata,
                cluster::leaseChanged,
                (stateMachine, transport) -> hasLog
                        ? Quorum.open(identity.quorumDirectory(), self, stateMachine, transport)
                        : Quorum.join(identity.quorumDirectory(), self, stateMachine, transport));
        return cluster;
    }

    /**
     * Blocks until the node is registered and has applied all metadata committed before that.
     *
     * @param seeds peer addresses of cluster nodes, used until this node knows the members
     * @param join client addresses of cluster nodes, in case the known addresses have changed
     * @throws IllegalStateException if the cluster rejects the node; the message names the fix
     */
    public void register(List<String> seeds, List<String> join) {
        try {
            discovery.start(join);
            identity.storage().registering(incarnation);
            node.register(this::registrationRequest, seeds, discovery::reachable, exclusion);
            identity.storage().registered(incarnation);
            node.controller().onRegistered();
            MembershipMarker.record(identity.quorumDirectory());
            Rejoin.complete(identity.quorumDirectory());
            Replayed replayed = node.images().endReplay();
            metadata.begin(node.shared(), replayed.current().image(), replayed.deleted());
            node.images().startPublishing(replayed.current());
            node.lease().startRenewing();
        } catch (PeerRejectedException e) {
            throw new IllegalStateException("the cluster rejected this node: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("startup was interrupted", e);
        }
    }

    /** Returns whether the node knows any member's address. It does not if its first attempt to join was rejected. */
    public boolean knowsMembers() {
        return !node.quorum().members().isEmpty();
    }

    private RegistrationRequest registrationRequest(long previousEpoch) {
        return new RegistrationRequest(
                new Registration(
                        identity.node(),
                        incarnation,
                        identity.clientAddresses(),
                        identity.rack(),
                        identity.logDirs().get(),
                        NodeIdentity.FEATURES,
                        previousEpoch,
                        identity.storage().logCondition(),
                        identity.storage().report()),
                member);
    }

    /** Turns a standalone node into the first member of a cluster, without waiting for a join request. */
    public void found(List<String> join) {
        bootstrap(join);
    }

    /** Returns whether at least that many nodes have joined, and the quorum has the voters for that number. */
    boolean hasFormed(int nodes) {
        List<Member> members = quorumMembers();
        return members.size() >= nodes
                && members.stream().filter(Member::isVoter).count()
                        >= Math.min(
                                Voters.targetCount(nodes),
                                Voters.targetCount(members, node.images().image()));
    }

    /** Returns the members of the metadata quorum; empty for a standalone node. */
    List<Member> quorumMembers() {
        ClusterNode current = node;
        return current == null ? List.of() : current.quorum().members();
    }

    /** Bootstraps the quorum, usually when the first other node asks to join. Clients are served throughout. */
    private synchronized ClusterNode bootstrap(List<String> join) {
        if (node == null) {
            Member self = new Member(identity.node(), Uuid.randomUuid(), identity.peerAddress(), true);
            identity.storage().registering(incarnation);
            metadata.share(
                    records -> {
                        ClusterNode bootstrapped = new ClusterNode(
                                identity,
                                lineage,
                                metadata,
                                this::leaseChanged,
                                (stateMachine, transport) -> Quorum.bootstrap(
                                        identity.quorumDirectory(),
                                        self,
                                        MetadataCodec.encode(0, records),
                                        stateMachine,
                                        transport));
                        bootstrapped
                                .images()
                                .startPublishing(
                                        bootstrapped.images().endReplay().current());
                        bootstrapped.lease().grantInitial();
                        member = self;
                        node = bootstrapped;
                        return bootstrapped.shared();
                    },
                    new MetadataRecord.NodeRegistered(
                            identity.node(),
                            1,
                            incarnation,
                            identity.clientAddresses(),
                            identity.rack(),
                            identity.logDirs().get(),
                            NodeIdentity.FEATURES),
                    bootstrapRecords.get());
            node.lease().startRenewing();
            identity.storage().registered(incarnation);
            node.controller().onRegistered();
            MembershipMarker.record(identity.quorumDirectory());
            discovery.start(join);
            LOG.info("this node is no longer standalone; other nodes can join cluster {}", identity.clusterId());
        }
        return node;
    }

    @Override
    public short oldestVersion() {
        ClusterNode current = node;
        return current == null ? 1 : current.oldestPeerVersion();
    }

    @Override
    public void check(Hello hello) throws PeerRejectedException {
        if (!hello.clusterId().isEmpty() && !hello.clusterId().equals(lineage.name())) {
            throw new PeerRejectedException("cluster id mismatch: the contacted node belongs to cluster "
                    + lineage.name() + ", and node " + hello.node() + " to cluster " + hello.clusterId()
                    + "; see docs/operate/cluster-recovery.md");
        }
        Optional<String> excluded = exclusion.reason();
        if (excluded.isPresent()) {
            throw new PeerRejectedException(excluded.get());
        }
        if (hello.purpose() != Hello.Purpose.CALLS && node == null) {
            throw new PeerRejectedException("the contacted node is standalone");
        }
        if (hello.purpose() == Hello.Purpose.KAFKA && interBrokerFactory == null) {
            throw new PeerRejectedException("the contacted node is still starting");
        }
    }

    @Override
    public void serve(Hello hello, PeerStream stream) throws IOException, InterruptedException {
        if (hello.purpose() == Hello.Purpose.KAFKA) {
            interBroker().serve(hello, KafkaPreamble.read(stream.read()), stream);
            return;
        }
        if (hello.purpose() == Hello.Purpose.REPLICATION) {
            node.replicateTo(hello, stream);
            return;
        }
        try {
            CallServer.serve(hello, stream, this);
        } finally {
            ClusterNode current = node;
            if (current != null) {
                current.images()
                        .image()
                        .nodes()
                        .node(hello.node())
                        .filter(caller -> !caller.fenced())
                        .ifPresent(current.controller()::onDisconnect);
            }
        }
    }

    @Override
    public void onMessage(Call call, ByteBuffer message) {
        ClusterNode current = node;
        if (call == Call.QUORUM && current != null) {
            current.quorum().receive(bytes(message));
        }
    }

    private static byte[] bytes(ByteBuffer buffer) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        return bytes;
    }

    @Override
    public byte[] onRequest(Hello from, Call call, ByteBuffer request) throws IOException, InterruptedException {
        if (call == Call.JOIN) {
            ClusterNode current = bootstrap(List.of());
            if (!await(() -> current.quorum().leader().isPresent())) {
                throw new PeerRejectedException(
                        "its metadata quorum has no leader: " + QuorumDiagnosis.describe(current.quorum()));
            }
            return joinInfo(current, JoinRequest.read(request)).bytes();
        }
        if (call == Call.SEED_STATE) {
            return seedState().bytes();
        }
        if (call == Call.DISCOVER) {
            return discovery.respond(DiscoveryMessage.read(request)).bytes();
        }
        if (call == Call.PING) {
            return new byte[0];
        }
        ClusterNode current = node;
        if (current == null) {
            throw new PeerRejectedException("the contacted node is standalone");
        }
        return switch (call) {
            case REGISTER -> {
                RegistrationRequest decoded = RegistrationRequest.read(request);
                yield current.controller()
                        .register(decoded.registration(), decoded.member())
                        .bytes();
            }
            case HEARTBEAT ->
                new byte[] {
                    (byte)
                            (current.controller()
                                            .heartbeat(new Heartbeat(from.node(), request.getLong(), request.getLong()))
                                    ? 1
                                    : 0)
                };
            case CONTROLLED_SHUTDOWN -> {
                current.controller().controlledShutdown(from.node(), request.getLong());
                yield new byte[0];
            }
            case LOCAL_PORT -> {
                yield ByteBuffer.allocate(Integer.BYTES)
                        .putInt(interBrokerFactory == null ? 0 : interBroker().port(request.getInt()))
                        .array();
            }
            case STALLS -> current.stalls().encodeOwn();
            case LOG_INFO -> current.describeLogs(request);
            case QUORUM, JOIN, SEED_STATE, DISCOVER, PING ->
                throw new PeerRejectedException("unexpected request type " + call);
            case DISK_USAGE -> DiskUsageCodec.encode(DiskUsageCodec.measure(metadata.store()));
        };
    }

    private SeedState seedState() {
        return missingMajority()
                .<SeedState>map(diagnosis -> new SeedState.Leaderless(lineage.clusterId(), diagnosis))
                .orElseGet(() -> new SeedState.Joinable(lineage.clusterId(), joinAddress(), isForming()));
    }

    private boolean isForming() {
        return new FormingMarker(identity.quorumDirectory().getParent()).exists();
    }

    private JoinInfo joinInfo(ClusterNode current, Optional<JoinRequest> request) throws PeerRejectedException {
        // Nodes with a seed list start at the same time, so one node must assign all their ids.
        if (request.isPresent() && !current.quorum().isLeader()) {
            throw new PeerRejectedException("it is not the leader of the metadata quorum");
        }
        if (request.filter(asking -> !asking.isSeed()).isPresent() && isForming()) {
            throw new PeerRejectedException("the new cluster admits other nodes once all its seed nodes have joined");
        }
        int free = nodeIds.assign(
                request, current.images().image().nodes(), current.quorum().members());
        Set<String> addresses = new LinkedHashSet<>(List.of(identity.peerAddress()));
        current.quorum().members().stream().map(Member::address).forEach(addresses::add);
        return new JoinInfo(lineage, free, List.copyOf(addresses), System.currentTimeMillis());
    }

    /**
     * Starts serving inter-broker connections.
     *
     * @param factory called on the first connection
     */
    public void enableInterBroker(Supplier<InterBrokerService> factory) {
        interBrokerFactory = factory;
    }

    /** Must not be called before {@link #enableInterBroker}. */
    public InterBrokerService interBroker() {
        InterBrokerService current = interBroker;
        if (current == null) {
            synchronized (interBrokerLock) {
                current = interBroker == null ? interBrokerFactory.get() : interBroker;
                interBroker = current;
            }
        }
        return current;
    }

    /** Opens a Kafka protocol connection to another node. */
    public PeerStream connectKafka(int other, KafkaPreamble preamble) throws IOException {
        return requireClusterNode().connectKafka(other, preamble);
    }

    /** Asks a node for the local port at which its in-process clients reach a third node; 0 if there is none. */
    public int localPort(int via, int other) throws IOException, InterruptedException {
        return requireClusterNode().localPort(via, other);
    }

    private ClusterNode requireClusterNode() throws IOException {
        ClusterNode current = node;
        if (current == null) {
            throw new IOException("this node is standalone");
        }
        return current;
    }

    /** Returns the {@code host:port} that a joining node must contact. */
    public String joinAddress() {
        ClusterNode current = node;
        return current == null ? identity.peerAddress() : current.joinAddress().orElse(identity.peerAddress());
    }

    private void leaseChanged() {
        leaseListeners.forEach(Runnable::run);
    }

    /** @param records the records to include in the initial metadata when this node bootstraps a cluster */
    public void onBootstrap(Supplier<List<MetadataRecord>> records) {
        bootstrapRecords = records;
    }

    /** Runs {@code changed} after {@link #mayLead} or {@link #mayWork} has changed. It must not block. */
    public void onLeaseChange(Runnable changed) {
        leaseListeners.add(changed);
    }

    /** Returns whether this node may lead partitions: it is standalone, or has a valid lease. */
    public boolean mayLead() {
        ClusterNode current = node;
        return exclusion.reason().isEmpty()
                && (current == null || current.lease().isValid());
    }

    /** Returns whether this node may run tasks: like {@link #mayLead}, but also shortly after the lease has expired. */
    public boolean mayWork() {
        ClusterNode current = node;
        return exclusion.reason().isEmpty()
                && (current == null || current.lease().isWithinGrace());
    }

    /** Returns whether another node's address refuses connections. Blocks. */
    public boolean isDead(NodeImage other) {
        ClusterNode current = node;
        return current != null && current.isDead(other);
    }

    /**
     * Runs {@code stop} on its own thread when this node learns that it must not serve. From then on the node leads no
     * partition.
     */
    public void onExclusion(Runnable stop) {
        exclusion.onExcluded(stop);
    }

    /**
     * Describes what the quorum is waiting for and how to fix it; empty if it has a leader or the node is standalone.
     */
    public Optional<String> missingMajority() {
        return Optional.ofNullable(node)
                .map(ClusterNode::quorum)
                .filter(quorum -> quorum.leader().isEmpty())
                .map(QuorumDiagnosis::describe);
    }

    /** Like {@link #missingMajority}, for probes. */
    public Optional<Obstacle> missingQuorum() {
        String summary = "the metadata quorum has no leader";
        return missingMajority().map(diagnosis -> new Obstacle(summary, summary + ": " + diagnosis));
    }

    /** Returns why this node does not serve, if the cause is in the cluster. */
    public List<Finding> findings() {
        return exclusion
                .reason()
                .or(() -> Optional.ofNullable(node)
                        .flatMap(current -> current.quorum().failure()))
                .map(reason -> new Finding("cluster", "membership", State.FAILED, reason))
                .or(() -> missingMajority()
                        .filter(_ -> !mayLead())
                        .map(reason -> new Finding(
                                "cluster", "quorum", State.DEGRADED, "the metadata quorum has no leader: " + reason)))
                .stream()
                .toList();
    }

    /** Returns the replicas, moves and decommissions of the whole cluster that make no progress. */
    public List<Finding> stalls() {
        ClusterNode current = node;
        return current == null ? List.of() : current.stalls().findings();
    }

    /** Returns the status of the metadata quorum. A standalone node reports itself as the only voter. */
    public QuorumStatus quorum() {
        ClusterNode current = node;
        if (current == null) {
            long now = System.currentTimeMillis();
            return new QuorumStatus(
                    identity.node(),
                    1,
                    0,
                    List.of(new QuorumStatus.Replica(identity.node(), incarnation, "", true, 0, now, now)));
        }
        Quorum quorum = current.quorum();
        return new QuorumStatus(
                quorum.leader().orElse(-1),
                quorum.term(),
                quorum.appliedIndex(),
                quorum.progress().stream()
                        .map(status -> new QuorumStatus.Replica(
                                status.member().node(),
                                status.member().id(),
                                status.member().address(),
                                status.member().isVoter(),
                                status.lastIndex(),
                                status.lastContact(),
                                status.lastCaughtUp()))
                        .toList());
    }

    /**
     * Removes an unregistered node from the quorum. Waits briefly for the voters to change, so that the next node can
     * be stopped right away.
     */
    public void removeFromQuorum(int nodeId) {
        ClusterNode current = node;
        if (current == null) {
            return;
        }
        // The controller does this too, unless it runs an earlier release.
        current.quorum().removeMember(nodeId).orTimeout(QUORUM_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            if (!await(() -> Voters.areSettledWithout(nodeId, current.quorum().members()))) {
                LOG.warn(
                        "node {} is unregistered, but the voters of the metadata quorum are not updated yet; the"
                                + " controller will retry",
                        nodeId);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean await(BooleanSupplier reached) throws InterruptedException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(QUORUM_WAIT_MILLIS);
        while (!reached.getAsBoolean()) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Thread.sleep(10);
        }
        return true;
    }

    /** Controlled shutdown: moves this node's leaderships to other nodes before it stops. */
    public void controlledShutdown() {
        ClusterNode current = node;
        if (current != null) {
            current.controlledShutdown();
        }
    }

    @Override
    public void close() {
        discovery.close();
        InterBrokerService served = interBroker;
        if (served != null) {
            served.close();
        }
        ClusterNode current = node;
        if (current != null) {
            current.close();
        }
        exclusion.close();
    }
}
