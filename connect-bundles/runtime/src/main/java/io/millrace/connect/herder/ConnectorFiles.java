package io.millrace.connect.herder;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.health.HealthCheck;
import io.millrace.connect.store.ConnectorConfigs;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Stores the connectors of this node's changed files, and reports the files that are not in force in a cluster. */
public final class ConnectorFiles implements HealthCheck {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectorFiles.class);

    private final Path directory;
    private final ConnectorFolder atStartup;
    private final ConnectorConfigs configs;
    private final Cluster cluster;
    private volatile boolean applied;

    public ConnectorFiles(Path directory, ConnectorFolder atStartup, ConnectorConfigs configs, Cluster cluster) {
        this.directory = directory;
        this.atStartup = atStartup;
        this.configs = configs;
        this.cluster = cluster;
    }

    /** Stores each file that has changed since this node last read it. Does nothing after it has succeeded once. */
    public void apply() throws InterruptedException {
        if (applied) {
            return;
        }
        if (cluster.isShared() && !atStartup.connectors().isEmpty()) {
            configs.look();
        }
        for (ConnectorFolder.Entry file : atStartup.connectors()) {
            ConnectorFile connector = file.connector();
            if (configs.putFile(connector.name(), file.digest(), connector.config(), connector.initial())) {
                LOG.info("connector {} loaded from {}", connector.name(), file.path());
            }
        }
        applied = true;
    }

    @Override
    public List<Finding> findings() {
        if (cluster.nodes().size() < 2) {
            return List.of();
        }
        return ConnectorFolder.read(directory).connectors().stream()
                .filter(file -> !configs.isLastFile(file.connector().name(), file.digest()))
                .map(file -> new Finding(
                        "connector file",
                        file.path().getFileName().toString(),
                        State.DEGRADED,
                        "not in force for connector " + file.connector().name() + ": " + reason(file)))
                .toList();
    }

    private String reason(ConnectorFolder.Entry file) {
        if (!atStartup.connectors().contains(file)) {
            return "the file has changed since this node started; restart this node";
        }
        return applied
                ? "another node has applied a different file since; give all nodes the same file"
                : "it is applied when this node becomes the Connect leader or, in a Millrace cluster, once all nodes"
                        + " are upgraded";
    }
}
