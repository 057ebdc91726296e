package io.millrace.streams.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.OtherNodes;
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
final class JobsOfAllNodes implements HttpResource {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    /** Longer than the timeout of a store query. */
    private static final Duration LIMIT = Duration.ofSeconds(12);
    private static final long END_NANOS = Duration.ofSeconds(10).toNanos();
    private static final long PAUSE_MILLIS = 50;

    private final JobsResource here;
    private final Supplier<Optional<OtherNodes>> nodes;

    JobsOfAllNodes(JobsResource here, Supplier<Optional<OtherNodes>> nodes) {
        this.here = here;
        this.nodes = nodes;
    }

    @Override
    public Set<String> paths() {
        return Set.of("jobs");
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws IOException, InterruptedException {
        Optional<OtherNodes> others = OtherNodes.isAsked(call) ? Optional.empty() : nodes.get();
        boolean isNew = call.path().size() == 1 && call.method().equals("POST");
        if (others.isEmpty() || isNew) {
            return here.handle(call);
        }
        HttpAnswer own = answer(call);
        boolean isJob = call.path().size() == 2;
        if (call.method().equals("DELETE") && isJob) {
            awaitEnd(others.get(), call, own);
            return own;
        }
        if (call.path().size() <= 2) {
            return call.method().equals("GET") ? together(own, others.get(), call) : own;
        }
        // Every node has the same plan, one node has a given key, and a restart applies to all nodes.
        boolean isDone = own.status() < 300 && call.method().equals("GET");
        return isDone ? own : best(own, ask(others.get(), call, call.method()));
    }

    private HttpAnswer answer(HttpCall call) throws IOException {
        try {
            return here.handle(call);
        } catch (HttpError e) {
            return HttpAnswer.json(e.status(), MAPPER.writeValueAsBytes(MAPPER.createObjectNode().put("error_code", e.status()).put("message", e.getMessage())));
        }
    }

    private static Map<Integer, HttpAnswer> ask(OtherNodes others, HttpCall call, String method) throws InterruptedException {
        String path = call.path().stream().map(JobsOfAllNodes::encoded).collect(Collectors.joining("/", "/", ""));
        String query = call.query().entrySet().stream().flatMap(parameter -> parameter.getValue().stream().map(value -> encoded(parameter.getKey()) + "=" + encoded(value)))
                .collect(Collectors.joining("&"));
        return others.ask(method, query.isEmpty() ? path : path + "?" + query, call.headers(), LIMIT);
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }

    /** Prefers a successful response, then a server error, which a retry may resolve, then the local response. */
    private static HttpAnswer best(HttpAnswer own, Map<Integer, HttpAnswer> remoteResponses) {
        List<HttpAnswer> all = new ArrayList<>(List.of(own));
        all.addAll(remoteResponses.values());
        return all.stream().filter(answer -> answer.status() < 300).findFirst()
                .or(() -> all.stream().filter(answer -> answer.status() >= 500).findFirst()).orElse(own);
    }

    private static HttpAnswer together(HttpAnswer own, OtherNodes others, HttpCall call) throws IOException, InterruptedException {
        SortedMap<Integer, HttpAnswer> answers = new TreeMap<>(ask(others, call, "GET"));
        answers.put(others.self(), own);
        boolean isList = call.path().size() == 1;
        Map<String, SortedMap<Integer, JsonNode>> jobs = new TreeMap<>();
        for (Map.Entry<Integer, HttpAnswer> answer : answers.entrySet()) {
            if (answer.getValue().status() == 200) {
                JsonNode body = MAPPER.readTree(answer.getValue().body());
                for (JsonNode job : isList ? body : List.of(body)) {
                    jobs.computeIfAbsent(job.path("name").asText(), _ -> new TreeMap<>()).put(answer.getKey(), job);
                }
            }
        }
        ArrayNode reports = MAPPER.createArrayNode();
        jobs.values().forEach(job -> reports.add(JobReport.of(job)));
        return isList ? HttpAnswer.json(200, MAPPER.writeValueAsBytes(reports)) : reports.isEmpty() ? own : HttpAnswer.json(200, MAPPER.writeValueAsBytes(reports.get(0)));
    }

    /** Waits until no node runs the deleted job. The caller may reset its offsets next, which needs an empty group. */
    private static void awaitEnd(OtherNodes others, HttpCall call, HttpAnswer own) throws InterruptedException {
        long end = System.nanoTime() + END_NANOS;
        while (own.status() < 300 && ask(others, call, "GET").values().stream().anyMatch(answer -> answer.status() == 200) && System.nanoTime() < end) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }
}
