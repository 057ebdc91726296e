package io.millrace.connect;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.connect.herder.ConnectorFiles;
import io.millrace.connect.herder.Herder;
import io.millrace.connect.herder.Node;
import io.millrace.connect.herder.TaskHost;
import io.millrace.connect.rest.ConnectRest;
import io.millrace.connect.rest.Doorkeeper;
import io.millrace.connect.source.FormerTransactions;
import io.millrace.connect.store.ConnectorConfigs;
import java.util.List;

/**
 * The Connect leader runs the connector instances and serves the REST API; every node runs tasks. Starts and stops the
 * leader's parts as this node gains and loses that role.
 */
final class ConnectLeadership implements HealthCheck {

    static final String ROLE = "connect";

    private final Broker broker;
    private final Cluster cluster;
    private final Doorkeeper doorkeeper;
    private volatile boolean leading;
    /** Null while another node is the leader. */
    private volatile Herder herder;

    ConnectLeadership(Broker broker, Cluster cluster, Doorkeeper doorkeeper) {
        this.broker = broker;
        this.cluster = cluster;
        this.doorkeeper = doorkeeper;
    }

    /** A single node briefly loses its lease when others join, but no other node could take over its connectors. */
    boolean isLeader() {
        return cluster.has(ROLE) || leading && cluster.nodes().size() == 1;
    }

    /** Returns null while another node is the leader. */
    Herder herder() {
        return herder;
    }

    /** Blocks while connectors stop, and while the config topic is unavailable. */
    synchronized void reconcile(Node node, ConnectorConfigs configs, TaskHost tasks, ConnectorFiles files)
            throws InterruptedException {
        if (!isLeader()) {
            // Reject requests first, so that none starts a connector that is being stopped.
            doorkeeper.elsewhere(describeLeader());
            resign();
            // A leader of an earlier release, or in a group on another cluster, may not notice what others store.
            if (tasks.isSpread() && !broker.isForeign()) {
                files.apply();
            }
        } else if (herder != null) {
            herder.adoptStoredChanges();
        } else {
            leading = true;
            doorkeeper.starting();
            if (cluster.isShared()) {
                configs.look();
            }
            if (!tasks.isSpread()) {
                FormerTransactions.end(node.admin(), configs.all().keySet());
            }
            files.apply();
            Herder started = new Herder(node, configs, tasks);
            herder = started;
            started.adoptStoredChanges();
            doorkeeper.open(new ConnectRest(started, broker.clusterId()));
        }
    }

    private String describeLeader() {
        ClusterNode leader = cluster.holder(ROLE);
        if (leader == null) {
            return "no node is the Connect leader yet";
        }
        return leader.id() == broker.nodeId()
                ? "this node cannot reach the other nodes, so connectors run on another node"
                : "node " + leader.id() + " is the Connect leader";
    }

    /** Returns when the connector instances on this node have stopped. */
    synchronized void resign() throws InterruptedException {
        if (herder != null) {
            herder.close();
            herder = null;
        }
        leading = false;
    }

    @Override
    public List<Finding> findings() {
        Herder current = herder;
        return current == null ? List.of() : current.health().findings();
    }
}
