package io.millrace.kernel.backup;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.BackupPins;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Snapshots;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpError;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.plugin.LivePlugins;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * Takes and reads snapshots of the whole cluster, for {@code /backups} and for the schedule. Thread-safe. An
 * {@link IOException} means that the snapshot is unusable and that a new one may succeed.
 */
public final class NodeBackups {

    private static final int CHUNK_BYTES = 2 << 20;

    /**
     * The response of {@code POST /backups}.
     *
     * @param partitions by the node that serves them
     */
    record Taken(
            String id,
            String clusterId,
            boolean secured,
            byte[] metadata,
            Map<Integer, List<Snapshots.Partition>> partitions,
            List<NodeFiles.File> files) {}

    private final BundleContext context;
    private final PeerNodes peers;
    private final LivePlugins plugins;
    private final NodeFiles files;

    public NodeBackups(BundleContext context, PeerNodes peers, LivePlugins plugins, Path data) {
        this.context = context;
        this.peers = peers;
        this.plugins = plugins;
        this.files = new NodeFiles(data);
    }

    ClusterSnapshot snapshot(String id) {
        Snapshots local = service(Snapshots.class);
        if (local == null) {
            throw new HttpError(409, "this node has no broker of its own; back up the Kafka cluster that it uses");
        }
        return new ClusterSnapshot(id, local, peers);
    }

    String clusterId() throws IOException {
        Broker broker = service(Broker.class);
        if (broker == null) {
            throw new IOException("the node is starting or stopping");
        }
        return broker.clusterId();
    }

    /** @param keepsRemote whether the caller records and pins remote segments; one of an earlier release ignores them */
    Taken take(boolean keepsRemote) throws IOException, InterruptedException {
        ClusterSnapshot snapshot = snapshot(UUID.randomUUID().toString());
        checkPlugins();
        try {
            ClusterSnapshot.Result result = snapshot.take();
            if (!keepsRemote) {
                result.partitions().values().forEach(NodeBackups::checkLocal);
            }
            return new Taken(
                    snapshot.id(),
                    clusterId(),
                    service(Access.class).isClosed(),
                    result.metadata().records(),
                    result.partitions(),
                    files.list());
        } catch (IOException | RuntimeException e) {
            try {
                snapshot.onAll(peers.others(), "POST", "release");
            } catch (IOException unreachable) {
                e.addSuppressed(unreachable);
            }
            throw e;
        }
    }

    private static void checkLocal(List<Snapshots.Partition> partitions) {
        for (Snapshots.Partition partition : partitions) {
            if (partition.remote() != null) {
                throw new HttpError(
                        409,
                        "topic " + partition.topic() + " has records in tiered storage, which this client would leave"
                                + " out; use the 'millrace backup' of the cluster's release");
            }
        }
    }

    /** This node's plugins stand for the cluster's. */
    private void checkPlugins() throws IOException {
        List<HealthCheck.Finding> problems =
                plugins.shared() == null ? List.of() : plugins.shared().findings();
        if (!problems.isEmpty()) {
            throw new IOException("plugin " + problems.getFirst().name() + " on node " + peers.self() + ": "
                    + problems.getFirst().detail());
        }
    }

    /** @param nodes those that serve the snapshot's remote segments; each must confirm them */
    void pin(ClusterSnapshot snapshot, BackupPins.Holding holding, Set<Integer> nodes)
            throws IOException, InterruptedException {
        pins().widen(holding);
        if (!snapshot.onAll(peers.others(), "POST", "confirm").keySet().containsAll(nodes)) {
            throw new IOException("one of the nodes " + nodes + " has gone down");
        }
    }

    BackupPins pins() {
        BackupPins pins = service(BackupPins.class);
        if (pins == null) {
            throw new HttpError(409, "this node has no broker of its own, and so no tiered storage");
        }
        return pins;
    }

    byte[] file(String path, long from) throws IOException {
        return files.read(path, from, CHUNK_BYTES);
    }

    byte[] records(ClusterSnapshot snapshot, long node, String topic, int partition, long offset)
            throws IOException, InterruptedException {
        if (node == peers.self()) {
            return snapshot.local().read(snapshot.id(), topic, partition, offset, CHUNK_BYTES);
        }
        ClusterNode owner = peers.others().stream()
                .filter(other -> other.id() == node)
                .findFirst()
                .orElseThrow(() -> new IOException("node " + node + " has gone down"));
        return snapshot.call(
                owner,
                "GET",
                "records?node=" + node + "&topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8) + "&partition="
                        + partition + "&offset=" + offset);
    }

    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }
}
