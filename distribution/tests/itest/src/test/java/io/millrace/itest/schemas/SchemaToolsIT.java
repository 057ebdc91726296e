package io.millrace.itest.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The schema registry from the command line, the REST proxy and the console. */
@Tag(Suite.COMPAT)
class SchemaToolsIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final String ORDER = """
        {"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}%s]}\
        """;
    private static final String NOTE = """
        , {"name": "note", "type": ["null", "string"], "default": null}\
        """;

    @TempDir
    private static Path directory;

    private static Millrace node;
    private static RegistryClient registry;

    @BeforeAll
    static void start() {
        node = Millrace.start(directory.resolve("data"));
        registry = RegistryClient.of(node);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void commandsManageSchemasAndRecords() throws Exception {
        String first = file("first.avsc", ORDER.formatted(""));
        String second = file("second.avsc", ORDER.formatted(NOTE));
        String broken = file("broken.avsc", ORDER.formatted("").replace("long", "int"));

        assertThat(succeed(node, "schema", "register", "orders-value", first))
                .startsWith("version 1 of orders-value has the id");
        assertThat(run(node, "schema", "check", "orders-value", broken))
                .matches(result -> result.exitCode() == 1 && result.output().contains("field id"));
        assertThat(run(node, "produce", "orders", "--schema", "latest", "{\"id\": \"x\"}")
                        .output())
                .contains("field id must be long");
        succeed(node, "produce", "orders", "--schema", second, "-k", "plain", "{\"id\": 2, \"note\": \"gift\"}");
        assertThat(succeed(node, "schema", "list")).containsPattern("orders-value +2 +\\d+ +AVRO");
        assertThat(succeed(node, "schema", "show", "orders-value", "1"))
                .contains("\"Order\"")
                .doesNotContain("note");
        assertThat(succeed(node, "schema", "delete", "orders-value")).contains("deleted orders-value");
        assertThat(succeed(node, "consume", "orders")).isEqualTo("plain\t{\"id\":2,\"note\":\"gift\"}\n");
    }

    @Test
    void aRecordInAnotherEncodingIsReadOrRefused() throws Exception {
        String schema = file("city.avsc", "\"string\"");
        Path utf16 = Files.writeString(directory.resolve("utf16.json"), "\"Zürich\"\r\n", StandardCharsets.UTF_16);
        Path latin1 = Files.writeString(directory.resolve("latin1.json"), "\"Zürich\"", StandardCharsets.ISO_8859_1);

        succeed(node, "produce", "cities", "--schema", schema, "--file", utf16.toString());
        assertThat(run(node, "produce", "cities", "--schema", schema, "--file", latin1.toString(), "--input", "lines")
                        .output())
                .contains("line 1: the JSON is not UTF-8")
                .doesNotContain("unchanged");
        assertThat(succeed(node, "consume", "cities")).isEqualTo("\"Zürich\"\n");
    }

    @Test
    void anImportKeepsIdsReferencesDeletionsAndLevels() throws Exception {
        registry.register("money", "PROTOBUF", "message Old {}");
        node.send("DELETE", "/subjects/money", null);
        registry.register("money", "PROTOBUF", "message Money {}");
        node.send("POST", "/subjects/invoice/versions", """
            {"schemaType": "PROTOBUF", "schema": "import 'money.proto'; message Invoice { optional Money total = 1; }",
             "references": [{"name": "money.proto", "subject": "money", "version": 2}]}\
            """);
        node.send("PUT", "/config/invoice", "{\"compatibility\": \"FULL\"}");

        try (Millrace target = Millrace.start(directory.resolve("target"))) {
            RegistryClient.of(target);
            succeed(target, "schema", "import", node.url());
            succeed(target, "schema", "import", node.url());

            for (String path : List.of("/schemas?deleted=true", "/config/invoice", "/mode")) {
                assertThat(target.get(path)).isEqualTo(node.get(path));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
        avro       | ['null', 'string']                                     | {'string':'a'}  | 1
        protobuf   | syntax = 'proto3'; message M { int32 order_id = 1; }   | {'orderId':1}   | {'other':1}
        jsonschema | {'required': ['id']}                                   | {'id':1}        | {}
        """)
    void theRestProxyWritesAndReadsEveryFormat(String format, String schema, String value, String invalid)
            throws Exception {
        String type = "application/vnd.kafka." + format + ".v2+json";
        String request = "{'value_schema': '" + schema.replace("'", "\\'") + "', 'records': [{'value': %s}]}";
        String consumer = "/consumers/" + format + "/instances/reader";
        String cluster = node.get("/v3/clusters").at("/data/0/cluster_id").asText();
        node.send(
                "POST",
                "/v3/clusters/" + cluster + "/topics",
                "{\"topic_name\": \"" + format + "\", \"partitions_count\": 1}");

        assertThat(post("/topics/" + format, type, request.formatted(invalid))).contains("does not match schema");
        assertThat(post("/topics/" + format, type, request.formatted(value)))
                .containsPattern("'offset':0.*'value_schema_id':\\d");
        post(
                "/consumers/" + format,
                "application/json",
                "{'name': 'reader', 'format': '" + format + "', 'auto.offset.reset': 'earliest'}");
        post(
                consumer + "/assignments",
                "application/json",
                "{'partitions': [{'topic': '" + format + "', 'partition': 0}]}");
        assertThat(node.get(consumer + "/records?timeout=15000").at("/0/value")).hasToString(value.replace('\'', '"'));
    }

    @Test
    void theConsoleShowsTheDifferenceBetweenVersions() throws Exception {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        registry.register("page-value", "PROTOBUF", "message M {\n  optional int32 a = 1;\n}");
        registry.register("page-value", "PROTOBUF", "message M {\n  optional int64 a = 1;\n}");

        try (Browser browser = Browser.open(Browser.executable().orElseThrow(), directory, node.url() + "/")) {
            browser.click("Schemas");
            browser.click("page-value");
            browser.awaitText("Changes since version 1");
            assertThat(browser.value("[...document.querySelectorAll('.diff del, .diff ins')].map(line =>"
                                    + " line.textContent).join()")
                            .asText())
                    .isEqualTo("-   optional int32 a = 1;,+   optional int64 a = 1;");
            browser.inspect("schema-difference");

            registry.register(":.:..", "PROTOBUF", "message Dots {}");
            browser.click("Schemas");
            browser.click("..");
            browser.awaitText("message Dots");
        }
    }

    /** Single quotes stand for double quotes in the request and the response. */
    private static String post(String path, String type, String body) throws IOException, InterruptedException {
        try (HttpClient http = HttpClient.newHttpClient()) {
            HttpRequest request = HttpRequest.newBuilder(URI.create(node.url() + path))
                    .header("Content-Type", type)
                    .POST(HttpRequest.BodyPublishers.ofString(body.replace('\'', '"')))
                    .build();
            return http.send(request, HttpResponse.BodyHandlers.ofString())
                    .body()
                    .replace('"', '\'');
        }
    }

    private static String file(String name, String content) throws IOException {
        return Files.writeString(directory.resolve(name), content).toString();
    }

    private static String succeed(Millrace target, String... arguments) throws IOException, InterruptedException {
        Result result = run(target, arguments);
        assertThat(result.exitCode()).as(result.output()).isZero();
        return result.output();
    }

    private static Result run(Millrace target, String... arguments) throws IOException, InterruptedException {
        return Millrace.commandWith(Map.of("MILLRACE_URL", target.url()), TIMEOUT, arguments);
    }
}
