package io.millrace.broker.group;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.group.modern.GroupEnvironment;
import io.millrace.broker.metadata.ClusterImage;
import java.util.Map;

/** Group environments for tests of classic groups. */
public final class Environments {

    /** A cluster without topics, and default settings. */
    public static final GroupEnvironment EMPTY =
            new GroupEnvironment(() -> ClusterImage.EMPTY, NodeSettings.of(Map.of()));

    private Environments() {}
}
