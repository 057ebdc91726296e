package io.millrace.kernel.pipeline;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.OtherNodes;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.http.ScatterGather;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Answers a request from the samples of all nodes. Nodes ask each other only then, and as the caller. */
record ClusterPipeline(Sampler sampler, PeerNodes peers, HttpCall call) {

    private static final ObjectMapper JSON = new ObjectMapper()
            .setPropertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    /** After this, the last sample has to do. */
    private static final Duration SAMPLE_TIMEOUT = Duration.ofMillis(1500);

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(3);
    /** A history asks every node once for each input, so it looks only at this many of the nearest. */
    private static final int MAX_UPSTREAM = 16;

    HttpAnswer objects() throws IOException, InterruptedException {
        if (OtherNodes.isAsked(call)) {
            return json(local());
        }
        Report.OfNode all = gather();
        return json(Map.of("objects", new FlowGraph(all.reports()).steps(), "incomplete", all.incomplete()));
    }

    HttpAnswer history(Id id) throws IOException, InterruptedException {
        if (OtherNodes.isAsked(call)) {
            return json(sampler.history(id));
        }
        FlowGraph graph = new FlowGraph(gather().reports());
        if (!graph.contains(id)) {
            throw new HttpError(404, "there is no " + id.kind() + " named '" + id.name() + "'; see GET /pipeline");
        }
        List<Series> upstream = new ArrayList<>();
        for (Id input : graph.upstream(id).stream().limit(MAX_UPSTREAM).toList()) {
            upstream.addAll(histories(input));
        }
        return json(Series.merge(histories(id), upstream));
    }

    private Report.OfNode local() throws InterruptedException {
        sampler.sample(SAMPLE_TIMEOUT);
        return sampler.reports(peers.self());
    }

    private Report.OfNode gather() throws IOException, InterruptedException {
        Report.OfNode own = local();
        List<Report> reports = new ArrayList<>(own.reports());
        List<String> incomplete = new ArrayList<>(own.incomplete());
        List<ClusterNode> others = peers.others();
        Map<Integer, HttpAnswer> responses = ask("/pipeline");
        for (ClusterNode node : others) {
            HttpAnswer response = responses.get(node.id());
            if (response == null) {
                incomplete.add("node " + node.id() + " did not respond");
            } else if (response.status() != 200) {
                incomplete.add("node " + node.id() + " responded with HTTP " + response.status());
            } else {
                Report.OfNode other = JSON.readValue(response.body(), Report.OfNode.class);
                reports.addAll(other.reports());
                incomplete.addAll(other.incomplete());
            }
        }
        return new Report.OfNode(reports, incomplete);
    }

    private List<Series> histories(Id id) throws IOException, InterruptedException {
        List<Series> histories = new ArrayList<>(List.of(sampler.history(id)));
        for (HttpAnswer response : ask("/pipeline/" + encode(id.kind()) + "/" + encode(id.name()) + "/history")
                .values()) {
            if (response.status() == 200) {
                histories.add(JSON.readValue(response.body(), Series.class));
            }
        }
        return histories;
    }

    private Map<Integer, HttpAnswer> ask(String target) throws InterruptedException {
        return new ScatterGather(peers).ask("GET", target, call.headers(), NODE_TIMEOUT);
    }

    private static String encode(String segment) {
        return URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20");
    }

    private static HttpAnswer json(Object body) throws IOException {
        return HttpAnswer.json(200, JSON.writeValueAsBytes(body));
    }
}
