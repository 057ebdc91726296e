package io.millrace.kernel.backup;

import static io.millrace.api.http.Permission.ADMINISTER;

import com.fasterxml.jackson.core.JacksonException;
import io.millrace.api.broker.BackupPins;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.RouteTable;
import io.millrace.kernel.http.PeerNodes;
import java.io.IOException;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * {@code /backups}. The client talks to one node, which coordinates the snapshot and relays the other nodes' records.
 * Status 503 means that the snapshot is unusable and that a new one may succeed.
 */
public final class BackupResource implements HttpResource {

    /** A backup has all records and credentials. */
    private static final RouteTable<BackupResource> ROUTES =
            RouteTable.of(routes -> routes.on("POST /backups", ADMINISTER, (self, call, _) -> self.take(call))
                    .on("POST /backups/*/*", ADMINISTER, BackupResource::step)
                    .on("GET /backups/*/*", ADMINISTER, BackupResource::step)
                    .on("GET /backup-pins", ADMINISTER, (self, _, _) -> self.pins())
                    .on("DELETE /backup-pins/*", ADMINISTER, (self, _, path) -> self.releasePin(path.getFirst())));

    private final NodeBackups backups;
    private final PeerNodes peers;

    public BackupResource(NodeBackups backups, PeerNodes peers) {
        this.backups = backups;
        this.peers = peers;
    }

    @Override
    public Set<String> paths() {
        return Set.of("backups", "backup-pins");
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
        ClusterSnapshot snapshot = backups.snapshot(path.getFirst());
        String step = path.get(1);
        return switch (call.method() + " " + step) {
            case "POST prepare", "POST pause", "POST cut", "POST confirm" -> {
                if (!OtherNodes.isAsked(call)) {
                    throw new HttpError(400, step + " is a request between nodes; use POST /backups");
                }
                yield HttpAnswer.json(200, snapshot.onThisNode(step));
            }
            case "POST renew", "POST release" -> {
                snapshot.onAll(OtherNodes.isAsked(call) ? List.of() : peers.others(), "POST", step);
                yield HttpAnswer.json(200, "{}");
            }
            case "POST pin" -> {
                backups.pin(snapshot, holding(call), nodes(call));
                yield HttpAnswer.json(200, "{}");
            }
            case "POST narrow" -> {
                backups.pins().narrow(holding(call));
                yield HttpAnswer.json(200, "{}");
            }
            case "GET records" -> bytes(records(call, snapshot));
            case "GET files" -> bytes(backups.file(text(call, "path"), number(call, "from")));
            default -> throw notFound(call);
        };
    }

    private HttpAnswer take(HttpCall call) throws IOException, InterruptedException {
        NodeBackups.Taken taken = backups.take(call.parameter("remote").equals(Optional.of("true")));
        return HttpAnswer.json(201, ClusterSnapshot.JSON.writeValueAsBytes(taken));
    }

    private static Set<Integer> nodes(HttpCall call) {
        String nodes = text(call, "nodes");
        if (!nodes.matches("\\d{1,9}(,\\d{1,9})*+")) {
            throw new HttpError(400, "nodes=" + nodes + " is not a list of node ids");
        }
        return Stream.of(nodes.split(",")).map(Integer::valueOf).collect(Collectors.toSet());
    }

    private static BackupPins.Holding holding(HttpCall call) throws IOException {
        try {
            return Optional.ofNullable(ClusterSnapshot.JSON.readValue(call.body(), BackupPins.Holding.class))
                    .orElseThrow();
        } catch (JacksonException | NoSuchElementException _) {
            throw new HttpError(400, "the body must have a valid repository, location, sequence and ranges");
        }
    }

    private HttpAnswer pins() throws IOException {
        List<Map<String, Object>> rows = backups.pins().list().entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(pin -> Map.<String, Object>of(
                        "repository", pin.getKey().repository(),
                        "location", pin.getKey().location(),
                        "partitions", pin.getKey().ranges().size(),
                        "ranges", pin.getKey().ranges(),
                        "updated",
                                pin.getValue().truncatedTo(ChronoUnit.SECONDS).toString()))
                .toList();
        return HttpAnswer.json(200, ClusterSnapshot.JSON.writeValueAsBytes(rows));
    }

    private HttpAnswer releasePin(String repository) throws IOException {
        if (!repository.matches(BackupPins.ID) || !backups.pins().release(repository)) {
            throw new HttpError(404, "repository " + repository + " has no pin; see 'millrace cluster backup-pins'");
        }
        return HttpAnswer.empty(204);
    }

    private byte[] records(HttpCall call, ClusterSnapshot snapshot) throws IOException, InterruptedException {
        long node = number(call, "node");
        String topic = text(call, "topic");
        long partition = number(call, "partition");
        return backups.records(
                snapshot, node, topic, Math.clamp(partition, 0, Integer.MAX_VALUE), number(call, "offset"));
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
}
