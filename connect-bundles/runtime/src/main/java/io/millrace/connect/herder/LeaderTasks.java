package io.millrace.connect.herder;

import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.CopyDefaults;
import java.util.Map;
import java.util.Set;

/** The connectors whose tasks share state with the connector instance, and so run on the leader. */
final class LeaderTasks {

    /** Its instance watches the replication slot and the tables, and restarts or stops the task in its process. */
    private static final Set<String> POSTGRES_CDC =
            Set.of("io.millrace.cdc.CdcSourceConnector", "CdcSourceConnector", "CdcSource", "Cdc");

    private LeaderTasks() {}

    /** On an external cluster, a leader of an earlier release may assign a CDC task to any node. */
    static boolean areRequired(Map<String, String> config, Node node) {
        return CopyDefaults.isCopy(config)
                || (!node.topics().configs().isExternal()
                        && POSTGRES_CDC.contains(String.valueOf(config.get(ConnectorConfig.CONNECTOR_CLASS))
                                .strip()));
    }
}
