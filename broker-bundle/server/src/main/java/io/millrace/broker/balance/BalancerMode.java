package io.millrace.broker.balance;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.MetadataRecord;

/** What an operator has requested of balancing. It has no effect on healing or decommission. The names are stored. */
enum BalancerMode {
    /** Balancing follows the settings. */
    AUTOMATIC,
    /** Balancing runs now, whatever the settings, until the cluster is balanced. */
    REQUESTED,
    /** Balancing does not run before the next request. */
    PAUSED;

    private static final String KIND = "balancer";
    private static final String NAME = "mode";

    static BalancerMode of(ClusterImage image) {
        byte[] mode = image.values().get(KIND, NAME);
        return mode == null ? AUTOMATIC : valueOf(new String(mode, UTF_8));
    }

    MetadataRecord record() {
        return new MetadataRecord.ValueSet(KIND, NAME, this == AUTOMATIC ? null : name().getBytes(UTF_8));
    }
}
