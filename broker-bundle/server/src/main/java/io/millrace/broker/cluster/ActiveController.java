package io.millrace.broker.cluster;

import io.millrace.broker.cluster.ReplicatedMetadata.VersionedImage;
import io.millrace.broker.control.Controller;
import io.millrace.broker.control.Decision;
import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.NodeRemoval;
import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.control.Registration;
import io.millrace.broker.control.ReplicaExpansion;
import io.millrace.broker.control.ReplicaReplacement;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.PeerRejectedException;
import io.millrace.broker.quorum.Member;
import io.millrace.broker.quorum.Quorum;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Controller} while this node is the quorum leader, and commits its decisions through the quorum.
 * Decisions are made one at a time. Heartbeats rarely change the metadata, so they never wait long. Thread-safe.
 */
final class ActiveController implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ActiveController.class);
    private static final long TICK_MILLIS = 100;
    private static final long QUIET_MILLIS = 5_000;

    private final int self;
    private final ReplicatedMetadata images;
    private final Quorum quorum;
    private final LeaseTimes times;
    private final Predicate<NodeImage> isDead;
    private final Runnable changed;
    private final BalancerDriver balancer;
    /** Null while this node is not the active controller. Written under the monitor, which guards the fields below. */
    private volatile Controller controller;

    private VersionedImage controllerImage;
    private long lastTick;
    /** Confined to the controller thread. */
    private VersionedImage reconciledImage;

    private long quietSince;
    /** Set when this node was not the active controller for a moment, and so may have skipped decisions. */
    private final AtomicBoolean mustReconcile = new AtomicBoolean();

    private final Semaphore signal = new Semaphore(0);
    private volatile boolean isQuorumLeader;
    private volatile boolean registered;
    private volatile boolean closed;

    /**
     * @param isDead whether a node's process is certainly dead because it refuses connections; may block briefly
     * @param changed run when this node becomes the active controller, and on each metadata change while it is; must
     *     not block
     */
    ActiveController(
            int self,
            ReplicatedMetadata images,
            Quorum quorum,
            LeaseTimes times,
            Predicate<NodeImage> isDead,
            Runnable changed,
            BalancerDriver balancer) {
        this.self = self;
        this.images = images;
        this.quorum = quorum;
        this.times = times;
        this.isDead = isDead;
        this.changed = changed;
        this.balancer = balancer;
        Thread.ofVirtual().name("controller").start(this::run);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Does not block.
     *
     * @param isLeader whether this node is the quorum leader and has applied all earlier committed entries
     */
    void onLeaderChange(boolean isLeader) {
        isQuorumLeader = isLeader;
        mustReconcile.set(true);
        signal.release();
    }

    /** Starts a new controller, which grants every node a full lease. */
    private void resetController() {
        controllerImage = images.current();
        lastTick = now();
        controller = new Controller(controllerImage.image(), controllerImage.version(), times, lastTick);
    }

    /**
     * Takes no lock: a decision that cannot reach the quorum blocks for a long time, and meanwhile this node needs its
     * lease from the next controller.
     */
    boolean isActive() {
        return controller != null && quorum.isLeader();
    }

    /** Unlike {@link #isActive}, stays true while the leader lease briefly lapses. */
    boolean isQuorumLeader() {
        return isQuorumLeader;
    }

    /** Records that this node is registered. */
    void onRegistered() {
        registered = true;
    }

    /** Called when a connection to a node has closed. Fences the node if its process is dead. */
    void onDisconnect(NodeImage node) {
        // Not before this node is registered: after a full outage the leases must expire together, so that no node
        // leaves an ISR before the others.
        if (registered && isActive() && isDead.test(node)) {
            LOG.info("node {} is down: its address refuses connections", node.id());
            decide((active, _) -> active.fenceBroker(node.id(), node.epoch()));
        }
    }

    private void run() {
        try {
            while (!closed) {
                if (isQuorumLeader) {
                    signal.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS);
                } else {
                    signal.acquire();
                }
                signal.drainPermits();
                try {
                    step();
                } catch (RuntimeException e) {
                    LOG.error("the controller failed: {}", e.getMessage(), e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void step() {
        if (updateRole()) {
            balancer.reset();
            // The previous controller is probably dead; if so, fence it without waiting for its lease to expire.
            images.image().nodes().all().stream()
                    .filter(node -> !node.fenced() && node.id() != self)
                    .forEach(node -> Thread.ofVirtual()
                            .name("probe of node " + node.id())
                            .start(() -> onDisconnect(node)));
        }
        // No heartbeat is processed while a decision waits for the quorum, so ignore the time since the tick.
        decide((active, _) -> active.fenceExpired(lastTick));
        reconcile();
    }

    /** Returns whether this node has just become the active controller. */
    private synchronized boolean updateRole() {
        boolean isLeader = isQuorumLeader && quorum.isLeader();
        boolean isNew = isLeader && controller == null;
        long now = now();
        if (isNew) {
            LOG.info("this node is now the active controller");
            resetController();
        } else if (!isLeader) {
            controller = null;
        } else if (now - lastTick > times.heartbeatInterval()) {
            // This process was paused, or a decision was slow. Heartbeats could not be processed, so missing ones prove
            // nothing.
            resetController();
        }
        lastTick = now;
        return isNew;
    }

    private void reconcile() {
        if (!isActive()) {
            return;
        }
        VersionedImage latest = images.current();
        if (mustReconcile.getAndSet(false) || latest != reconciledImage) {
            changed.run();
            decide((active, _) -> new Decision(Errors.NONE, MetadataVersion.upgrade(active.image())));
            decide((active, _) -> new Decision(Errors.NONE, ReplicaReplacement.next(active.image())));
            decide((active, _) -> new Decision(Errors.NONE, ReplicaExpansion.next(active.image())));
            decide((active, _) -> new Decision(Errors.NONE, Reassignment.completed(active.image())));
            decide((active, _) -> new Decision(Errors.NONE, PreferredLeaders.drain(active.image())));
            // A change that arrived during these decisions is handled on the next tick.
            reconciledImage = latest;
            quietSince = now();
        } else if (now() - quietSince > QUIET_MILLIS) {
            // Elect preferred leaders only when the cluster is stable: each leader change makes clients refresh their
            // metadata.
            quietSince = Long.MAX_VALUE / 2;
            decide((active, _) -> new Decision(Errors.NONE, PreferredLeaders.next(active.image())));
        }
        if (registered && isActive()) {
            balancer.tick(now());
        }
        Voters.reconcile(quorum, images::image, balancer.deadNodes());
    }

    RegistrationResponse register(Registration registration, Member member) throws IOException {
        checkAddress(registration);
        AtomicBoolean restored = new AtomicBoolean();
        Errors error = decide((active, now) -> {
            restored.set(active.isRestored(registration));
            return active.register(registration, now);
        });
        if (error == Errors.INVALID_REGISTRATION
                && NodeRemoval.isDecommissioned(images.image(), registration.logDirs())) {
            throw new PeerRejectedException(Exclusion.DECOMMISSIONED);
        }
        if (error != Errors.NONE) {
            throw rejection(error, registration.node());
        }
        if (restored.get()) {
            LOG.warn(
                    "the data directory of node {} is older than its last start, probably restored from a backup: its"
                            + " replicas will not lead before they have caught up, and partitions with no other replica"
                            + " have lost the records written since",
                    registration.node());
        }
        addToQuorum(member);
        long epoch = images.image()
                .nodes()
                .node(registration.node())
                .map(NodeImage::epoch)
                .orElse(-1L);
        return new RegistrationResponse(epoch, System.currentTimeMillis(), restored.get());
    }

    /** Controlled shutdown: fences the node, so that its partitions get new leaders. */
    void controlledShutdown(int node, long epoch) throws IOException {
        Errors error = decide((active, _) -> active.fenceBroker(node, epoch));
        if (error != Errors.NONE) {
            throw rejection(error, node);
        }
    }

    private void checkAddress(Registration registration) throws IOException {
        for (NodeImage other : images.image().nodes().all()) {
            if (other.id() != registration.node()
                    && !other.fenced()
                    && other.addresses().stream().anyMatch(registration.addresses()::contains)) {
                throw new PeerRejectedException("node " + other.id() + " already uses the address "
                        + registration.addresses().getFirst().host() + ":"
                        + registration.addresses().getFirst().port()
                        + "; give each node its own listen or advertised.listen");
            }
        }
    }

    private void addToQuorum(Member member) {
        boolean isVoter = quorum.members().stream().anyMatch(known -> known.node() == member.node() && known.isVoter());
        quorum.addMember(new Member(member.node(), member.id(), member.address(), isVoter))
                .whenComplete((_, e) -> {
                    if (e != null) {
                        LOG.warn("cannot add node {} to the metadata quorum yet: {}", member.node(), e.toString());
                    }
                });
    }

    /** Handles a broker heartbeat. Returns whether the node is fenced, and so has no lease. */
    boolean heartbeat(Heartbeat heartbeat) throws IOException {
        Errors error = decide((active, now) -> active.heartbeat(heartbeat, now));
        if (error != Errors.NONE) {
            throw rejection(error, heartbeat.node());
        }
        return !images.image().nodes().isLive(heartbeat.node(), heartbeat.epoch());
    }

    private static IOException rejection(Errors error, int node) {
        return new PeerRejectedException(
                switch (error) {
                    case DUPLICATE_BROKER_REGISTRATION ->
                        "another process is already registered as node " + node
                                + "; omit node.id to get a free id, or stop that process";
                    case UNSUPPORTED_VERSION ->
                        "the cluster's metadata version is higher than the release of node " + node
                                + " supports; run the same release as the other nodes";
                    case INVALID_REGISTRATION ->
                        "this data directory was unregistered, and node id " + node
                                + " now belongs to another node; start with an empty data directory and --join";
                    case STALE_BROKER_EPOCH, BROKER_ID_NOT_REGISTERED -> error.name();
                    case NOT_CONTROLLER -> ClusterNode.NOT_CONTROLLER;
                    default -> error.message();
                });
    }

    private synchronized Errors decide(BiFunction<Controller, Long, Decision> decision) {
        while (isActive()) {
            VersionedImage latest = images.current();
            if (latest != controllerImage) {
                controller.onCommit(latest.image(), latest.version());
                controllerImage = latest;
            }
            Decision decided = decision.apply(controller, now());
            if (decided.records().isEmpty()) {
                return decided.error();
            }
            if (commit(latest, decided.records())) {
                logChanges(decided.records());
                return decided.error();
            }
        }
        mustReconcile.set(true);
        return Errors.NOT_CONTROLLER;
    }

    /** Returns false if the image had changed, or the outcome is unknown. */
    private boolean commit(VersionedImage base, List<MetadataRecord> records) {
        try {
            return images.propose(base, records).get();
        } catch (ExecutionException e) {
            LOG.warn(
                    "a controller decision was not confirmed by the metadata quorum: {}",
                    e.getCause().toString());
            // The next controller starts from everything that is committed by then.
            controller = null;
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            controller = null;
            return false;
        }
    }

    private static void logChanges(List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.MetadataVersionSet set) {
                LOG.info(
                        "all nodes support metadata version {}, so it is now active; nodes of earlier releases can no"
                                + " longer join",
                        set.version());
            } else if (record instanceof MetadataRecord.NodeFenced fenced) {
                LOG.info(
                        "node {} {}",
                        fenced.id(),
                        fenced.fenced() ? "fenced, its partitions get new leaders" : "unfenced");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        onLeaderChange(false);
    }
}
