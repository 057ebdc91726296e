package io.millrace.streams.job;

import static io.millrace.api.http.Permission.ADMINISTER;
import static io.millrace.api.http.Permission.OPERATE;
import static io.millrace.api.http.Permission.VIEW_CONFIGS;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
import io.millrace.api.http.Route.Body;
import io.millrace.api.http.Route.Handler;
import io.millrace.api.http.RouteTable;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Serves {@code /jobs} for the whole cluster: merges the status from all nodes and forwards store queries. */
final class ClusterJobsResource implements HttpResource {

    private static final RouteTable<ClusterJobsResource> ROUTES = RouteTable.of(routes -> routes.on(
                    "GET /jobs", VIEW_CONFIGS, merged((local, _, _) -> local.list()))
            .on("POST /jobs", OPERATE, Body.JSON, (self, call, _) -> self.local.create(call, null))
            .on("GET /jobs/*", VIEW_CONFIGS, merged((local, _, path) -> local.status(path.getFirst())))
            .on("DELETE /jobs/*", OPERATE, ClusterJobsResource::delete)
            .on(
                    "POST /jobs/*/run",
                    ADMINISTER,
                    Body.JSON,
                    (self, call, path) -> self.local.create(call, path.getFirst()))
            .on("POST /jobs/*/restart", OPERATE, anyNode((local, _, path) -> local.restart(path.getFirst())))
            .on("GET /jobs/*/plan", VIEW_CONFIGS, anyNode((local, call, path) -> local.plan(call, path.getFirst())))
            .on("GET /jobs/*/stores", VIEW_CONFIGS, anyNode((local, _, path) -> local.stores(path.getFirst())))
            .on(
                    "GET /jobs/*/stores/*",
                    OPERATE,
                    anyNode((local, call, path) -> local.lookUp(call, path.getFirst(), path.get(1))))
            .on("GET /jobs/*/stores/*/entries", OPERATE, (self, call, _) -> self.scan(call, self.others(call)))
            .on("GET /jobs/*/stores/*/count", OPERATE, (self, call, _) -> self.scan(call, self.others(call))));

    private static final ObjectMapper MAPPER = new ObjectMapper();
    /** Longer than the timeout of a store query. */
    private static final Duration FORWARD_TIMEOUT = Duration.ofSeconds(12);

    private static final long STOP_TIMEOUT_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long POLL_INTERVAL_MS = 50;

    private final JobsResource local;
    private final Supplier<Optional<OtherNodes>> nodes;

    ClusterJobsResource(JobsResource local, Supplier<Optional<OtherNodes>> nodes) {
        this.local = local;
        this.nodes = nodes;
    }

    @Override
    public Set<String> paths() {
        return Set.of("jobs");
    }

    @Override
    public RouteTable<?> routes() {
        return ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return ROUTES.dispatch(this, call);
    }

    private Optional<OtherNodes> others(HttpCall call) {
        return OtherNodes.isAsked(call) ? Optional.empty() : nodes.get();
    }

    private static Handler<ClusterJobsResource> merged(Handler<JobsResource> handler) {
        return (self, call, path) -> {
            Optional<OtherNodes> others = self.others(call);
            HttpAnswer response = self.handleLocally(handler, call, path);
            return others.isEmpty() ? response : mergeStatus(response, others.get(), call);
        };
    }

    /** Every node has the same plan, one node has a given key, and a restart applies to all nodes. */
    private static Handler<ClusterJobsResource> anyNode(Handler<JobsResource> handler) {
        return (self, call, path) -> {
            Optional<OtherNodes> others = self.others(call);
            HttpAnswer response = self.handleLocally(handler, call, path);
            return others.isEmpty() || (response.status() < 300 && call.method().equals("GET"))
                    ? response
                    : selectResponse(response, forward(others.get(), call, call.method()));
        };
    }

    /** Waits until no node runs the job. The caller may reset its offsets next, which needs an empty group. */
    private HttpAnswer delete(HttpCall call, List<String> path) throws IOException, InterruptedException {
        HttpAnswer response = local.delete(path.getFirst());
        Optional<OtherNodes> others = others(call);
        long deadline = System.nanoTime() + STOP_TIMEOUT_NANOS;
        while (others.isPresent()
                && forward(others.get(), call, "GET").values().stream().anyMatch(other -> other.status() == 200)
                && System.nanoTime() < deadline) {
            Thread.sleep(POLL_INTERVAL_MS);
        }
        return response;
    }

    /** A node that is asked by another one responds with its own page, which that node merges. */
    private HttpAnswer scan(HttpCall call, Optional<OtherNodes> others) throws IOException, InterruptedException {
        StoreScan scan = StoreScans.parse(call);
        if (OtherNodes.isAsked(call)) {
            return HttpAnswer.json(200, MAPPER.writeValueAsBytes(StoreScans.encode(local.scan(call, scan))));
        }
        List<StorePage> pages = new ArrayList<>();
        HttpError localError = null;
        try {
            pages.add(local.scan(call, scan));
        } catch (HttpError e) {
            localError = e;
        }
        boolean isComplete = !pages.isEmpty()
                && pages.getFirst().counts().size()
                        >= Math.max(1, pages.getFirst().partitionCount());
        Optional<HttpAnswer> rejection = Optional.empty();
        if (!isComplete && others.isPresent()) {
            for (HttpAnswer response : forward(others.get(), call, "GET").values()) {
                if (response.status() == 200) {
                    pages.add(StoreScans.decode(MAPPER.readTree(response.body())));
                } else if (response.status() == 400 || response.status() == 500) {
                    rejection = Optional.of(response);
                }
            }
        }
        if (rejection.isPresent()) {
            return rejection.get();
        }
        if (localError != null && (pages.isEmpty() || localError.status() == 400 || localError.status() == 500)) {
            throw localError;
        }
        return HttpAnswer.json(200, MAPPER.writeValueAsBytes(StoreScans.merge(scan, pages)));
    }

    private HttpAnswer handleLocally(Handler<JobsResource> handler, HttpCall call, List<String> path) throws Exception {
        try {
            return handler.handle(local, call, path);
        } catch (HttpError e) {
            return HttpAnswer.json(
                    e.status(),
                    MAPPER.writeValueAsBytes(MAPPER.createObjectNode()
                            .put("error_code", e.status())
                            .put("message", e.getMessage())));
        }
    }

    private static Map<Integer, HttpAnswer> forward(OtherNodes others, HttpCall call, String method)
            throws InterruptedException {
        String path =
                call.path().stream().map(ClusterJobsResource::urlEncode).collect(Collectors.joining("/", "/", ""));
        String query = call.query().entrySet().stream()
                .flatMap(parameter -> parameter.getValue().stream()
                        .map(value -> urlEncode(parameter.getKey()) + "=" + urlEncode(value)))
                .collect(Collectors.joining("&"));
        return others.ask(method, query.isEmpty() ? path : path + "?" + query, call.headers(), FORWARD_TIMEOUT);
    }

    private static String urlEncode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Prefers a successful response, then a server error, which a retry may resolve, then the local response. */
    private static HttpAnswer selectResponse(HttpAnswer localResponse, Map<Integer, HttpAnswer> remoteResponses) {
        List<HttpAnswer> all = new ArrayList<>(List.of(localResponse));
        all.addAll(remoteResponses.values());
        return all.stream()
                .filter(response -> response.status() < 300)
                .findFirst()
                .or(() -> all.stream()
                        .filter(response -> response.status() >= 500)
                        .findFirst())
                .orElse(localResponse);
    }

    private static HttpAnswer mergeStatus(HttpAnswer localResponse, OtherNodes others, HttpCall call)
            throws IOException, InterruptedException {
        SortedMap<Integer, HttpAnswer> responses = new TreeMap<>(forward(others, call, "GET"));
        responses.put(others.self(), localResponse);
        boolean isList = call.path().size() == 1;
        ArrayNode reports = merge(responses, isList);
        return isList
                ? HttpAnswer.json(200, MAPPER.writeValueAsBytes(reports))
                : reports.isEmpty() ? localResponse : HttpAnswer.json(200, MAPPER.writeValueAsBytes(reports.get(0)));
    }

    /** Returns one report for each job in the nodes' responses. */
    static ArrayNode merge(SortedMap<Integer, HttpAnswer> responses, boolean isList) throws IOException {
        Map<String, SortedMap<Integer, JsonNode>> jobs = new TreeMap<>();
        for (Map.Entry<Integer, HttpAnswer> response : responses.entrySet()) {
            if (response.getValue().status() == 200) {
                JsonNode body = MAPPER.readTree(response.getValue().body());
                for (JsonNode job : isList ? body : List.of(body)) {
                    jobs.computeIfAbsent(job.path("name").asText(), _ -> new TreeMap<>())
                            .put(response.getKey(), job);
                }
            }
        }
        ArrayNode reports = MAPPER.createArrayNode();
        jobs.values().forEach(job -> reports.add(JobReport.merge(job)));
        return reports;
    }
}
