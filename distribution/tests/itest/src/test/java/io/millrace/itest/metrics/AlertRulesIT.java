package io.millrace.itest.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.PageBlock;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Prometheus' own tool evaluates the alert rules, and parses the dashboard's queries and the manual's example. */
@Tag(Suite.COMPAT)
@Tag(Suite.E2E)
class AlertRulesIT {

    static final Path DOCS = Path.of("../../../docs").toAbsolutePath().normalize();
    static final Path RULES = DOCS.resolve("prometheus-alerts.yml");
    static final Path DASHBOARD = DOCS.resolve("grafana-millrace.json");
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    @BeforeAll
    static void needPromtool() {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(File.pathSeparator, -1))
                        .anyMatch(bin -> Files.isExecutable(Path.of(bin, "promtool"))),
                "promtool is not installed");
    }

    @Test
    void eachAlertFiresAloneOnItsFaultAndStaysQuietWithoutIt() throws Exception {
        ObjectNode file = JSON.createObjectNode();
        file.putArray("rule_files").add(RULES.toString());
        ArrayNode tests = file.putArray("tests");
        List<String> tested = new ArrayList<>();
        for (String line : Files.readAllLines(Path.of("src/test/resources/alert-cases.txt"))) {
            if (line.startsWith("//")) {
                continue;
            }
            String[] cells = line.split(" \\| ", -1);
            if (!cells[0].equals("+")) {
                tested.add("Millrace" + cells[0]);
                addTest(tests, tested.getLast() + " fires")
                        .addObject()
                        .put("labels", "{alertname=\"" + tested.getLast() + "\"}")
                        .put("value", 1);
                addTest(tests, tested.getLast() + " stays quiet");
            }
            for (int quiet = 0; quiet < 2; quiet++) {
                tests.get(tests.size() - 2 + quiet)
                        .withArrayProperty("input_series")
                        .addObject()
                        .put("series", cells[1])
                        .put("values", cells[2 + quiet]);
            }
        }

        promtool("test", "rules", file.toString());

        assertThat(Pattern.compile("alert: (\\w+)")
                        .matcher(Files.readString(RULES))
                        .results())
                .map(alert -> alert.group(1))
                .containsExactlyInAnyOrderElementsOf(tested);
    }

    /** Returns the list of the alerts that are expected to fire. */
    private static ArrayNode addTest(ArrayNode tests, String name) {
        return tests.addObject()
                .put("name", name)
                .put("interval", "1m")
                .putArray("promql_expr_test")
                .addObject()
                .put("expr", "count by (alertname) (ALERTS{alertstate=\"firing\"})")
                .put("eval_time", "90m")
                .putArray("exp_samples");
    }

    @Test
    void everyQueryOfTheDashboardParses() throws Exception {
        ObjectNode file = JSON.createObjectNode();
        ArrayNode rules =
                file.putArray("groups").addObject().put("name", "panels").putArray("rules");
        for (String query : JSON.readTree(DASHBOARD.toFile()).findValuesAsText("expr")) {
            rules.addObject()
                    .put("record", "panel" + rules.size())
                    .put("expr", query.replace("$__rate_interval", "1m"));
        }
        assertThat(rules).isNotEmpty();
        promtool("check", "rules", file.toString());
    }

    @Test
    void theConfigurationsInTheManualAreValid() throws Exception {
        Files.copy(RULES, directory.resolve(RULES.getFileName()));
        List<PageBlock> examples = PageBlock.of(Files.readString(DOCS.resolve("operate/metrics.md"))).stream()
                .filter(block -> block.language().equals("yaml"))
                .toList();
        assertThat(examples).isNotEmpty();
        for (PageBlock example : examples) {
            promtool("check", "config", example.text());
        }
    }

    private void promtool(String command, String subject, String content) throws Exception {
        Path file = Files.writeString(directory.resolve("input.yml"), content);
        Result result =
                Result.of(Duration.ofMinutes(5), List.of("promtool", command, subject, file.toString()), Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
