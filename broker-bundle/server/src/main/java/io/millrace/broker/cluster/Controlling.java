package io.millrace.broker.cluster;

import io.millrace.broker.cluster.AgreedImages.Agreed;
import io.millrace.broker.control.Controller;
import io.millrace.broker.control.Decision;
import io.millrace.broker.control.Growth;
import io.millrace.broker.control.Heartbeat;
import io.millrace.broker.control.LeaseTimes;
import io.millrace.broker.control.PreferredLeaders;
import io.millrace.broker.control.Reassignment;
import io.millrace.broker.control.Registration;
import io.millrace.broker.control.ReplicaReplacement;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.peer.RefusedException;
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
final class Controlling implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Controlling.class);
    private static final long TICK_MILLIS = 100;
    private static final long QUIET_MILLIS = 5_000;

    private final int self;
    private final AgreedImages images;
    private final Quorum quorum;
    private final LeaseTimes times;
    private final Predicate<NodeImage> isGone;
    private final Runnable changed;
    /** Null while this node is not the active controller. Written under the monitor, which guards the fields below. */
    private volatile Controller controller;
    private Agreed known;
    private long ticked;
    /** Confined to the controller thread. */
    private Agreed grown;
    private long quietSince;
    private final Semaphore signal = new Semaphore(0);
    private volatile boolean wanted;
    private volatile boolean registered;
    private volatile boolean closed;

    /**
     * @param isDead whether a node's process is certainly dead because it refuses connections; may block briefly
     * @param changed run when the metadata changes while this node is the active controller; must not block
     */
    Controlling(int self, AgreedImages images, Quorum quorum, LeaseTimes times, Predicate<NodeImage> isGone, Runnable changed) {
        this.self = self;
        this.images = images;
        this.quorum = quorum;
        this.times = times;
        this.isGone = isGone;
        this.changed = changed;
        Thread.ofVirtual().name("controller").start(this::work);
    }

    private static long now() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /**
     * Does not block.
     *
     * @param isLeader whether this node is the quorum leader and has applied all earlier committed entries
     */
    void lead(boolean leading) {
        wanted = leading;
        signal.release();
    }

    /** Starts a new controller, which grants every node a full lease. */
    private void begin() {
        known = images.agreed();
        ticked = now();
        controller = new Controller(known.image(), known.version(), times, ticked);
    }

    /**
     * Takes no lock: a decision that cannot reach the quorum blocks for a long time, and meanwhile this node needs its
     * lease from the next controller.
     */
    boolean isLeading() {
        return controller != null && quorum.isLeader();
    }

    /** Records that this node is registered. */
    void registered() {
        registered = true;
    }

    /** Called when a connection to a node has closed. Fences the node if its process is dead. */
    void lost(NodeImage node) {
        // Not before this node is registered: after a full outage the leases must expire together, so that no node
        // leaves an ISR before the others.
        if (registered && isLeading() && isGone.test(node)) {
            LOG.info("node {} is down: its address refuses connections", node.id());
            decide((deciding, _) -> deciding.gone(node.id(), node.epoch()));
        }
    }

    private void work() {
        try {
            while (!closed) {
                if (wanted) {
                    signal.tryAcquire(TICK_MILLIS, TimeUnit.MILLISECONDS);
                } else {
                    signal.acquire();
                }
                signal.drainPermits();
                try {
                    step();
                } catch (RuntimeException failed) {
                    LOG.error("the controller failed: {}", failed.getMessage(), failed);
                }
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void step() {
        if (takeOver()) {
            // The previous controller is probably dead; if so, fence it without waiting for its lease to expire.
            images.image().nodes().all().stream().filter(node -> !node.fenced() && node.id() != self)
                    .forEach(node -> Thread.ofVirtual().name("probe of node " + node.id()).start(() -> lost(node)));
        }
        // No heartbeat is processed while a decision waits for the quorum, so ignore the time since the tick.
        decide((deciding, _) -> deciding.onTime(ticked));
        grow();
    }

    /** Returns whether this node has just become the active controller. */
    private synchronized boolean takeOver() {
        boolean leads = wanted && quorum.isLeader();
        boolean begins = leads && controller == null;
        long now = now();
        if (begins) {
            LOG.info("this node is now the active controller");
            begin();
        } else if (!leads) {
            controller = null;
        } else if (now - ticked > times.heartbeat()) {
            // This process was paused, or a decision was slow. Heartbeats could not be processed, so missing ones prove
            // nothing.
            begin();
        }
        ticked = now;
        return begins;
    }

    private void grow() {
        Agreed newest = images.agreed();
        if (newest != grown) {
            changed.run();
            decide((deciding, _) -> new Decision(Errors.NONE, MetadataVersion.upgrade(deciding.image())));
            decide((deciding, _) -> new Decision(Errors.NONE, ReplicaReplacement.next(deciding.image())));
            decide((deciding, _) -> new Decision(Errors.NONE, Growth.next(deciding.image())));
            decide((deciding, _) -> new Decision(Errors.NONE, Reassignment.completed(deciding.image())));
            // A change that arrived during these decisions is handled on the next tick.
            grown = newest;
            quietSince = now();
        } else if (now() - quietSince > QUIET_MILLIS) {
            // Elect preferred leaders only when the cluster is stable: each leader change makes clients refresh their
            // metadata.
            quietSince = Long.MAX_VALUE / 2;
            decide((deciding, _) -> new Decision(Errors.NONE, PreferredLeaders.next(deciding.image())));
        }
        Voters.reconcile(quorum, () -> images.image().nodes());
    }

    /** Registers a node and returns its broker epoch. */
    long register(Registration asked, Member member) throws IOException {
        checkAddress(asked);
        AtomicBoolean restored = new AtomicBoolean();
        Errors error = decide((deciding, now) -> {
            restored.set(deciding.isRestored(asked));
            return deciding.register(asked, now);
        });
        if (error != Errors.NONE) {
            throw refused(error, asked.node());
        }
        if (restored.get()) {
            LOG.warn("the data directory of node {} is older than its last start, probably restored from a backup: its replicas will not lead before they have caught up,"
                    + " and partitions with no other replica have lost the records written since", asked.node());
        }
        admit(member);
        return images.image().nodes().node(asked.node()).map(NodeImage::epoch).orElse(-1L);
    }

    /** Controlled shutdown: fences the node, so that its partitions get new leaders. */
    void leave(int node, long epoch) throws IOException {
        Errors error = decide((deciding, _) -> deciding.gone(node, epoch));
        if (error != Errors.NONE) {
            throw refused(error, node);
        }
    }

    private void checkAddress(Registration asked) throws IOException {
        for (NodeImage other : images.image().nodes().all()) {
            if (other.id() != asked.node() && !other.fenced() && other.addresses().stream().anyMatch(asked.addresses()::contains)) {
                throw new RefusedException("node " + other.id() + " already uses the address " + asked.addresses().getFirst().host() + ":"
                        + asked.addresses().getFirst().port() + "; give each node its own listen or advertised.listen");
            }
        }
    }

    private void admit(Member member) {
        boolean votes = quorum.members().stream().anyMatch(known -> known.node() == member.node() && known.isVoter());
        quorum.addMember(new Member(member.node(), member.id(), member.address(), votes)).whenComplete((_, failed) -> {
            if (failed != null) {
                LOG.warn("cannot add node {} to the metadata quorum yet: {}", member.node(), failed.toString());
            }
        });
    }

    /** Handles a broker heartbeat. Returns whether the node is fenced, and so has no lease. */
    boolean heartbeat(Heartbeat beat) throws IOException {
        Errors error = decide((deciding, now) -> deciding.heartbeat(beat, now));
        if (error != Errors.NONE) {
            throw refused(error, beat.node());
        }
        return !images.image().nodes().isLive(beat.node(), beat.epoch());
    }

    private static IOException refused(Errors error, int node) {
        return new RefusedException(switch (error) {
            case DUPLICATE_BROKER_REGISTRATION -> "another process is already registered as node " + node + "; omit node.id to get a free id, or stop that process";
            case UNSUPPORTED_VERSION -> "the cluster's metadata version is higher than the release of node " + node + " supports; run the same release as the other nodes";
            case INVALID_REGISTRATION -> "this data directory was unregistered, and node id " + node + " now belongs to another node; start with an empty data directory and --join";
            case STALE_BROKER_EPOCH, BROKER_ID_NOT_REGISTERED -> error.name();
            case NOT_CONTROLLER -> ClusterNode.NOT_CONTROLLER;
            default -> error.message();
        });
    }

    private synchronized Errors decide(BiFunction<Controller, Long, Decision> decision) {
        while (isLeading()) {
            Agreed newest = images.agreed();
            if (newest != known) {
                controller.follow(newest.image(), newest.version());
                known = newest;
            }
            Decision decided = decision.apply(controller, now());
            if (decided.records().isEmpty()) {
                return decided.error();
            }
            if (commit(newest, decided.records())) {
                tell(decided.records());
                return decided.error();
            }
        }
        return Errors.NOT_CONTROLLER;
    }

    /** Returns false if the image had changed, or the outcome is unknown. */
    private boolean commit(Agreed decidedBy, List<MetadataRecord> records) {
        try {
            return images.propose(decidedBy, records).get();
        } catch (ExecutionException unknown) {
            LOG.warn("a controller decision was not confirmed by the metadata quorum: {}", unknown.getCause().toString());
            // The next controller starts from everything that is committed by then.
            controller = null;
            return false;
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            controller = null;
            return false;
        }
    }

    private static void tell(List<MetadataRecord> records) {
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.MetadataVersionSet set) {
                LOG.info("all nodes support metadata version {}, so it is now active; nodes of earlier releases can no longer join", set.version());
            } else if (record instanceof MetadataRecord.NodeFenced fenced) {
                LOG.info("node {} {}", fenced.id(), fenced.fenced() ? "fenced, its partitions get new leaders" : "unfenced");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        lead(false);
    }
}
