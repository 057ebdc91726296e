package io.millrace.itest.plugins;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class PluginCorpusPageTest {

    @Test
    void theDocsListExactlyTheCorpus() throws IOException {
        assertThat(Files.readAllLines(Path.of("../../../docs/reference/tested-plugins.md")).stream()
                        .dropWhile(line -> !line.startsWith("| Plugin | Maven coordinates |"))
                        .skip(2)
                        .takeWhile(line -> line.startsWith("|")))
                .containsExactlyElementsOf(CorpusPlugin.all().stream()
                        .map(PluginCorpusPageTest::row)
                        .toList());
    }

    private static String row(CorpusPlugin plugin) {
        return "| %s | `%s` | %s |"
                .formatted(
                        plugin.title(),
                        String.join("`, `", plugin.artifacts()),
                        plugin.flows().isEmpty()
                                ? "Not run"
                                : plugin.flows().stream()
                                        .map(flow -> flow.from() + " → " + flow.to())
                                        .collect(joining(", ")));
    }
}
