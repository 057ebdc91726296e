package io.millrace.api.health;

import java.util.Optional;

/** The broker's side of the health probes. Thread-safe. It decides on this node's metadata and contacts no other node. */
public interface Readiness {

    /** Returns why this node is not ready; empty once it is a member of its cluster and has caught up. */
    Optional<Obstacle> notReady();

    /** Returns why stopping this node now would make partitions or the metadata quorum unavailable; empty if it is safe. */
    Optional<Obstacle> notSafeToStop();

    /** Describes what is unavailable while this node is down however long one waits, for lack of replicas or voters. */
    Optional<String> unavoidableOutage();
}
