package io.millrace.broker.cluster;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.VIEW;

import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.Route;
import io.millrace.api.http.RouteTable;
import io.millrace.broker.balance.ClusterOperations;
import io.millrace.broker.balance.ClusterReport;
import io.millrace.broker.balance.DiskUsage;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.TopicImage;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.BrokerIdNotRegisteredException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.utils.Utils;
import org.jose4j.json.JsonUtil;

/** {@code /cluster}: the nodes and replica moves, and the requests for decommission, maintenance and rebalancing. */
final class ClusterResource implements HttpResource {

    private static final RouteTable<ClusterResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /cluster/nodes", VIEW, (self, _, _) -> self.get(self::nodes))
            .on("GET /cluster/moves", VIEW, (self, _, _) -> self.get(self::moves))
            .on("PUT /cluster/nodes/*/decommission", ADMINISTER, ClusterResource::decommission)
            .on("DELETE /cluster/nodes/*/decommission", ADMINISTER, ofNode(ClusterOperations::cancelDecommission))
            .on("PUT /cluster/nodes/*/maintenance", ADMINISTER, ofNode(ClusterOperations::startMaintenance))
            .on("DELETE /cluster/nodes/*/maintenance", ADMINISTER, ofNode(ClusterOperations::endMaintenance))
            .on(
                    "POST /cluster/rebalance",
                    ADMINISTER,
                    (self, call, _) -> self.commit(
                            call, image -> ClusterOperations.rebalance(image, unpinned(image, call)), "unpin", "topic"))
            .on(
                    "DELETE /cluster/rebalance",
                    ADMINISTER,
                    (self, call, _) -> self.commit(call, ClusterOperations::pauseBalancing)));

    private final ClusterMetadata metadata;
    private final String rack;
    private final Supplier<ClusterNode> member;

    /**
     * @param rack this node's rack; null if it has none
     * @param member yields null while this node is standalone
     */
    ClusterResource(ClusterMetadata metadata, String rack, Supplier<ClusterNode> member) {
        this.metadata = metadata;
        this.rack = rack;
        this.member = member;
    }

    @Override
    public Set<String> paths() {
        return Set.of("cluster");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private static Route.Handler<ClusterResource> ofNode(
            BiFunction<ClusterImage, Integer, List<? extends MetadataRecord>> operation) {
        return (self, call, path) -> {
            int node = nodeId(path.getFirst());
            return self.commit(call, image -> operation.apply(image, node));
        };
    }

    private HttpAnswer decommission(HttpCall call, List<String> path) {
        int node = nodeId(path.getFirst());
        Map<Integer, DiskUsage> disks = disks(metadata.image());
        return commit(call, image -> ClusterOperations.decommission(image, node, disks));
    }

    private static int nodeId(String text) {
        try {
            return Integer.parseInt(text);
        } catch (NumberFormatException _) {
            throw new HttpError(400, "the node id must be a number, not " + text);
        }
    }

    private static Collection<TopicImage> unpinned(ClusterImage image, HttpCall call) {
        String unpin = call.parameter("unpin").orElse("false");
        List<String> names = call.query().getOrDefault("topic", List.of());
        if (!unpin.equals("true")) {
            if (!unpin.equals("false") || !names.isEmpty()) {
                throw new HttpError(400, "unpin must be true or false, and topic requires unpin=true");
            }
            return List.of();
        }
        return names.isEmpty()
                ? image.topics()
                : names.stream()
                        .map(name -> image.topic(name)
                                .orElseThrow(() -> new HttpError(404, "topic " + name + " does not exist")))
                        .toList();
    }

    private HttpAnswer commit(
            HttpCall call, Function<ClusterImage, List<? extends MetadataRecord>> operation, String... parameters) {
        for (String name : call.query().keySet()) {
            if (!List.of(parameters).contains(name)) {
                throw new HttpError(400, "unknown parameter " + name);
            }
        }
        try {
            metadata.decide(operation);
            return HttpAnswer.empty(204);
        } catch (BrokerIdNotRegisteredException e) {
            throw new HttpError(404, e.getMessage());
        } catch (InvalidRequestException e) {
            throw new HttpError(409, e.getMessage());
        } catch (ApiException e) {
            throw new HttpError(503, e.getMessage());
        }
    }

    private HttpAnswer get(Function<ClusterImage, Map<String, Object>> content) {
        return HttpAnswer.json(200, JsonUtil.toJson(content.apply(metadata.image())));
    }

    private Map<Integer, DiskUsage> disks(ClusterImage image) {
        ClusterNode node = member.get();
        return node == null
                ? Map.of(metadata.self().id(), DiskUsageCodec.measure(metadata.store()))
                : node.diskUsages().collect(image);
    }

    private Map<String, Object> nodes(ClusterImage image) {
        ClusterReport report = new ClusterReport(image, disks(image));
        ClusterNode node = member.get();
        int self = metadata.self().id();
        if (node == null || image.nodes().isEmpty()) {
            String address =
                    Utils.formatAddress(metadata.self().host(), metadata.self().port());
            return Map.of("nodes", List.of(node(report.node(self, true), address, rack, true, true)));
        }
        Set<Integer> voters = Voters.of(node.quorum());
        int controller = node.quorum().leader().orElse(-1);
        return Map.of(
                "nodes",
                image.nodes().all().stream()
                        .map(other -> node(
                                report.node(other.id(), voters.contains(other.id())),
                                address(other),
                                other.rack(),
                                voters.contains(other.id()),
                                other.id() == controller))
                        .toList());
    }

    private static String address(NodeImage node) {
        return node.addresses().stream()
                .findFirst()
                .map(first -> Utils.formatAddress(first.host(), first.port()))
                .orElse("");
    }

    private static Map<String, Object> node(
            ClusterReport.NodeStatus status, String address, String rack, boolean isVoter, boolean isController) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("id", status.id());
        json.put("kafka", address);
        json.put("rack", rack);
        json.put("live", status.live());
        json.put("mode", status.mode().name());
        json.put("voter", isVoter);
        json.put("controller", isController);
        json.put("replicas", status.replicas());
        json.put("leaders", status.leaders());
        json.put("transferable_leaders", status.transferableLeaders());
        json.put("bytes", status.bytes() < 0 ? null : status.bytes());
        json.put("free_bytes", status.freeBytes() < 0 ? null : status.freeBytes());
        json.put("detail", status.detail());
        return json;
    }

    private Map<String, Object> moves(ClusterImage image) {
        ClusterReport report = new ClusterReport(image, disks(image));
        ClusterReport.Summary summary = report.summary();
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("state", summary.state().name());
        json.put("detail", summary.detail());
        json.put("pinned_partitions", report.pinnedPartitions());
        json.put("moves", report.moves().stream().map(ClusterResource::move).toList());
        return json;
    }

    private static Map<String, Object> move(ClusterReport.MoveStatus move) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("topic", move.partition().topic());
        json.put("partition", move.partition().partition());
        json.put("from", move.from());
        json.put("to", move.to());
        json.put(
                "reason",
                move.reason()
                        .map(reason -> reason.name().toLowerCase(Locale.ROOT))
                        .orElse("reassignment"));
        json.put("bytes", move.bytes());
        json.put("copied_bytes", move.copiedBytes());
        return json;
    }
}
