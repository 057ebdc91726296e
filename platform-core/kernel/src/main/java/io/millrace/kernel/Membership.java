package io.millrace.kernel;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.Cluster.Subscription;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.backup.BackupMonitor;
import io.millrace.kernel.http.HttpListener;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.plugin.LivePlugins;
import io.millrace.kernel.plugin.SharedPlugins;
import io.millrace.kernel.status.ClusterStatus;
import io.millrace.kernel.status.StatusResource;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Arrays;
import java.util.Dictionary;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's cluster tasks, which start once the node has peers: publishes the node's REST address, tracks offline
 * nodes, and synchronizes plugins.
 */
final class Membership implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);
    private static final int RETRY_SECONDS = 5;

    private final BundleContext context;
    private final HttpListener http;
    private final LivePlugins plugins;
    private final StatusResource status;
    private final Dictionary<String, ?> properties;
    private final PeerNodes peers;
    private final Semaphore changes = new Semaphore(0);
    private final Subscription subscription;
    private Thread thread;
    /** Null while no node has a backup schedule. */
    private BackupMonitor backups;

    private volatile SharedPlugins sharedPlugins;

    /** @param properties the properties of the OSGi services that this class registers */
    Membership(
            BundleContext context,
            Cluster cluster,
            HttpListener http,
            LivePlugins plugins,
            StatusResource status,
            BackupMonitor backups,
            Dictionary<String, ?> properties) {
        this.context = context;
        this.http = http;
        this.plugins = plugins;
        this.status = status;
        this.backups = backups;
        this.properties = properties;
        this.peers = http.neighbours();
        this.subscription = cluster.onChange(() -> onClusterChange(cluster));
        onClusterChange(cluster);
    }

    private synchronized void onClusterChange(Cluster cluster) {
        if (thread == null && cluster.isShared()) {
            thread = Thread.ofPlatform().name("cluster-membership").daemon().start(this::run);
        }
        changes.release();
        SharedPlugins published = sharedPlugins;
        if (published != null) {
            published.onClusterChange();
        }
    }

    private void run() {
        try {
            ClusterStatus nodes = new ClusterStatus(peers, InstantSource.system());
            status.nodes(nodes);
            context.registerService(HealthCheck.class, nodes, properties);
            SharedPlugins synchronizer = plugins.share(peers);
            sharedPlugins = synchronizer;
            context.registerService(HealthCheck.class, synchronizer, properties);
            while (true) {
                boolean published = publish(nodes);
                boolean retry = synchronizer.sync() || !published;
                if (retry) {
                    changes.tryAcquire(RETRY_SECONDS, TimeUnit.SECONDS);
                } else {
                    changes.acquire();
                }
                changes.drainPermits();
            }
        } catch (InterruptedException | IllegalStateException e) {
            LOG.debug("the kernel is stopping", e);
        } catch (PluginException e) {
            LOG.error("cannot synchronize plugins with the other nodes: {}", e.getMessage());
        }
    }

    /** @return whether the offline nodes and this node's REST address are published */
    private boolean publish(ClusterStatus nodes) {
        Cluster cluster = peers.cluster();
        int self = peers.self();
        if (cluster == null || self < 0) {
            return false;
        }
        String kafka = cluster.nodes().stream()
                .filter(node -> node.id() == self)
                .findFirst()
                .map(node -> node.address())
                .orElse("");
        String host = kafka.substring(0, Math.max(0, kafka.lastIndexOf(':'))).replaceAll("[\\[\\]]", "");
        byte[] address = http.address(host).getBytes(StandardCharsets.UTF_8);
        String id = Integer.toString(self);
        try {
            nodes.recordOfflineNodes();
            if (!Arrays.equals(address, cluster.values(PeerNodes.ADDRESSES).get(id))) {
                cluster.put(PeerNodes.ADDRESSES, id, address);
            }
            if (backups == null && !cluster.values(BackupMonitor.VALUES).isEmpty()) {
                backups = new BackupMonitor(peers).register(context);
            }
            if (backups != null) {
                backups.publishSettings();
            }
            return true;
        } catch (RuntimeException e) {
            LOG.warn(
                    "cannot publish the REST address and the offline nodes to the cluster, will retry: {}",
                    e.getMessage());
            return false;
        }
    }

    @Override
    public synchronized void close() {
        subscription.close();
        if (thread != null) {
            thread.interrupt();
        }
    }
}
