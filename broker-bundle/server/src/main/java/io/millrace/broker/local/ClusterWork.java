package io.millrace.broker.local;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.SharedWork;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import io.millrace.broker.metadata.MetadataVersion;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Assigns connector tasks through the cluster metadata. The leader runs all tasks while it is a single node, and while
 * the cluster may have nodes of a release that knows no {@link TaskAssignment}.
 */
final class ClusterWork implements SharedWork {

    private static final String ROLE = "connect";

    private final ClusterMetadata metadata;
    private final Cluster cluster;
    private final Supplier<Set<Integer>> workers;
    private final BooleanSupplier mayWork;
    private final Runnable requestUpdate;

    // Guarded by this object's lock.
    private Set<Part> plan;
    private boolean ready;
    /** Includes what {@link #own} has returned since the last report, because those tasks may be starting. */
    private Set<Part> running = new HashSet<>();

    /** @param requestUpdate schedules a call of {@link #update} */
    ClusterWork(
            ClusterMetadata metadata,
            Cluster cluster,
            Supplier<Set<Integer>> workers,
            BooleanSupplier mayWork,
            Runnable requestUpdate) {
        this.metadata = metadata;
        this.cluster = cluster;
        this.workers = workers;
        this.mayWork = mayWork;
        this.requestUpdate = requestUpdate;
    }

    @Override
    public boolean isSpread() {
        return isSpread(metadata.image());
    }

    private static boolean isSpread(ClusterImage image) {
        return !image.nodes().isEmpty() && image.nodes().metadataVersion() >= MetadataVersion.BALANCING_AND_GROUPS;
    }

    @Override
    public synchronized void plan(Set<Part> parts) {
        if (!parts.equals(plan)) {
            plan = Set.copyOf(parts);
            changed();
        }
    }

    @Override
    public synchronized Set<Part> own() {
        ClusterImage image = metadata.image();
        // A single node briefly loses its lease when others join, but no other node could take over its tasks.
        boolean isOnlyNode = image.nodes().all().size() <= 1;
        boolean isLeader = isOnlyNode || cluster.has(ROLE);
        Set<Part> own = Set.of();
        if (!isSpread(image)) {
            own = isLeader && plan != null ? plan : own;
        } else if (isOnlyNode || mayWork.getAsBoolean()) {
            // Until it has joined, the leader keeps the tasks that it ran before they were spread.
            own = new TaskAssignment(image, workers.get())
                    .assignedTo(metadata.self().id())
                    .orElse(isLeader ? Set.copyOf(running) : own);
        }
        running.addAll(own);
        return own;
    }

    @Override
    public synchronized void does(Set<Part> parts) {
        if (!ready || !parts.equals(running)) {
            ready = true;
            running = new HashSet<>(parts);
            changed();
        }
    }

    private void changed() {
        if (isSpread()) {
            requestUpdate.run();
        }
    }

    @Override
    public Map<Part, Integer> places() {
        return new TaskAssignment(metadata.image(), workers.get()).nodeByPart();
    }

    /** Commits this node's changes of the assignment. Blocks, and throws if there is no quorum. */
    void update() {
        if (!changes(metadata.image()).isEmpty()) {
            metadata.decide(this::changes);
        }
    }

    private synchronized List<ValueSet> changes(ClusterImage image) {
        return ready && isSpread(image)
                ? new TaskAssignment(image, workers.get())
                        .changes(
                                metadata.self().id(), running, cluster.has(ROLE) ? plan : null, cluster.drainingNodes())
                : List.of();
    }
}
