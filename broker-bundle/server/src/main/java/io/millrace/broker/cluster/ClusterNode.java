package io.millrace.broker.cluster;

import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.ReplicaLogInfo;
import io.millrace.broker.control.StorageReport;
import io.millrace.broker.control.UncleanLeaderElection;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.ClusterMetadata.Shared;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.Call;
import io.millrace.broker.peer.Hello;
import io.millrace.broker.peer.KafkaPreamble;
import io.millrace.broker.peer.PeerAuthenticator;
import io.millrace.broker.peer.PeerLinks;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.peer.PeerServer;
import io.millrace.broker.peer.PeerStream;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import io.millrace.broker.quorum.Transport;
import io.millrace.broker.replica.PartitionId;
import io.millrace.broker.replica.ReplicaManager;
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

    private static final LeaseTimes TIMES = LeaseTimes.DEFAULT;
    private static final int PROBE_ATTEMPTS = 20;
    private static final long PROBE_BACKOFF_MILLIS = 30;
    private static final long LOG_INTERVAL_SECONDS = 10;
    private static final long CALL_TIMEOUT_MILLIS = 1_000;
    private static final long REGISTER_TIMEOUT_MILLIS = 5_000;
    private static final long SHUTDOWN_TIMEOUT_MILLIS = 1_500;

    /** Opens the quorum. */
    @FunctionalInterface
    interface QuorumFactory {
        Quorum open(ReplicatedMetadata stateMachine, Transport transport);
    }

    private final String clusterName;
    private final int self;
    private final PeerLinks links;
    private final PeerAuthenticator authenticator;
    private final ReplicatedMetadata images;
    private final Quorum quorum;
    private final ActiveController controller;
    private final OfflinePartitions offline;
    private final Lease lease;
    private final ReplicaManager replicas;
    private final DiskUsages diskUsages;
    private final StallMonitor stalls;
    private volatile boolean isQuorumLeader;
    /** Null until the controller is constructed; the quorum can report a leader before that. */
    private volatile ActiveController controllerToNotify;

    /**
     * @param metadata applies the changes once publishing has started
     * @param leaseChanged run when this node gains or loses its lease
     */
    ClusterNode(
            NodeIdentity identity,
            Lineage lineage,
            ClusterMetadata metadata,
            Runnable leaseChanged,
            QuorumFactory quorumFactory) {
        this.clusterName = lineage.name();
        this.self = identity.node();
        this.authenticator = identity.authenticator();
        this.links = new PeerLinks(() -> hello(Hello.Purpose.CALLS), authenticator, this::oldestPeerVersion);
        this.images = new ReplicatedMetadata(metadata.follower(), (_, _, isLeader) -> onLeaderChange(isLeader));
        this.quorum = quorumFactory.open(images, (to, message) -> links.sendOneWay(to.address(), Call.QUORUM, message));
        images.setQuorum(quorum);
        this.offline = new OfflinePartitions(
                images,
                this::describeLogs,
                // Not the quorum leader's lease, which can lapse and return without a notification.
                () -> isQuorumLeader,
                image -> Boolean.parseBoolean(metadata.settingsBy(image)
                        .value(UncleanLeaderElection.ENABLE)
                        .strip()));
        this.diskUsages = new DiskUsages(self, metadata.store(), links, this::address);
        BalancerDriver balancer = new BalancerDriver(images, quorum, diskUsages, metadata::settings);
        this.controller =
                new ActiveController(self, images, quorum, TIMES, this::isDead, offline::onMetadataChange, balancer);
        this.lease = new Lease(this::sendHeartbeat, TIMES, leaseChanged);
        this.replicas = new ReplicaManager(
                self,
                images,
                node -> connect(node, Hello.Purpose.REPLICATION),
                (topic, partition, epoch, start) -> metadata.remoteStates().load(topic, partition, epoch, start),
                metadata.store()::isAnyDiskFull,
                () -> metadata.settings().number("log.scrub.bytes.per.second"),
                () -> metadata.settings().number("balancer.bytes.per.second"));
        this.stalls = new StallMonitor(
                self,
                images::image,
                new StallEvidence(metadata, replicas, controller, balancer, diskUsages),
                node -> request(node, Call.STALLS, new byte[0]));
        controllerToNotify = controller;
        controller.onLeaderChange(isQuorumLeader);
    }

    private void onLeaderChange(boolean isLeader) {
        isQuorumLeader = isLeader;
        ActiveController known = controllerToNotify;
        if (known != null) {
            known.onLeaderChange(isLeader);
        }
    }

    private Hello hello(Hello.Purpose purpose) {
        return new Hello(purpose, clusterName, self, brokerEpoch());
    }

    /**
     * Releases that speak only version 1 skip records of later metadata versions. They must not vote or lead once such
     * a version is active.
     */
    short oldestPeerVersion() {
        return (short) (images.image().nodes().metadataVersion() > 0 ? 2 : 1);
    }

    /** Returns this node's broker epoch; -1 if it is not registered. */
    private long brokerEpoch() {
        return images.image().nodes().node(self).map(NodeImage::epoch).orElse(-1L);
    }

    ReplicatedMetadata images() {
        return images;
    }

    ActiveController controller() {
        return controller;
    }

    Quorum quorum() {
        return quorum;
    }

    DiskUsages diskUsages() {
        return diskUsages;
    }

    StallMonitor stalls() {
        return stalls;
    }

    Lease lease() {
        return lease;
    }

    Shared shared() {
        return new Shared(images, replicas.roles(), offline::electUncleanly);
    }

    long uncleanElections() {
        return offline.uncleanElections();
    }

    /** Returns the response to {@link Call#LOG_INFO}. */
    byte[] describeLogs(ByteBuffer request) {
        return LogInfoCodec.response(replicas.describe(LogInfoCodec.readRequest(request)));
    }

    private CompletableFuture<Map<PartitionId, ReplicaLogInfo>> describeLogs(int node, List<PartitionId> partitions) {
        if (node == self) {
            return CompletableFuture.completedFuture(replicas.describe(partitions));
        }
        return request(node, Call.LOG_INFO, LogInfoCodec.request(partitions)).thenApply(LogInfoCodec::readResponse);
    }

    private CompletableFuture<ByteBuffer> request(int node, Call call, byte[] payload) {
        return address(node)
                .map(address -> links.request(address, call, payload, CALL_TIMEOUT_MILLIS)
                        .orTimeout(2 * CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                .orElseGet(() -> CompletableFuture.failedFuture(new IOException("node " + node + " has no address")));
    }

    /** Returns a node's peer address. */
    Optional<String> address(int node) {
        return quorum.members().stream()
                .filter(member -> member.node() == node)
                .map(Member::address)
                .findFirst();
    }

    /**
     * Returns whether the node's process is certainly dead. A killed node refuses connections; a paused or partitioned
     * one may still resume.
     */
    boolean isDead(NodeImage node) {
        Optional<String> address = address(node.id());
        if (address.isEmpty()) {
            return false;
        }
        for (int tries = 0; tries < PROBE_ATTEMPTS; tries++) {
            try (PeerStream alive =
                    PeerServer.connect(PeerLinks.parse(address.get()), hello(Hello.Purpose.CALLS), authenticator)) {
                LOG.trace("node {} is reachable: {}", node.id(), alive);
                return false;
            } catch (ConnectException e) {
                return true;
            } catch (IOException e) {
                // A dying process keeps listening for a moment.
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PROBE_BACKOFF_MILLIS));
            }
        }
        return false;
    }

    /** Blocks until the node is registered and has applied all metadata committed before that. */
    void register(
            LongFunction<RegistrationRequest> requests,
            List<String> seeds,
            Supplier<List<String>> reachable,
            Exclusion exclusion)
            throws InterruptedException, PeerRejectedException {
        long rejectedSince = System.nanoTime();
        long loggedAt = rejectedSince;
        long fallbackAt = rejectedSince + TimeUnit.MILLISECONDS.toNanos(TIMES.sessionTimeout());
        RegistrationRequest request = requests.apply(brokerEpoch());
        StorageReport storage = request.registration().storage();
        replicas.markRestored(storage.lost());
        while (!isRegistered(request)) {
            images.requireReadable();
            Optional<String> excluded = exclusion.reason().or(quorum::failure);
            if (excluded.isPresent()) {
                throw new IllegalStateException(excluded.get());
            }
            try {
                // No leader contacts a removed node, so it asks the members that it knows.
                List<String> target = seeds.isEmpty() && System.nanoTime() - fallbackAt > 0 ? reachable.get() : seeds;
                RegistrationResponse response = RegistrationResponse.read(
                        callController(target, Call.REGISTER, request.bytes(), REGISTER_TIMEOUT_MILLIS));
                ClockSkew.check(System.currentTimeMillis(), response.time(), "the controller")
                        .ifPresent(LOG::warn);
                if (response.restored()) {
                    replicas.markRestored(storage.present());
                }
            } catch (PeerRejectedException e) {
                // The previous process's lease may not have expired yet.
                if (e.getMessage().equals(NOT_CONTROLLER)) {
                    rejectedSince = System.nanoTime();
                } else if (System.nanoTime() - rejectedSince
                        > TimeUnit.MILLISECONDS.toNanos(2 * TIMES.sessionTimeout())) {
                    throw e;
                }
            } catch (IOException e) {
                rejectedSince = System.nanoTime();
                LOG.debug("not registered yet: {}", e.toString());
            }
            if (System.nanoTime() - loggedAt > TimeUnit.SECONDS.toNanos(LOG_INTERVAL_SECONDS)) {
                loggedAt = System.nanoTime();
                LOG.warn(
                        "this node waits for the others to form a metadata quorum: {}",
                        QuorumDiagnosis.describe(quorum));
            }
            Thread.sleep(50);
            request = requests.apply(brokerEpoch());
        }
    }

    private boolean isRegistered(RegistrationRequest request) {
        return images.image()
                .nodes()
                .node(self)
                .filter(node -> node.incarnation().equals(request.registration().incarnation()))
                .isPresent();
    }

    private boolean sendHeartbeat() throws IOException, InterruptedException {
        long applied = images.current().version();
        if (controller.isActive()) {
            return controller.heartbeat(new Heartbeat(self, brokerEpoch(), applied));
        }
        ByteBuffer response = callController(
                List.of(),
                Call.HEARTBEAT,
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(brokerEpoch())
                        .putLong(applied)
                        .array(),
                CALL_TIMEOUT_MILLIS);
        return response.get() != 0;
    }

    /**
     * Sends a request to the active controller.
     *
     * @param seeds the addresses to try while this node does not know the controller
     */
    private ByteBuffer callController(List<String> seeds, Call call, byte[] request, long timeoutMillis)
            throws IOException, InterruptedException {
        OptionalInt leader = quorum.leader();
        Optional<String> known = leader.isPresent() ? address(leader.getAsInt()) : Optional.empty();
        IOException last = new IOException("the cluster has no active controller");
        for (String address : known.map(List::of).orElse(seeds)) {
            try {
                return links.request(address, call, request, timeoutMillis)
                        .get(2 * timeoutMillis, TimeUnit.MILLISECONDS);
            } catch (ExecutionException e) {
                last = e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
                if (last instanceof PeerRejectedException && !NOT_CONTROLLER.equals(last.getMessage())) {
                    throw last;
                }
            } catch (TimeoutException | CancellationException e) {
                last = new IOException("the node at " + address + " did not respond in time", e);
            }
        }
        throw last;
    }

    private PeerStream connect(int node, Hello.Purpose purpose) throws IOException {
        String address =
                address(node).orElseThrow(() -> new IOException("node " + node + " is not a member of the cluster"));
        PeerStream stream =
                PeerServer.connect(PeerLinks.parse(address), hello(purpose), authenticator, oldestPeerVersion());
        links.watch(stream, address);
        return stream;
    }

    /** Opens a Kafka protocol connection to another node. */
    PeerStream connectKafka(int node, KafkaPreamble preamble) throws IOException {
        PeerStream stream = connect(node, Hello.Purpose.KAFKA);
        try {
            stream.write(preamble.bytes());
            return stream;
        } catch (IOException | RuntimeException e) {
            stream.close();
            throw e;
        }
    }

    /** Asks a node for the local port at which its in-process clients reach a third node; 0 if there is none. */
    int localPort(int target, int node) throws IOException, InterruptedException {
        try {
            return links.request(
                            address(target)
                                    .orElseThrow(() ->
                                            new IOException("node " + target + " is not a member of the cluster")),
                            Call.LOCAL_PORT,
                            ByteBuffer.allocate(Integer.BYTES).putInt(node).array(),
                            CALL_TIMEOUT_MILLIS)
                    .get(CALL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                    .getInt();
        } catch (ExecutionException | TimeoutException | CancellationException e) {
            throw new IOException("node " + target + " did not return its local port for node " + node, e);
        }
    }

    /** Returns the address that a joining node must contact: the quorum leader's, so that one node assigns all ids. */
    Optional<String> joinAddress() {
        return quorum.leader().isPresent() ? address(quorum.leader().getAsInt()) : Optional.empty();
    }

    /** Replicates the partitions that this node leads to a follower. */
    void replicateTo(Hello follower, PeerStream stream) throws InterruptedException {
        replicas.replicateTo(follower, stream);
    }

    /**
     * Controlled shutdown: moves this node's leaderships to other nodes, so that clients need not wait for its lease to
     * expire. Blocks only briefly.
     */
    void controlledShutdown() {
        try {
            quorum.resign().get(SHUTDOWN_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
            lease.close();
            long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SHUTDOWN_TIMEOUT_MILLIS);
            while (images.image().nodes().isLive(self) && System.nanoTime() < deadline) {
                try {
                    if (controller.isActive()) {
                        // No other node can take over.
                        return;
                    }
                    callController(
                            List.of(),
                            Call.CONTROLLED_SHUTDOWN,
                            ByteBuffer.allocate(Long.BYTES)
                                    .putLong(brokerEpoch())
                                    .array(),
                            CALL_TIMEOUT_MILLIS);
                } catch (IOException e) {
                    LOG.debug("controlled shutdown request failed, will retry: {}", e.toString());
                }
                Thread.sleep(20);
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.debug("cannot transfer the quorum leadership before shutdown: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        lease.close();
        controller.close();
        offline.close();
        stalls.close();
        replicas.close();
        images.close();
        quorum.close();
        links.close();
    }
}
