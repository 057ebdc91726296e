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
final class ConnectDuty implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectDuty.class);
    private static final String NAME = "connect";
    /** Shorter than the clients' request timeout. */
    private static final Duration REST_PATIENCE = Duration.ofSeconds(20);

    private final BundleContext context;
    private final NodeConfig config;
    private final Broker broker;
    private final Cluster cluster;
    private final ConnectorFolder files;
    private final Doorkeeper doorkeeper = new Doorkeeper(REST_PATIENCE, NAME);
    private final Semaphore changes = new Semaphore(1);
    private final Thread follower = Thread.ofVirtual().name("connect-leadership").unstarted(this::follow);
    private volatile boolean closing;
    private volatile boolean runs;
    private ServiceRegistration<?> entrance;
    private Cluster.Subscription subscription;
    /** Null while another node is the Connect leader. Accessed only by the watcher thread. */
    private ConnectRuntime runtime;

    ConnectDuty(BundleContext context, NodeConfig config, Broker broker, Cluster cluster, ConnectorFolder files) {
        this.context = context;
        this.config = config;
        this.broker = broker;
        this.cluster = cluster;
        this.files = files;
    }

    void start() {
        entrance = context.registerService(new String[] {HttpResource.class.getName(), HealthCheck.class.getName()}, doorkeeper, null);
        subscription = cluster.onChange(changes::release);
        follower.start();
    }

    private void follow() {
        try {
            while (!closing) {
                changes.acquire();
                changes.drainPermits();
                if (!closing) {
                    look();
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    private void look() throws InterruptedException {
        if (cluster.sharedWork().isPresent()) {
            share();
            return;
        }
        if (has()) {
            if (runtime == null) {
                runs = true;
                doorkeeper.starting();
                open(this::has);
            }
            return;
        }
        String where = where();
        // Reject requests first, so that none starts a connector that is being stopped.
        doorkeeper.elsewhere(where);
        if (runtime != null) {
            LOG.info("stopping the connectors on this node: {}", where);
            end();
        }
    }

    /** Every node runs some of the tasks. The runtime itself checks whether this node is the leader. */
    private void share() throws InterruptedException {
        if (!cluster.has(NAME)) {
            doorkeeper.elsewhere(where());
        }
        if (runtime == null) {
            open(() -> cluster.has(NAME));
        } else {
            runtime.look();
        }
    }

    private void open(BooleanSupplier onDuty) {
        runtime = new ConnectRuntime(context, config, broker, cluster, onDuty, files, doorkeeper);
        runtime.start();
    }

    /** A single node briefly loses its lease when others join, but no other node could take over its connectors. */
    private boolean has() {
        return cluster.has(NAME) || runs && cluster.nodes().size() == 1;
    }

    private String where() {
        ClusterNode holder = cluster.holder(NAME);
        if (holder == null) {
            return "no node runs the connectors yet";
        }
        return holder.id() == broker.nodeId() ? "this node cannot reach the other nodes, so connectors run on another node"
                : "connectors run on node " + holder.id();
    }

    private void end() {
        if (runtime != null) {
            runtime.close();
            runtime = null;
            runs = false;
        }
    }

    /** Returns when all connectors have stopped. */
    @Override
    public void close() {
        subscription.close();
        // Release the requests that are waiting for the runtime.
        doorkeeper.delayed("the platform is stopping");
        try {
            entrance.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("already unregistered", e);
        }
        closing = true;
        changes.release();
        try {
            follower.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
