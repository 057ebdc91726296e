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
 * Has {@link Controller} decide as long as this node leads the quorum, and the others agree. One decision at a time; heartbeats, which mostly change nothing,
 * never wait for long. Thread-safe.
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
    /** Null as long as another node controls. Changed under the monitor, which guards what follows. */
    private volatile Controller controller;
    private Agreed known;
    private long ticked;
    /** Of the controller's thread. */
    private Agreed grown;
    private long quietSince;
    private final Semaphore signal = new Semaphore(0);
    private volatile boolean wanted;
    private volatile boolean registered;
    private volatile boolean closed;

    /**
     * @param isGone  whether it is sure that a node's process is dead, since nobody listens there; may take a moment
     * @param changed run when the metadata has changed while this node controls; does not block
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

    /** @param leading whether this node leads the quorum and knows everything that was agreed on before. Does not block. */
    void lead(boolean leading) {
        wanted = leading;
        signal.release();
    }

    /** Every node has a whole lease from now on. */
    private void begin() {
        known = images.agreed();
        ticked = now();
        controller = new Controller(known.image(), known.version(), times, ticked);
    }

    /** Does not wait for a decision: one that the others do not hear of takes long, and this node needs its lease from the next controller meanwhile. */
    boolean isLeading() {
        return controller != null && quorum.isLeader();
    }

    /** This node is registered. */
    void registered() {
        registered = true;
    }

    /** The connection to a node ended, which may mean that its process did. */
    void lost(NodeImage node) {
        // After a full outage the leases end together, so that no node leaves an ISR before the others.
        if (registered && isLeading() && isGone.test(node)) {
            LOG.info("node {} is gone: nobody listens at its address", node.id());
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
            // The node that controlled before is dead, most likely: no need to wait for the end of its lease.
            images.image().nodes().all().stream().filter(node -> !node.fenced() && node.id() != self)
                    .forEach(node -> Thread.ofVirtual().name("look at node " + node.id()).start(() -> lost(node)));
        }
        // Nobody is heard while a decision waits for the others, so the time since the tick is no silence.
        decide((deciding, _) -> deciding.onTime(ticked));
        grow();
    }

    /** @return whether this node has just begun to control */
    private synchronized boolean takeOver() {
        boolean leads = wanted && quorum.isLeader();
        boolean begins = leads && controller == null;
        long now = now();
        if (begins) {
            LOG.info("this node controls the cluster");
            begin();
        } else if (!leads) {
            controller = null;
        } else if (now - ticked > times.heartbeat()) {
            // This process was paused, or a decision took long: others could not be heard, so their silence says nothing.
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
            // A change that came during these decisions has not been looked at.
            grown = newest;
            quietSince = now();
        } else if (now() - quietSince > QUIET_MILLIS) {
            // Not while nodes come and go: each change of a leader has clients look for it.
            quietSince = Long.MAX_VALUE / 2;
            decide((deciding, _) -> new Decision(Errors.NONE, PreferredLeaders.next(deciding.image())));
        }
        Voters.reconcile(quorum, () -> images.image().nodes());
    }

    /** @return the epoch of the registration */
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
            LOG.warn("the data directory of node {} is older than its last start, as after a restore: its replicas will not lead before they have caught up,"
                    + " and partitions that only it has lack the records written since", asked.node());
        }
        admit(member);
        return images.image().nodes().node(asked.node()).map(NodeImage::epoch).orElse(-1L);
    }

    /** A node stops in order: others are to lead what it leads. */
    void leave(int node, long epoch) throws IOException {
        Errors error = decide((deciding, _) -> deciding.gone(node, epoch));
        if (error != Errors.NONE) {
            throw refused(error, node);
        }
    }

    private void checkAddress(Registration asked) throws IOException {
        for (NodeImage other : images.image().nodes().all()) {
            if (other.id() != asked.node() && !other.fenced() && other.addresses().stream().anyMatch(asked.addresses()::contains)) {
                throw new RefusedException("node " + other.id() + " is at the address " + asked.addresses().getFirst().host() + ":"
                        + asked.addresses().getFirst().port() + " already; give each node its own listen or advertised.listen");
            }
        }
    }

    private void admit(Member member) {
        boolean votes = quorum.members().stream().anyMatch(known -> known.node() == member.node() && known.isVoter());
        quorum.addMember(new Member(member.node(), member.id(), member.address(), votes)).whenComplete((_, failed) -> {
            if (failed != null) {
                LOG.warn("node {} is not in the quorum yet: {}", member.node(), failed.toString());
            }
        });
    }

    /** @return whether the node is fenced, so that it has no lease */
    boolean heartbeat(Heartbeat beat) throws IOException {
        Errors error = decide((deciding, now) -> deciding.heartbeat(beat, now));
        if (error != Errors.NONE) {
            throw refused(error, beat.node());
        }
        return !images.image().nodes().isLive(beat.node(), beat.epoch());
    }

    private static IOException refused(Errors error, int node) {
        return new RefusedException(switch (error) {
            case DUPLICATE_BROKER_REGISTRATION -> "another process runs as node " + node + "; leave node.id out to get a free number, or stop that process";
            case UNSUPPORTED_VERSION -> "the cluster's metadata version is higher than the release of node " + node + " supports; run the release of the other nodes";
            case INVALID_REGISTRATION -> "this data directory was unregistered, and another node is node " + node + " now; start with an empty data directory and --join";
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

    /** @return false if the image had changed */
    private boolean commit(Agreed decidedBy, List<MetadataRecord> records) {
        try {
            return images.propose(decidedBy, records).get();
        } catch (ExecutionException unknown) {
            LOG.warn("it is unknown whether the others agreed on a decision: {}", unknown.getCause().toString());
            // The next one begins with all that was agreed on by then.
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
                LOG.info("all nodes support metadata version {}, so it is in force; nodes of earlier releases can no longer join", set.version());
            } else if (record instanceof MetadataRecord.NodeFenced fenced) {
                LOG.info("node {} {}", fenced.id(), fenced.fenced() ? "has no lease any more: others lead what it led" : "is there");
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        lead(false);
    }
}
