package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.GroupReader;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import io.millrace.itest.support.SchemaRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web console in a real browser, as a user without other tools would use it. */
class ConsoleIT {

    /** Names and records may contain any text. */
    private static final String MARKUP = "<img src=x onerror=alert(1)>";

    @TempDir
    private Path directory;

    @Test
    void aUserImportsAndReadsDataAndResetsAGroupWithOnlyABrowser() throws Exception {
        Optional<Path> program = Browser.executable();
        assumeTrue(program.isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        Path lines = Files.writeString(directory.resolve("lines.txt"), "one\n" + MARKUP + "\n");
        try (Millrace millrace = Millrace.start(directory.resolve("data"));
                Browser browser = Browser.open(program.get(), directory, millrace.url() + "/")) {
            browser.awaitText("Nothing flows here yet");

            browser.click("Plugins");
            install(browser, Path.of("target/plugins/connect-file.jar").toAbsolutePath());
            install(browser, PluginFile.sample("1.0.0").writeTo(directory.resolve("sample-1.0.0.jar")));
            browser.click("sample");
            browser.click("Update");
            browser.selectFile(PluginFile.sample("2.0.0").writeTo(directory.resolve("sample-2.0.0.jar")));
            browser.click("Update");
            browser.awaitText("Roll back to 1.0.0");

            browser.click("Connectors");
            browser.click("Create connector");
            browser.click("File Stream Source");
            browser.type("Name", "lines");
            browser.type("topic", "lines");
            browser.type("file", lines.toString());
            browser.type("batch.size", "many");
            browser.awaitText("Not a number of type INT");
            browser.type("batch.size", "100");
            browser.click("Create");
            browser.awaitText("writes lines");

            browser.click("Flow");
            browser.awaitText(" messages");
            Files.writeString(lines, "more\n".repeat(50), StandardOpenOption.APPEND);
            browser.await("/^[0.]*[1-9][0-9.]*.s /.test(document.querySelector('.box.topic i').textContent)");

            browser.click("Topics");
            browser.click("lines");
            browser.choose("From", "oldest");
            browser.awaitText(MARKUP);

            try (GroupReader reader = new GroupReader(millrace.bootstrap(), "readers", "lines")) {
                millrace.await(
                        "the group to read all records",
                        Duration.ofSeconds(20),
                        () -> reader.values().size() == 3 && !reader.committed().isEmpty());
            }
            OtherGroup.join(millrace.kafkaPort(), "workers", "connect");
            browser.click("Consumers");
            browser.awaitTexts("tbody td:nth-child(2)", "consumer (classic)", "connect (classic)");
            browser.click("readers");
            browser.click("Reset offsets");
            browser.await("document.querySelector('dialog td.number') !== null");
            browser.click("Reset");
            browser.awaitText("Offsets of readers reset");
            assertThat(millrace.get("/console/data/groups/readers")
                            .path("partitions")
                            .path(0)
                            .path("offset")
                            .asInt(-1))
                    .isZero();
            resetOffsetsOfSeveralTopics(millrace, browser);
            readAndWriteAvro(millrace, browser);
            for (String route : List.of(
                    "",
                    "topics",
                    "topics/lines",
                    "topics/lines/settings",
                    "groups/readers",
                    "connectors/lines",
                    "new/connector",
                    "edit/connector/lines",
                    "jobs",
                    "plugins/sample",
                    "access",
                    "topics/lines/messages/0/1",
                    "nodes")) {
                browser.value("document.querySelector('main > *').isOld = true; location.hash = '#/" + route + "'");
                browser.await("!(document.querySelector('main > *') ?? {isOld: true}).isOld && !/Loading…|Please"
                        + " wait…/.test(document.body.innerText)");
                assertThat(browser.value("document.activeElement.closest('main') !== null")
                                .asBoolean())
                        .as("the focus is in the content of %s", route)
                        .isTrue();
                assertThat(browser.unnamedElements()).as(route).isEmpty();
            }
            assertThat(browser.value(Files.readString(Path.of("src/test/resources/console/layout.js")))
                            .asText())
                    .isEmpty();
            assertThat(browser.value(Files.readString(Path.of("src/test/resources/console/units.js")))
                            .asText())
                    .isEmpty();
            assertThat(browser.value(Files.readString(Path.of("src/test/resources/console/graph.js")))
                            .asText())
                    .isEmpty();
            // Chromium logs the request for a rejected record as a page error.
            assertThat(browser.errors()).allMatch(error -> error.contains("/written"));
        }
    }

    /** Uses only the keyboard, and checks that the focus is kept. */
    private static void resetOffsetsOfSeveralTopics(Millrace millrace, Browser browser) throws Exception {
        millrace.send("POST", "/console/data/topics", "{\"name\":\"more\",\"partitions\":2}");
        millrace.send("POST", "/console/data/groups/readers/offsets", "{\"topic\":\"more\",\"to\":\"latest\"}");
        browser.value("location.hash = '#/groups/readers'");
        browser.await("document.querySelectorAll('main tbody tr').length === 3");
        browser.press("Reset offsets");
        browser.await("document.querySelectorAll('dialog tbody tr').length === 3");
        browser.choose("Reset to", "ago");
        browser.press("Reset");
        browser.await("document.querySelector('dialog') === null");
        assertThat(browser.value("document.activeElement.innerText").asText()).isEqualTo("Reset offsets");
    }

    private void readAndWriteAvro(Millrace millrace, Browser browser) throws Exception {
        Result installed = Millrace.command(
                Duration.ofSeconds(60),
                "plugin",
                "install",
                Path.of("target/plugins/apicurio-converter").toAbsolutePath().toString(),
                "--url",
                millrace.url());
        assertThat(installed.exitCode()).as(installed.output()).isZero();
        Path orders = Files.writeString(directory.resolve("orders.txt"), "three apples\n");
        try (SchemaRegistry registry = SchemaRegistry.start()) {
            millrace.send("PUT", "/connectors/orders/config", """
                {"connector.class": "FileStreamSource", "file": "%s", "topic": "orders", "transforms": "hoist",
                 "transforms.hoist.type": "org.apache.kafka.connect.transforms.HoistField$Value", "transforms.hoist.field": "what",
                 "value.converter": "io.apicurio.registry.utils.converter.AvroConverter", "value.converter.apicurio.registry.url": "%s",
                 "value.converter.apicurio.registry.auto-register": true, "value.converter.apicurio.registry.headers.enabled": false}
                """.formatted(orders, registry.url()));
            millrace.await("a record", Duration.ofSeconds(30), () -> millrace.answers("/console/data/topics/orders"));
            browser.value("location.hash = '#/topics/orders'");
            browser.awaitText("{\"what\":\"three apples\"}");
            browser.click("Produce message");
            browser.type("Value", "{\"wat\":\"pears\"}");
            browser.click("Produce");
            browser.awaitText("the schema has no field wat");
            browser.type("Value", "{\"what\":\"pears\"}");
            browser.click("Produce");
            browser.awaitText("at offset");
            browser.awaitText("{\"what\":\"pears\"}");
            // The field's name is in the schema, not in the stored bytes.
            assertThat(millrace.get("/console/data/topics/orders/records?text=%22what%22:%22PEARS")
                            .path("records"))
                    .hasSize(1);
            Result printed = Millrace.command(
                    Duration.ofSeconds(60), "consume", "orders", "--value-as", "converter", "--url", millrace.url());
            assertThat(printed.output()).isEqualTo("{\"what\":\"three apples\"}\n{\"what\":\"pears\"}\n");
            Result written = Millrace.command(
                    Duration.ofSeconds(60),
                    "produce",
                    "orders",
                    "--value-as",
                    "converter",
                    "--url",
                    millrace.url(),
                    "{\"what\":\"plums\"}",
                    "{\"wat\":\"figs\"}",
                    "{\"what\":\"quinces\"}");
            assertThat(written.output())
                    .contains("value 2: the schema has no field wat; its fields are what; 1 record was written");
            printed = Millrace.command(
                    Duration.ofSeconds(60),
                    "consume",
                    "orders",
                    "--last",
                    "1",
                    "--value-as",
                    "converter",
                    "--url",
                    millrace.url());
            assertThat(printed.output()).isEqualTo("{\"what\":\"plums\"}\n");
        }
    }

    private static void install(Browser browser, Path file) {
        browser.click("Install a plugin");
        browser.selectFile(file);
        browser.click("Install");
        browser.awaitText("is active");
    }
}
