package io.millrace.demo;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.time.Duration;

/** The platform's REST interface, as the demo uses it. Every call blocks. */
final class PlatformRest implements AutoCloseable {

    private static final ObjectMapper JSON = new ObjectMapper();

    private static final int UNAVAILABLE = 503;
    private static final int TRIES = 300;
    private static final int PAUSE_MILLIS = 200;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).connectTimeout(Duration.ofSeconds(2)).build();
    private final Supplier<String> url;

    /** @param url of a node that runs, asked for each call */
    PlatformRest(Supplier<String> url) {
        this.url = url;
    }

    String url() {
        return url.get();
    }

    JsonNode get(String path) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url.get() + path)).timeout(Duration.ofSeconds(5)).GET().build());
    }

    /** Replaces a plugin's running version; returns when the new one runs. */
    JsonNode updatePlugin(String name, Path bundle) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(url.get() + "/plugins/" + name + "?filename=" + bundle.getFileName()))
                .timeout(Duration.ofSeconds(60)).PUT(HttpRequest.BodyPublishers.ofFile(bundle)).build());
    }

    /** Returns when connectors are served: the platform accepts records before. */
    void awaitConnectors() throws IOException, InterruptedException {
        HttpRequest health = HttpRequest.newBuilder(URI.create(url.get() + "/health")).timeout(Duration.ofSeconds(20)).GET().build();
        for (int i = 0; i < TRIES && http.send(health, HttpResponse.BodyHandlers.discarding()).statusCode() == UNAVAILABLE; i++) {
            Thread.sleep(PAUSE_MILLIS);
        }
    }

    /** Makes what a file of {@code etc/connectors} says, unless it is there; one that was deleted does not come back by itself. */
    void provideConnector(Path file) throws IOException, InterruptedException {
        JsonNode connector = JSON.readTree(Files.readAllBytes(file));
        for (JsonNode name : get("/connectors")) {
            if (name.asText().equals(connector.path("name").asText())) {
                return;
            }
        }
        send(HttpRequest.newBuilder(URI.create(url.get() + "/connectors")).timeout(Duration.ofSeconds(60)).header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(connector))).build());
    }

    void patchConnector(String name, Map<String, String> settings) throws IOException, InterruptedException {
        send(HttpRequest.newBuilder(URI.create(url.get() + "/connectors/" + name + "/config")).timeout(Duration.ofSeconds(60))
                .header("Content-Type", "application/json").method("PATCH", HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(settings))).build());
    }

    /** Runs statements as soon as the node serves SQL, and returns their rows. */
    List<JsonNode> sql(String statements) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url.get() + "/sql")).timeout(Duration.ofSeconds(60)).header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofByteArray(JSON.writeValueAsBytes(Map.of("sql", statements)))).build();
        HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
        for (int i = 0; i < TRIES && response.statusCode() == UNAVAILABLE; i++) {
            Thread.sleep(PAUSE_MILLIS);
            response = http.send(request, HttpResponse.BodyHandlers.ofString());
        }
        if (response.statusCode() != 200) {
            throw new IOException("POST /sql returned HTTP " + response.statusCode() + ": " + JSON.readTree(response.body()).path("message").asText());
        }
        List<JsonNode> rows = new ArrayList<>();
        for (String line : response.body().lines().toList()) {
            JsonNode event = JSON.readTree(line);
            if (event.has("error")) {
                throw new IOException(event.get("error").path("message").asText());
            }
            if (event.has("row")) {
                rows.add(event.get("row"));
            }
        }
        return rows;
    }

    /** For good, with what it has made outside. */
    void deleteConnector(String name) throws IOException, InterruptedException {
        http.send(HttpRequest.newBuilder(URI.create(url.get() + "/connectors/" + name)).timeout(Duration.ofSeconds(30)).DELETE().build(), HttpResponse.BodyHandlers.discarding());
    }

    private JsonNode send(HttpRequest request) throws IOException, InterruptedException {
        HttpResponse<byte[]> response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
        JsonNode body = JSON.readTree(response.body());
        if (response.statusCode() / 100 != 2) {
            throw new IOException(request.method() + " " + request.uri().getPath() + " returned HTTP " + response.statusCode() + ": "
                    + body.path("message").asText());
        }
        return body;
    }

    @Override
    public void close() {
        http.shutdownNow();
    }
}
