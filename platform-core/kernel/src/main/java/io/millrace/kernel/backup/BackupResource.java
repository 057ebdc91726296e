package io.millrace.kernel.backup;

import static io.millrace.api.http.Permission.ADMINISTER;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Snapshots;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.RouteTable;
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
 * {@code /backups}. The client talks to one node, which coordinates the snapshot and relays the other nodes' records.
 * Status 503 means that the snapshot is unusable and that a new one may succeed.
 */
public final class BackupResource implements HttpResource {

    /** A backup has all records and credentials. */
    private static final RouteTable<BackupResource> ROUTES =
            RouteTable.of(routes -> routes.on("POST /backups", ADMINISTER, (self, _, _) -> self.take())
                    .on("POST /backups/*/*", ADMINISTER, BackupResource::step)
                    .on("GET /backups/*/*", ADMINISTER, BackupResource::step));

    private static final int CHUNK_BYTES = 2 << 20;

    private final BundleContext context;
    private final PeerNodes peers;
    private final LivePlugins plugins;
    private final Path data;

    public BackupResource(BundleContext context, PeerNodes peers, LivePlugins plugins, Path data) {
        this.context = context;
        this.peers = peers;
        this.plugins = plugins;
        this.data = data;
    }

    @Override
    public Set<String> paths() {
        return Set.of("backups");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        try {
            return ROUTES.dispatch(this, call);
        } catch (IOException e) {
            throw new HttpError(503, e.getMessage());
        }
    }

    private HttpAnswer step(HttpCall call, List<String> path) throws IOException, InterruptedException {
        if (!path.getFirst().matches("[\\w-]+")) {
            throw notFound(call);
        }
        ClusterSnapshot snapshot = snapshot(path.getFirst());
        String step = path.get(1);
        return switch (call.method() + " " + step) {
            case "POST prepare", "POST pause", "POST cut" -> {
                if (!OtherNodes.isAsked(call)) {
                    throw new HttpError(400, step + " is a request between nodes; use POST /backups");
                }
                yield HttpAnswer.json(200, snapshot.onThisNode(step));
            }
            case "POST renew", "POST release" -> {
                snapshot.onAll(OtherNodes.isAsked(call) ? List.of() : peers.others(), "POST", step);
                yield HttpAnswer.json(200, "{}");
            }
            case "GET records" -> bytes(records(call, snapshot));
            case "GET files" -> bytes(new NodeFiles(data).read(text(call, "path"), number(call, "from"), CHUNK_BYTES));
            default -> throw notFound(call);
        };
    }

    private ClusterSnapshot snapshot(String id) {
        Snapshots local = service(Snapshots.class);
        if (local == null) {
            throw new HttpError(409, "this node has no broker of its own; back up the Kafka cluster that it uses");
        }
        return new ClusterSnapshot(id, local, peers);
    }

    private HttpAnswer take() throws IOException, InterruptedException {
        ClusterSnapshot snapshot = snapshot(UUID.randomUUID().toString());
        checkPlugins();
        try {
            ClusterSnapshot.Result result = snapshot.take();
            return HttpAnswer.json(
                    201,
                    ClusterSnapshot.JSON.writeValueAsBytes(Map.of(
                            "id", snapshot.id(),
                            "cluster_id", service(Broker.class).clusterId(),
                            "secured", service(Access.class).isClosed(),
                            "metadata", result.metadata().records(),
                            "partitions", result.partitions(),
                            "files", new NodeFiles(data).list())));
        } catch (IOException | RuntimeException e) {
            try {
                snapshot.onAll(peers.others(), "POST", "release");
            } catch (IOException unreachable) {
                e.addSuppressed(unreachable);
            }
            throw e;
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

    private byte[] records(HttpCall call, ClusterSnapshot snapshot) throws IOException, InterruptedException {
        long node = number(call, "node");
        String topic = text(call, "topic");
        long partition = number(call, "partition");
        long offset = number(call, "offset");
        if (node == peers.self()) {
            return snapshot.local()
                    .read(snapshot.id(), topic, Math.clamp(partition, 0, Integer.MAX_VALUE), offset, CHUNK_BYTES);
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

    private static HttpAnswer bytes(byte[] body) {
        return new HttpAnswer(
                200, Map.of("Content-Type", "application/octet-stream", "Cache-Control", "no-store"), body);
    }

    private static String text(HttpCall call, String name) {
        return call.parameter(name).orElseThrow(() -> new HttpError(400, "the parameter " + name + " is missing"));
    }

    private static long number(HttpCall call, String name) {
        String text = text(call, name);
        if (!text.matches("\\d{1,18}")) {
            throw new HttpError(400, name + "=" + text + " is not a non-negative number");
        }
        return Long.parseLong(text);
    }

    private static HttpError notFound(HttpCall call) {
        return new HttpError(404, "no resource for " + call.method() + " /" + String.join("/", call.path()));
    }

    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }
}
