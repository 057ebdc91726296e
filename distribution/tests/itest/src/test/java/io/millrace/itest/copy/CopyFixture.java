package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.MySqlServer;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.Result;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.LiveFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Real database servers for the tests of copies, with a new source and target database for each test. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class CopyFixture {

    static final Duration TIMEOUT = Duration.ofMinutes(3);
    static final ObjectMapper JSON = new ObjectMapper();

    Path directory;
    Millrace node;
    CopiedDatabase source;
    CopiedDatabase target;

    private final Map<String, MySqlServer> servers = new HashMap<>();
    private EmbeddedPostgres postgres;
    private int databases;

    @BeforeAll
    void startPostgres(@TempDir Path temporary) throws Exception {
        directory = temporary;
        postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
    }

    @AfterAll
    void stop() throws InterruptedException {
        if (node != null) {
            node.close();
        }
        postgres.close();
        for (MySqlServer server : servers.values()) {
            server.close();
        }
    }

    void startNode(Map<String, String> environment) throws Exception {
        node = Millrace.startWith(environment, directory.resolve("data"));
        Path driver = Path.of(org.mariadb.jdbc.Driver.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        assertThat(Millrace.command(TIMEOUT, "plugin", "install", driver.toString(), "--url", node.url())
                        .exitCode())
                .isZero();
    }

    void deleteCopies() throws Exception {
        for (JsonNode copy : node.get("/copies")) {
            assertThat(node.send("DELETE", "/copies/" + copy.get("name").asText(), null)
                            .get("warnings"))
                    .isEmpty();
        }
    }

    void awaitState(String state) {
        await(() -> status().path("state").asText(), state);
    }

    void assertTopicLacks(String... values) throws IOException {
        assertThat(LiveFiles.under(directory.resolve("data")).stream()
                        .filter(file -> file.toString().matches(".*millrace-copy-" + source.name() + "-.*\\.log")))
                .isNotEmpty()
                .allSatisfy(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .doesNotContain(values));
    }

    void databases(String from, String to) throws Exception {
        source = database(from);
        target = database(to);
    }

    CopiedDatabase database(String kind) throws Exception {
        if (!kind.equals(CopiedDatabase.POSTGRESQL) && !servers.containsKey(kind)) {
            servers.put(
                    kind, kind.equals("mysql") ? MySqlServer.start(directory) : MySqlServer.startMariaDb(directory));
        }
        return CopiedDatabase.create(
                kind,
                servers.containsKey(kind) ? servers.get(kind).address() : "127.0.0.1:" + postgres.port(),
                "db" + databases++);
    }

    void create(String... settings) throws Exception {
        Map<String, String> config = new HashMap<>(Map.of("source", source.url(), "target", target.url()));
        for (int i = 0; i < settings.length; i += 2) {
            config.put(settings[i], settings[i + 1]);
        }
        node.send("POST", "/copies", JSON.writeValueAsString(Map.of("name", source.name(), "config", config)));
    }

    Result copy(String... arguments) throws Exception {
        return Millrace.command(
                TIMEOUT,
                Stream.of(List.of("copy"), List.of(arguments), List.of("--url", node.url()))
                        .flatMap(List::stream)
                        .toArray(String[]::new));
    }

    JsonNode run(String operation) throws Exception {
        return run(operation, null);
    }

    JsonNode run(String operation, String body) throws Exception {
        node.send("POST", "/copies/" + source.name() + "/" + operation, body);
        await(() -> status().at("/operation/state").asText().matches("done|failed"), true);
        JsonNode finished = status().get("operation");
        if (finished.has("error")) {
            throw new IllegalStateException(finished.get("error").asText());
        }
        return finished.get("result");
    }

    JsonNode status() {
        try {
            return node.get("/copies/" + source.name());
        } catch (IOException | InterruptedException e) {
            return JSON.getNodeFactory().textNode(e.toString());
        }
    }

    void awaitEqual() {
        Map<String, List<String>> expected = source.contents(target);
        assertThat(expected.values())
                .noneMatch(rows -> !rows.isEmpty() && rows.getFirst().startsWith(source.name() + ": "));
        await(() -> target.contents(source), expected);
    }

    void awaitRows(String query, String... expected) {
        await(() -> target.rows(query), List.of(expected));
    }

    void awaitStatus(String text) {
        await(
                () -> status().toString().contains(text)
                        && !status().path("healthy").asBoolean(),
                true);
    }

    <T> void await(Supplier<T> actual, T expected) {
        long deadline = System.nanoTime()
                + Duration.ofSeconds(Long.getLong("millrace.copy.wait", TIMEOUT.toSeconds()))
                        .toNanos();
        while (!actual.get().equals(expected)) {
            if (System.nanoTime() > deadline) {
                assertThat(actual.get()).as("%s", status()).isEqualTo(expected);
            }
            for (int i = 0; i < 5; i++) {
                Pause.aMoment();
            }
        }
    }
}
