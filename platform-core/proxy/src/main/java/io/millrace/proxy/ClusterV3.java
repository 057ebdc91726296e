package io.millrace.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.api.http.HttpCall;
import io.millrace.caller.Json;
import io.millrace.caller.KafkaClients;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The single cluster of the v3 API. Builds the JSON envelopes and URLs of its resources. */
final class ClusterV3 {

    private final KafkaClients clients;

    ClusterV3(KafkaClients clients) {
        this.clients = clients;
    }

    /** @throws ProxyError if the id is not this cluster's */
    void check(String id) {
        if (!id.equals(id())) {
            throw new ProxyError(
                    ProxyError.NOT_FOUND, "cluster " + id + " does not exist; this cluster's id is " + id());
        }
    }

    String id() {
        return clients.broker().clusterId();
    }

    /** @param path the segments below the cluster, alternating between collection and name */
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

    /** Builds the URL from the address that the client used for this node. */
    String url(HttpCall call, String... path) {
        StringBuilder url =
                new StringBuilder(call.baseUrl()).append("/v3/clusters/").append(id());
        for (String segment : path) {
            url.append('/')
                    .append(URLEncoder.encode(segment, StandardCharsets.UTF_8).replace("+", "%20"));
        }
        return url.toString();
    }
}
