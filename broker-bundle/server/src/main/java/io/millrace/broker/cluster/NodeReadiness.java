package io.millrace.broker.cluster;

import io.millrace.api.health.Obstacle;
import io.millrace.api.health.Readiness;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.quorum.Member;
import java.util.List;
import java.util.Optional;

/**
 * Decides the health probes for this node. Thread-safe.
 *
 * <p>A node that has caught up stays ready when a replica later drops out of an ISR. Otherwise one overloaded leader
 * would take all its followers out of service. The node has to catch up again only after it was fenced.
 */
public final class NodeReadiness implements Readiness {

    private final Cluster cluster;
    private final ClusterMetadata metadata;
    /** Guarded by the monitor, which is never held for long. */
    private boolean hasCaughtUp;

    public NodeReadiness(Cluster cluster, ClusterMetadata metadata) {
        this.cluster = cluster;
        this.metadata = metadata;
        metadata.onChange(() -> {
            if (!isUnfenced(metadata.image())) {
                synchronized (this) {
                    hasCaughtUp = false;
                }
            }
        });
    }

    private boolean isUnfenced(ClusterImage image) {
        return image.nodes().isEmpty() || image.nodes().isLive(metadata.self().id());
    }

    @Override
    public Optional<Obstacle> notReady() {
        ClusterImage image = metadata.image();
        Optional<Obstacle> obstacle = notAMember(image);
        synchronized (this) {
            if (obstacle.isPresent() || hasCaughtUp || image.nodes().isEmpty()) {
                return obstacle;
            }
        }
        Optional<Obstacle> lag = rules(image).lag();
        synchronized (this) {
            hasCaughtUp = lag.isEmpty() && isUnfenced(metadata.image());
        }
        return lag;
    }

    /** A node that is behind does not count as safe, so that a script can also wait on the node that it has restarted. */
    @Override
    public Optional<Obstacle> notSafeToStop() {
        ClusterImage image = metadata.image();
        if (image.nodes().node(metadata.self().id()).isEmpty()) {
            return Optional.empty();
        }
        AvailabilityRules rules = rules(image);
        return notAMember(image).or(rules::lag).or(rules::stopRisk);
    }

    @Override
    public Optional<String> unavoidableOutage() {
        ClusterImage image = metadata.image();
        return image.nodes().isEmpty()
                ? Optional.of("this is the only node, so nothing is available while it is down")
                : rules(image).unavoidableOutage();
    }

    private Optional<Obstacle> notAMember(ClusterImage image) {
        if (!image.nodes().isEmpty() && image.nodes().node(metadata.self().id()).isEmpty()) {
            return Optional.of(Obstacle.of("this node is not registered in the cluster"));
        }
        if (cluster.mayLead() && isUnfenced(image)) {
            return Optional.empty();
        }
        return cluster.missingQuorum()
                .or(() -> Optional.of(Obstacle.of("this node is fenced: it has no lease from the controller")));
    }

    private AvailabilityRules rules(ClusterImage image) {
        List<Member> members = cluster.quorumMembers();
        return new AvailabilityRules(metadata.self().id(), image, members, Voters.targetCount(members, image));
    }
}
