package io.millrace.structure;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A new node of the assembled distribution, on loopback ports that the system chooses. */
final class RunningNode implements AutoCloseable {

    static final Path DISTRIBUTION = Path.of("../../assembly/target/millrace");

    private static final Pattern READY = Pattern.compile("Millrace ready .* REST on (http://\\S+),");
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final Process process;
    private final Path output;
    private String url;

    private RunningNode(Path directory) throws IOException {
        output = directory.resolve("node.out");
        ProcessBuilder builder = new ProcessBuilder(
                DISTRIBUTION.resolve("bin/millrace").toString(),
                "start",
                "--data",
                directory.resolve("data").toString(),
                "--listen",
                "127.0.0.1:0",
                "--http",
                "127.0.0.1:0");
        builder.environment().put("XDG_STATE_HOME", directory.toString());
        process = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** Returns when every bundle serves its routes. */
    static RunningNode start(Path directory) throws Exception {
        RunningNode node = new RunningNode(directory);
        try {
            node.await("the node to be ready", node::readUrl);
            node.await(
                    "Connect to be ready", () -> node.send("GET", "/health", "").statusCode() == 200);
            return node;
        } catch (Exception | AssertionError failure) {
            node.close();
            throw failure;
        }
    }

    private boolean readUrl() throws IOException {
        Matcher ready = READY.matcher(Files.readString(output));
        url = ready.find() ? ready.group(1) : null;
        return url != null;
    }

    HttpResponse<String> send(String method, String path, String body) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request that must succeed, and returns the response body. */
    JsonNode json(String method, String path, String body) throws IOException, InterruptedException {
        HttpResponse<String> response = send(method, path, body);
        if (response.statusCode() != 200) {
            throw new AssertionError(method + " " + path + ": " + response.statusCode() + " " + response.body());
        }
        return JSON.readTree(response.body());
    }

    void await(String description, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.call()) {
            if (!process.isAlive() || System.nanoTime() > deadline) {
                throw new AssertionError("timed out waiting for " + description + ":\n" + Files.readString(output));
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
        http.shutdownNow();
    }
}
