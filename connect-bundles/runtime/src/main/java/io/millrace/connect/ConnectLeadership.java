package io.millrace.connect;

import io.millrace.api.broker.Broker;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpResource;
import io.millrace.connect.herder.ConnectorFolder;
import io.millrace.connect.rest.Doorkeeper;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** All connectors of a cluster run on one node. Keeps the Connect runtime open while this node has that role. */
final class ConnectLeadership implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectLeadership.class);
    private static final String ROLE = "connect";
    /** Shorter than the clients' request timeout. */
    private static final Duration REST_WAIT_TIMEOUT = Duration.ofSeconds(20);

    private final BundleContext context;
    private final NodeConfig config;
    private final Broker broker;
    private final Cluster cluster;
    private final ConnectorFolder files;
    private final Doorkeeper doorkeeper = new Doorkeeper(REST_WAIT_TIMEOUT, ROLE);
    private final Semaphore changes = new Semaphore(1);
    private final Thread watcher = Thread.ofVirtual().name("connect-leadership").unstarted(this::watch);
    private volatile boolean closing;
    private volatile boolean running;
    private ServiceRegistration<?> registration;
    private Cluster.Subscription subscription;
    /** Null while another node is the Connect leader. Accessed only by the watcher thread. */
    private ConnectRuntime runtime;

    ConnectLeadership(BundleContext context, NodeConfig config, Broker broker, Cluster cluster, ConnectorFolder files) {
        this.context = context;
        this.config = config;
        this.broker = broker;
        this.cluster = cluster;
        this.files = files;
    }

    void start() {
        registration = context.registerService(
                new String[] {HttpResource.class.getName(), HealthCheck.class.getName()}, doorkeeper, null);
        subscription = cluster.onChange(changes::release);
        watcher.start();
    }

    private void watch() {
        try {
            while (!closing) {
                changes.acquire();
                changes.drainPermits();
                if (!closing) {
                    reconcile();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            closeRuntime();
        }
    }

    private void reconcile() throws InterruptedException {
        if (cluster.sharedWork().isPresent()) {
            reconcileShared();
            return;
        }
        if (isLeader()) {
            if (runtime == null) {
                running = true;
                doorkeeper.starting();
                open(this::isLeader);
            }
            return;
        }
        String location = describeLeader();
        // Reject requests first, so that none starts a connector that is being stopped.
        doorkeeper.elsewhere(location);
        if (runtime != null) {
            LOG.info("stopping the connectors on this node: {}", location);
            closeRuntime();
        }
    }

    /** Every node runs some of the tasks. The runtime itself checks whether this node is the leader. */
    private void reconcileShared() throws InterruptedException {
        if (!cluster.has(ROLE)) {
            doorkeeper.elsewhere(describeLeader());
        }
        if (runtime == null) {
            open(() -> cluster.has(ROLE));
        } else {
            runtime.look();
        }
    }

    private void open(BooleanSupplier isLeader) {
        runtime = new ConnectRuntime(context, config, broker, cluster, isLeader, files, doorkeeper);
        runtime.start();
    }

    /** A single node briefly loses its lease when others join, but no other node could take over its connectors. */
    private boolean isLeader() {
        return cluster.has(ROLE) || running && cluster.nodes().size() == 1;
    }

    private String describeLeader() {
        ClusterNode leader = cluster.holder(ROLE);
        if (leader == null) {
            return "no node runs the connectors yet";
        }
        return leader.id() == broker.nodeId()
                ? "this node cannot reach the other nodes, so connectors run on another node"
                : "connectors run on node " + leader.id();
    }

    private void closeRuntime() {
        if (runtime != null) {
            runtime.close();
            runtime = null;
            running = false;
        }
    }

    /** Returns when all connectors have stopped. */
    @Override
    public void close() {
        subscription.close();
        // Release the requests that are waiting for the runtime.
        doorkeeper.delayed("the platform is stopping");
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("already unregistered", e);
        }
        closing = true;
        changes.release();
        try {
            watcher.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
