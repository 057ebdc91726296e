package io.millrace.schemas.rest;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.store.InMemoryTopic;
import io.millrace.schemas.store.KeyStore;
import io.millrace.schemas.store.RegistryStore;
import java.io.ByteArrayInputStream;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Requests to a registry on a topic in memory. Single quotes stand for double quotes. */
abstract class RestFixture {

    final InMemoryTopic topic = new InMemoryTopic();
    final InMemoryTopic keysTopic = new InMemoryTopic();
    RegistryStore store;
    private RestApi api;

    RestFixture() {
        start(topic.startNodeThatTakesOver());
    }

    /** Sends the further requests to this node. */
    final void start(RegistryStore node) {
        store = node;
        api = new RestApi(node, new KeyStore(node, keysTopic::connect), new SchemaParser(), null, () -> "cluster");
    }

    static String order(String... fields) {
        return schema("{'type':'record','name':'Order','fields':[" + String.join(",", fields) + "]}");
    }

    static String schema(String text) {
        return "{'schema':'" + text.replace("'", "\\'") + "'}";
    }

    static String referencing(String body, String name, String subject) {
        return "{'references':[{'name':'" + name + "','subject':'" + subject + "','version':1}]," + body.substring(1);
    }

    /** Adds members to the body of a request. */
    static String with(String members, String body) {
        return "{" + members + "," + body.substring(1);
    }

    JsonNode json(String request, String body) {
        return Json.parse(ok(request, body).replace('\'', '"'));
    }

    int register(String subject, String body) {
        return json("POST /subjects/" + subject + "/versions", body).get("id").intValue();
    }

    String ok(String request) {
        return ok(request, "");
    }

    String ok(String request, String body) {
        HttpAnswer response = send(request, body);
        String text = new String(response.body(), UTF_8).replace('"', '\'');
        assertThat(response.status()).as(text).isEqualTo(200);
        return text;
    }

    /** Returns the error code and the message. */
    String error(String request, String body) {
        HttpAnswer response = send(request, body);
        JsonNode error = Json.parse(response.body());
        assertThat(error.path("error_code").asText())
                .as(error.toString())
                .startsWith(Integer.toString(response.status()));
        return error.get("error_code") + " " + error.get("message").asText();
    }

    private HttpAnswer send(String request, String body) {
        return send(request, body.replace('\'', '"').getBytes(UTF_8));
    }

    final HttpAnswer send(String request, byte[] body) {
        String[] parts = request.split("[ ?&]");
        Map<String, List<String>> query = Stream.of(parts)
                .skip(2)
                .map(pair -> pair.split("="))
                .collect(Collectors.groupingBy(
                        pair -> pair[0], Collectors.mapping(pair -> pair[1], Collectors.toList())));
        try {
            return api.handle(new HttpCall(
                    parts[0],
                    List.of(parts[1].substring(1).split("/")),
                    query,
                    Map.of(),
                    new ByteArrayInputStream(body)));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }
}
