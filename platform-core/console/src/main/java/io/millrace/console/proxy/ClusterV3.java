package io.millrace.console.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.console.client.KafkaClients;
import io.millrace.console.route.Json;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The one cluster that version 3 has here, and what all that is below it looks like. */
final class ClusterV3 {

    private final KafkaClients clients;

    ClusterV3(KafkaClients clients) {
        this.clients = clients;
    }

    /** @throws ProxyError unless it is this one */
    void check(String id) {
        if (!id.equals(id())) {
            throw new ProxyError(ProxyError.NOT_FOUND, "there is no cluster " + id + " here; this one is " + id());
        }
    }

    String id() {
        return clients.broker().clusterId();
    }

    /** @param path below the cluster, of which every second segment is a name */
    ObjectNode resource(String kind, HttpCall call, String... path) {
        StringBuilder name = new StringBuilder("crn:///kafka=").append(id());
        for (int i = 0; i + 1 < path.length; i += 2) {
            name.append('/').append(path[i].replaceFirst("s$", "")).append('=').append(path[i + 1]);
        }
        ObjectNode json = Json.object().put("kind", kind);
        json.putObject("metadata").put("self", url(call, path)).put("resource_name", name.toString());
        return json.put("cluster_id", id());
    }

    ObjectNode list(String kind, HttpCall call, String... path) {
        ObjectNode list = Json.object().put("kind", kind);
        list.putObject("metadata").put("self", url(call, path)).putNull("next");
        list.putArray("data");
        return list;
    }

    /** As the client itself reaches this node. */
    String url(HttpCall call, String... path) {
        StringBuilder url = new StringBuilder(call.baseUrl()).append("/v3/clusters/").append(id());
        for (String segment : path) {
            url.append('/').append(URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20"));
        }
        return url.toString();
    }
}
