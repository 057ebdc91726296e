package io.millrace.structure;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The shipped connectors, converters, transformations and predicates with their settings and defaults, as a node
 * reports them.
 */
class ReleasedConnectorsIT {

    @Test
    void connectorsAndTheirSettingsAreTheReleasedOnes(@TempDir Path directory) throws Exception {
        Set<String> lines = new TreeSet<>();
        try (RunningNode node = RunningNode.start(directory)) {
            awaitShippedPlugins(node);
            JdbcSettingsPage.assertCurrent(node);
            for (JsonNode plugin : node.json("GET", "/connector-plugins?connectorsOnly=false", "")) {
                String name = plugin.path("class").asText();
                lines.add(name);
                node.json("GET", "/connector-plugins/" + name + "/config", "")
                        .forEach(definition -> lines.addAll(lines(name, definition)));
                if (Set.of("source", "sink").contains(plugin.path("type").asText())) {
                    // Only a validation also reports the settings that the runtime adds, such as tasks.max.
                    node.json(
                                    "PUT",
                                    "/connector-plugins/" + name + "/config/validate",
                                    "{\"connector.class\": \"" + name + "\", \"topics\": \"any\"}")
                            .path("configs")
                            .forEach(setting -> lines.addAll(lines(name, setting.path("definition"))));
                }
            }
        }
        ReleasedList.of("connectors").assertMatches(lines);
    }

    private static List<String> lines(String plugin, JsonNode definition) {
        String setting = plugin + " " + definition.path("name").asText();
        // This default is the installed version, which changes with every release.
        return setting.endsWith(".plugin.version")
                ? List.of(setting)
                : ReleasedList.withDefault(
                        setting, definition.path("default_value").textValue());
    }

    private static void awaitShippedPlugins(RunningNode node) throws Exception {
        try (Stream<Path> files = Files.list(RunningNode.DISTRIBUTION.resolve("plugins"))) {
            long shipped =
                    files.filter(file -> file.toString().endsWith(".jar")).count();
            node.await(
                    "the shipped plugins",
                    () -> node.json("GET", "/plugins", "")
                                    .valueStream()
                                    .filter(plugin ->
                                            plugin.path("state").asText().equals("ACTIVE"))
                                    .count()
                            == shipped);
        }
    }
}
