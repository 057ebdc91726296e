package io.millrace.broker.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.Uuid;

/** Marks a reassignment that the balancer has started. The balancer throttles and cancels only those. */
public record ReplicaMove(Uuid topic, int index, Reason reason) {

    private static final String KIND = "replica-move";

    /** Why the replica moves. The names are stored. */
    public enum Reason {
        DECOMMISSION,
        HEALING,
        RACK_SPREAD,
        REPLICA_COUNT,
        DISK_USAGE
    }

    /** Returns all marks. A mark may briefly outlive its reassignment or its topic. */
    public static List<ReplicaMove> all(ClusterImage image) {
        List<ReplicaMove> moves = new ArrayList<>();
        image.values().of(KIND).forEach((name, reason) -> {
            int colon = name.indexOf(':');
            moves.add(new ReplicaMove(
                    Uuid.fromString(name.substring(0, colon)),
                    Integer.parseInt(name.substring(colon + 1)),
                    Reason.valueOf(new String(reason, UTF_8))));
        });
        return moves;
    }

    public static Optional<ReplicaMove> of(ClusterImage image, Uuid topic, int index) {
        return Optional.ofNullable(image.values().get(KIND, name(topic, index)))
                .map(reason -> new ReplicaMove(topic, index, Reason.valueOf(new String(reason, UTF_8))));
    }

    private static String name(Uuid topic, int index) {
        return topic + ":" + index;
    }

    /** Returns the partition's state; empty if its topic was deleted. */
    public Optional<PartitionState> state(ClusterImage image) {
        return image.topic(topic).map(existing -> image.partition(existing, index));
    }

    public MetadataRecord started() {
        return new MetadataRecord.ValueSet(
                KIND, name(topic, index), reason.name().getBytes(UTF_8));
    }

    public MetadataRecord ended() {
        return new MetadataRecord.ValueSet(KIND, name(topic, index), null);
    }
}
