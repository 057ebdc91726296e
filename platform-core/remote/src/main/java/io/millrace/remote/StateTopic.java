package io.millrace.remote;

import java.util.Optional;

/**
 * One of the topics that hold the platform's state, as found on the cluster. Pure.
 *
 * @param id     null if the topic does not exist; {@link #NO_ID} if the cluster is too old to have topic ids
 * @param policy its {@code cleanup.policy}
 */
record StateTopic(String name, String id, String policy) {

    static final String NO_ID = "none";
    static final String COMPACT = "compact";

    static StateTopic missing(String name) {
        return new StateTopic(name, null, COMPACT);
    }

    boolean isUsable() {
        return id != null && policy.equals(COMPACT);
    }

    /** @param knownId the topic's id when this node last used it; null if this node never used it */
    Optional<String> loss(String knownId) {
        if (knownId == null) {
            return Optional.empty();
        }
        if (id == null) {
            return Optional.of("topic " + name + " has been deleted, including the state that this node stored in it");
        }
        return knownId.equals(id) || knownId.equals(NO_ID) || id.equals(NO_ID)
                ? Optional.empty()
                : Optional.of("topic " + name + " has been deleted and created again, so the state that this node"
                        + " stored in it may be lost");
    }

    Optional<String> risk() {
        return policy.equals(COMPACT)
                ? Optional.empty()
                : Optional.of("topic " + name + " has cleanup.policy=" + policy
                        + ", so retention will delete the state in it; set cleanup.policy=compact with kafka-configs");
    }
}
