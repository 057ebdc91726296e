package io.millrace.broker.cluster;

import io.millrace.broker.balance.Balancer;
import io.millrace.broker.balance.BalancerSettings;
import io.millrace.broker.balance.Conditions;
import io.millrace.broker.balance.DiskUsage;
import io.millrace.broker.balance.NodeHistory;
import io.millrace.broker.cluster.ReplicatedMetadata.VersionedImage;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.MetadataVersion;
import io.millrace.broker.metadata.ReplicaMove;
import io.millrace.broker.quorum.Quorum;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Balancer} on the active controller. A round runs on a thread of its own, so that planning never
 * delays a heartbeat. It runs when the metadata or the conditions have changed, and otherwise once a minute to see the
 * disks grow.
 */
final class BalancerDriver {

    private static final Logger LOG = LoggerFactory.getLogger(BalancerDriver.class);
    private static final long MIN_INTERVAL_MILLIS = 300;
    private static final long IDLE_INTERVAL_MILLIS = 60_000;
    private static final long DISK_USAGE_MAX_AGE_MILLIS = 10_000;

    private final ReplicatedMetadata images;
    private final Quorum quorum;
    private final DiskUsages usages;
    private final Supplier<NodeSettings> settings;

    /** Confined to the controller thread, as are the next four fields. */
    private NodeHistory history = new NodeHistory();

    private Conditions conditions = Conditions.NONE;
    private Conditions plannedConditions;
    private long observedAt = Long.MIN_VALUE / 2;
    private long plannedAt;

    /** Confined to the running round, as are the next two fields. */
    private Map<Integer, DiskUsage> disks = Map.of();

    private List<Integer> measuredNodes = List.of();
    private long measuredAt;

    /** The image for which the last round found nothing to do. */
    private volatile VersionedImage settledImage;

    private volatile boolean isRunning;
    /** Null if the last round worked. */
    private volatile String lastError;

    BalancerDriver(ReplicatedMetadata images, Quorum quorum, DiskUsages usages, Supplier<NodeSettings> settings) {
        this.images = images;
        this.quorum = quorum;
        this.usages = usages;
        this.settings = settings;
    }

    /** Forgets how long nodes have been offline, because this node has not watched them since its last term. */
    void reset() {
        history = new NodeHistory();
        conditions = Conditions.NONE;
    }

    /** Returns the nodes whose votes should go to other nodes. */
    Set<Integer> deadNodes() {
        return conditions.dead();
    }

    Optional<String> lastError() {
        return Optional.ofNullable(lastError);
    }

    /** Starts a round if one is due. Does not block. */
    void tick(long now) {
        VersionedImage latest = images.current();
        if (now - observedAt < MIN_INTERVAL_MILLIS || !MetadataVersion.isBalancing(latest.image())) {
            return;
        }
        observedAt = now;
        NodeSettings current = settings.get();
        Conditions observed = history.observe(
                latest.image(),
                Voters.of(quorum),
                new BalancerSettings(
                        Boolean.parseBoolean(current.value("balancer.enable").strip()),
                        current.number("balancer.delay.ms"),
                        current.number("balancer.heal.after.ms")),
                now);
        observed.dead().stream()
                .filter(node -> !conditions.dead().contains(node))
                .forEach(node -> LOG.warn(
                        "node {} has been offline for longer than balancer.heal.after.ms; 'millrace cluster nodes'"
                                + " shows whether its replicas can be rebuilt on other nodes",
                        node));
        conditions = observed;
        boolean isDue =
                latest != settledImage || !observed.equals(plannedConditions) || now - plannedAt > IDLE_INTERVAL_MILLIS;
        if (isDue && !isRunning) {
            isRunning = true;
            plannedConditions = observed;
            plannedAt = now;
            Thread.ofVirtual().name("balancer").start(() -> run(latest, observed, now));
        }
    }

    private void run(VersionedImage base, Conditions observed, long now) {
        try {
            settledImage = null;
            List<Integer> live = base.image().nodes().live();
            if (!live.equals(measuredNodes) || now - measuredAt > DISK_USAGE_MAX_AGE_MILLIS) {
                disks = usages.collect(base.image());
                measuredNodes = live;
                measuredAt = now;
            }
            List<MetadataRecord> records = Balancer.next(base.image(), observed, disks);
            if (records.isEmpty()) {
                settledImage = base;
            } else if (quorum.isLeader() && images.propose(base, records).get()) {
                log(base.image(), records);
            }
            lastError = null;
        } catch (ExecutionException e) {
            lastError = e.getMessage();
            LOG.debug("the balancer's changes were not confirmed, will retry: {}", e.toString());
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // The same input would fail again at once.
            settledImage = base;
            lastError = e.toString();
            LOG.error("the balancer failed: {}", e.getMessage(), e);
        } finally {
            isRunning = false;
        }
    }

    private static void log(ClusterImage before, List<MetadataRecord> records) {
        Set<ReplicaMove> known = Set.copyOf(ReplicaMove.all(before));
        Map<ReplicaMove.Reason, Long> started = ReplicaMove.all(before.with(records)).stream()
                .filter(move -> !known.contains(move))
                .collect(Collectors.groupingBy(ReplicaMove::reason, TreeMap::new, Collectors.counting()));
        if (!started.isEmpty()) {
            LOG.info("started to move partitions: {}", started);
        }
        for (MetadataRecord record : records) {
            if (record instanceof MetadataRecord.NodeRemoved(int node)) {
                LOG.info("node {} is decommissioned and unregistered", node);
            }
        }
    }
}
