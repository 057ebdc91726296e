package io.millrace.itest.security;

import static io.millrace.itest.support.SecuredNode.ADMIN;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Plants secrets in files, the environment, node settings and connector settings so that they cause failures, then
 * searches the node's responses, metrics and logs for them.
 */
final class Canaries {

    static final Map<String, String> ENVIRONMENT = Map.of("CANARY", "canary-in-environment");

    private static final ObjectMapper JSON = new ObjectMapper();
    /** The prefix of every canary. */
    private static final String PREFIX = "canary-";
    /** Written directly into a configuration, and therefore visible to users who may read configurations. */
    private static final String LITERAL = "canary-literal";

    private static final String SINK = "io.millrace.jdbc.JdbcSinkConnector";
    private static final String SOURCE = "io.millrace.jdbc.JdbcSourceConnector";
    private static final String CDC_SOURCE = "io.millrace.cdc.CdcSourceConnector";
    private static final String FILE_SINK = "org.apache.kafka.connect.file.FileStreamSinkConnector";
    private static final String IN_FILE = "${file:secrets.properties:password}";

    /** An address on which nothing listens. */
    private final String database = "127.0.0.1:" + Millrace.freePort();

    private final Map<String, Map<String, String>> connectors = new HashMap<>();
    private final Path directory;

    /** Writes the files of a node that will be started in the directory. */
    Canaries(Path directory) throws IOException {
        this.directory = directory;
        Path etc = Files.createDirectories(directory.resolve("etc/connectors")).getParent();
        Files.writeString(etc.resolve("millrace.properties"), "delegation.token.secret.key=canary-in-node-settings\n");
        Files.writeString(
                etc.resolve("secrets.properties"),
                "password=canary-in-file\nurl=jdbc:oracle:thin:shop/canary-in-url@" + database + "/XE\n");
        Files.writeString(Files.createDirectories(etc.resolve("mounted")).resolve("token"), "canary-in-directory\n");
        Files.copy(
                Path.of("target/plugins/connect-file.jar"),
                Files.createDirectories(directory.resolve("plugins")).resolve("connect-file.jar"));
        connectors.put(
                "oracle",
                Map.of(
                        "connector.class",
                        SOURCE,
                        "topic.prefix",
                        "oracle-",
                        "mode",
                        "bulk",
                        "connection.url",
                        "${file:secrets.properties:url}"));
        connectors.put(
                "literal",
                Map.of(
                        "connector.class",
                        SOURCE,
                        "topic.prefix",
                        "literal-",
                        "mode",
                        "bulk",
                        "connection.url",
                        "jdbc:db2://" + database + "/shop:password=" + LITERAL + "-in-url;",
                        "connection.user",
                        "shop",
                        "connection.password",
                        LITERAL + "-password"));
        connectors.put(
                "number",
                Map.of(
                        "connector.class",
                        SINK,
                        "topics",
                        "unused",
                        "connection.url",
                        "jdbc:postgresql://" + database + "/shop",
                        "batch.size",
                        "${env:CANARY}"));
        connectors.put(
                "converter",
                Map.of(
                        "connector.class",
                        FILE_SINK,
                        "topics",
                        "unused",
                        "value.converter",
                        "JsonConverter",
                        "value.converter.schemas.enable",
                        "${dir:mounted:token}"));
        // A third-party plugin, whose error names the file that it cannot open.
        connectors.put(
                "foreign",
                Map.of("connector.class", FILE_SINK, "topics", "unused", "file", directory + "/absent/" + IN_FILE));
        for (Map.Entry<String, Map<String, String>> connector : connectors.entrySet()) {
            JSON.writeValue(
                    etc.resolve("connectors/" + connector.getKey() + ".json").toFile(),
                    Map.of("name", connector.getKey(), "config", connector.getValue()));
        }
    }

    Path plugins() {
        return directory.resolve("plugins");
    }

    /** Returns the node's responses about the connectors and their settings. */
    List<String> provokeFailures(SecuredNode node, AccessTable table) throws Exception {
        List<String> output = new ArrayList<>();
        for (String connector : connectors.keySet()) {
            node.await(
                    "connector " + connector + " to fail",
                    () -> node.send(ADMIN, "GET", "/connectors/" + connector + "/health", "")
                            .body()
                            .matches("(?s).*(failed|no JDBC driver).*"));
            for (AccessRow row : AccessRow.all()) {
                if (row.template().contains("{connector}")) {
                    output.add(node.send(ADMIN, row.method(), table.target(row, connector), row.body())
                            .body());
                }
            }
            output.add(node.send(
                            ADMIN,
                            "PUT",
                            "/connectors/" + connector + "/config/diff",
                            JSON.writeValueAsString(Map.of(
                                    "connector.class", connectors.get(connector).get("connector.class"))))
                    .body());
        }
        for (String type : List.of(SINK, SOURCE, CDC_SOURCE)) {
            output.addAll(validateWithSecrets(node, type));
        }
        for (String user : List.of(AccessTable.READER, ADMIN)) {
            output.add(node.send(
                            user,
                            "POST",
                            "/console/data/topics/orders/readings",
                            JSON.writeValueAsString(Map.of(
                                    "value",
                                            Map.of(
                                                    "name",
                                                    "JsonConverter",
                                                    "settings",
                                                    Map.of("schemas.enable", IN_FILE)),
                                    "records", List.of(Map.of("value", "e30=")))))
                    .body());
        }
        assertThat(output.get(output.size() - 2)).contains("AlterConfigs");
        assertThat(output.getLast()).contains("Invalid value " + IN_FILE);
        for (JsonNode status : JSON.readTree(
                        node.succeed("GET", "/console/data/topics/connect-status/records?limit=500", ""))
                .path("records")) {
            output.add(
                    status.path("value").isNull()
                            ? ""
                            : new String(status.path("value").binaryValue(), StandardCharsets.UTF_8));
        }
        try (Admin admin = node.admin()) {
            String id = admin.describeCluster().controller().get().idString();
            admin.describeConfigs(List.of(new ConfigResource(ConfigResource.Type.BROKER, id)))
                    .all()
                    .get()
                    .values()
                    .forEach(config ->
                            config.entries().forEach(entry -> output.add(entry.name() + "=" + entry.value())));
        }
        return output;
    }

    /** Validates twice: with secrets only in the connection settings, and with a secret in every setting. */
    private List<String> validateWithSecrets(SecuredNode node, String type) throws Exception {
        Map<String, String> connectionOnly = Map.of(
                "connector.class",
                type,
                "name",
                "validated",
                "topics",
                "unused",
                "topic.prefix",
                "unused",
                "mode",
                "bulk",
                "connection.url",
                "jdbc:postgresql://" + database + "/shop?password=" + IN_FILE,
                "database.url",
                "postgresql://shop:" + IN_FILE + "@" + database + "/shop");
        Map<String, String> all = new HashMap<>(connectionOnly);
        JSON.readTree(node.succeed("GET", "/connector-plugins/" + type + "/config", ""))
                .forEach(setting -> all.put(setting.path("name").asText(), IN_FILE));
        all.put("connector.class", type);
        all.put("name", "validated");
        List<String> output = new ArrayList<>();
        for (Map<String, String> config : List.of(connectionOnly, all)) {
            String body = JSON.writeValueAsString(config);
            output.add(node.send(ADMIN, "PUT", "/connector-plugins/" + type + "/config/validate", body)
                    .body());
            output.add(node.send(ADMIN, "PUT", "/connectors/validated/config", body)
                    .body());
        }
        return output;
    }

    /** @return an excerpt for each secret in the responses, in the metrics or in a log */
    List<String> findLeaks(SecuredNode node, List<String> responses) throws Exception {
        List<String> texts = new ArrayList<>(
                responses.stream().map(Canaries::withoutShownConfiguration).toList());
        texts.add(node.succeed("GET", "/metrics", ""));
        List<String> lines = new ArrayList<>();
        try (Stream<Path> logs = Files.list(node.file("data/logs"))) {
            for (Path log : logs.toList()) {
                // The last line may end in the middle of a character.
                lines.addAll(Files.readAllLines(log, StandardCharsets.ISO_8859_1));
            }
        }
        for (String failure : List.of("/absent/" + IN_FILE, "Invalid value ${env:CANARY}")) {
            assertThat(lines.stream().anyMatch(line -> line.contains(failure)))
                    .as("a log contains " + failure)
                    .isTrue();
        }
        texts.addAll(lines);
        List<String> secrets = List.of(
                PREFIX,
                node.password(ADMIN),
                node.password(AccessTable.READER),
                Files.readString(node.file("data/run/rest.secret")),
                Files.readAllLines(node.file("etc/tls/node.key")).get(2));
        return texts.stream()
                .flatMap(text -> secrets.stream()
                        .filter(text::contains)
                        .map(text::indexOf)
                        .map(at -> text.substring(Math.max(0, at - 200), Math.min(text.length(), at + 60))))
                .distinct()
                .toList();
    }

    /** {@link AccessTable} checks which users may see configurations. */
    private static String withoutShownConfiguration(String response) {
        return response.replaceAll(
                "\"(connection\\.url|connection\\.password|from)\":\"[^\"]*" + LITERAL + "[^\"]*\"", "");
    }
}
