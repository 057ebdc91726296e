package io.millrace.kernel.status;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck.State;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.http.ScatterGather;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The findings of the other live nodes. Only a node knows its disks, and only the Connect leader all connectors. */
record PeerFindings(ObjectMapper json) {

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Asks as the caller, so each node authorizes the request. */
    ArrayNode fetch(PeerNodes peers, HttpCall call) throws IOException, InterruptedException {
        List<Integer> nodes =
                peers.others().stream().map(ClusterNode::id).sorted().toList();
        return merge(nodes, new ScatterGather(peers).ask("GET", "/status", call.headers(), TIMEOUT));
    }

    /** Leaves out findings that are OK and have no detail. A node without a status is a finding itself. */
    ArrayNode merge(List<Integer> nodes, Map<Integer, HttpAnswer> responses) throws IOException {
        ArrayNode rows = json.createArrayNode();
        for (int node : nodes) {
            HttpAnswer response = responses.get(node);
            if (response == null || response.status() != 200) {
                String cause = response == null ? "did not respond" : "responded with HTTP " + response.status();
                String detail = "its REST API " + cause + "; run 'millrace status' on that node";
                add(rows, node, "status", "unknown", State.DEGRADED.name(), detail);
                continue;
            }
            for (JsonNode finding : json.readTree(response.body()).path("health")) {
                String kind = finding.path("kind").asText();
                String state = finding.path("state").asText();
                String detail = finding.path("detail").asText();
                if (!state.equals(State.OK.name()) || !detail.isEmpty()) {
                    add(rows, node, kind, finding.path("name").asText(), state, detail);
                }
            }
        }
        return rows;
    }

    private static void add(ArrayNode rows, int node, String kind, String name, String state, String detail) {
        rows.addObject()
                .put("node", node)
                .put("kind", kind)
                .put("name", name)
                .put("state", state)
                .put("detail", detail);
    }
}
