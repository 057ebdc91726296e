package io.millrace.itest.console;

import static io.millrace.itest.console.SamplePipeline.ODD_VIEW;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.itest.support.Browser;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Visits the console's pages, and expects on each what {@link SamplePipeline} has created. */
final class PipelineTour {

    private static final String CHARTS_ARE_DRAWN = "document.querySelectorAll('.history canvas').length === 3";

    private final Browser browser;
    private final String scenario;
    private final boolean hasMirror;
    private final Set<String> visited = new HashSet<>();

    /** @param scenario the prefix of screenshot names */
    PipelineTour(Browser browser, String scenario, boolean hasMirror) {
        this.browser = browser;
        this.scenario = scenario;
        this.hasMirror = hasMirror;
    }

    void visitEveryPage(Path downloads) throws IOException {
        flow();
        sqlObjects(downloads);
        parts();
        otherObjects();
        kafka();
        open("plugins", "connect-file", "measured");
        open("plugins/measured", "1.0.0");
        open("nodes", "Heap", "127.0.0.1");
        open("access", "ACLs");
        assertThat(texts(".places a:not(.name)", "hash"))
                .as("the navigation")
                .allMatch(hash -> visited.contains(hash.substring(2)));
    }

    private void flow() throws IOException {
        List<String> boxes = new ArrayList<>(List.of(
                "shop",
                "revenue",
                ODD_VIEW,
                "report",
                "regions",
                "backup",
                "lines",
                "events",
                "trim",
                "results-map",
                "workers",
                "billing",
                "payments"));
        if (hasMirror) {
            boxes.add("old");
        }
        go("");
        browser.await("[...document.querySelectorAll('a.box b')].map(one => one.innerText).sort().join() === "
                + new TextNode(String.join(",", boxes.stream().sorted().toList())));
        browser.awaitTexts(".box.sink em, .box.sink .freshness", "running", "0 s behind");
        browser.await("document.querySelectorAll('.box.external').length === " + (hasMirror ? 5 : 4));
        browser.awaitTexts(".problem h2 a", ODD_VIEW);
        browser.awaitTexts(".findings li, .trouble");
        // The group's lag includes the marker of the connector's transaction, if it uses one.
        browser.await("/lag [23]$/.test(document.querySelector('g.figures')?.textContent.trim())");
        open("");
        assertNoInternalNames();
        browser.toggle("Show parts");
        browser.await(
                "location.hash === '#/?internal=true' && document.querySelector('.box.part.job')?.title.includes('sql-')");
        browser.inspectLayouts(scenario + "-flow-parts");
    }

    private void sqlObjects(Path downloads) throws IOException {
        open("objects", "shop", "revenue", "report", "backup", "workers", "degraded");
        assertNoInternalNames();
        openWithCharts("objects/source/shop", "CREATE SOURCE shop");
        open("objects/source/shop/rows", "3 rows", "south");
        openWithCharts("objects/view/revenue", "GROUP BY region", "report");
        open("objects/view/revenue/plan", "Aggregate");
        open("objects/view/revenue/rows", "2 rows");
        assertThat(browser.download("Export CSV", downloads, "revenue.csv"))
                .content()
                .contains("north", "42");
        openWithCharts("objects/sink/report", "CREATE SINK report");
        open("objects/table/regions/rows", "east");
        String odd = "objects/view/" + URLEncoder.encode(ODD_VIEW, UTF_8).replace("+", "%20");
        open(odd + "/bad", ODD_VIEW + " is degraded", "division by zero");
        open(odd + "/rows", "2 rows", "22");
        browser.click("Open in the editor");
        browser.click("Run");
        browser.awaitTexts("table.result th", "id", "share");
        visited.add("sql");
        browser.inspectLayouts(scenario + "-sql");
    }

    private void parts() throws IOException {
        open("objects/sink/report/parts", "connector", "job", "topic");
        List<String> parts = texts("td.name a", "hash");
        for (String kind : List.of("jobs", "connectors")) {
            go(parts.stream()
                    .filter(hash -> hash.startsWith("#/" + kind))
                    .findFirst()
                    .orElseThrow()
                    .substring(2));
            browser.awaitText("is part of sink report");
            browser.await("document.querySelector('main pre, main tbody')?.innerText.length > 0");
            assertThat(texts("header button, header .button", "innerText"))
                    .contains("Restart")
                    .doesNotContain("Delete", "Edit");
            browser.inspectLayouts(scenario + "-part-" + kind);
        }
    }

    private void otherObjects() throws IOException {
        openList("connectors", "lines");
        openWithCharts("connectors/lines", "writes events", "Delete");
        open("connectors/lines/errors", "No errors");
        open("connectors/lines/settings", "lines.txt");
        open("edit/connector/lines", "batch.size");
        open("new/connector", "File Stream Source");
        openList("jobs", "trim");
        openWithCharts("jobs/trim", "results-map", "Delete");
        open("jobs/trim/text", "events");
        open("jobs/trim/settings", "measured 1.0.0");
        open("copies", "backup", "streaming");
        openWithCharts("copies/backup", "public.items", "42");
        open("queues", "workers", "results-map");
        openWithCharts("queues/workers", "results-map");
        if (hasMirror) {
            open("mirrors", "old", "payments");
            openWithCharts("mirrors/old", "payments");
        } else {
            open("mirrors", "--kafka");
        }
    }

    private void kafka() throws IOException {
        openList("topics", "events", "payments", "results-map");
        open("topics?internal=true", "_sql_catalog", "part of view revenue");
        open("topics/events", "pears");
        open("topics/events/messages/0/2", "plums");
        open("topics/events/partitions", "In-sync replicas");
        open("topics/events/consumers", "billing");
        open("topics/events/settings", "7 days");
        open("groups", "billing", "hidden");
        assertNoInternalNames();
        open("groups/billing", "events", "No active members");
        open("schemas", "notes-value");
        open("schemas/notes-value", "Note");
    }

    /** Expects that Flow marks only these steps, with their cause and fix. */
    void findStuckSteps(String cause, String... names) throws IOException {
        go("");
        browser.awaitTexts(".box.bad b", names);
        browser.awaitTexts(".problem.bad h2 a", names);
        browser.await("document.querySelector('.problem dd').innerText.includes('%s')".formatted(cause));
        assertThat(texts(".problem.bad dt", "innerText")).contains("Cause", "Fix");
        browser.awaitTexts(".findings li");
        assertNoInternalNames();
        browser.inspectLayouts(scenario + "-stuck");
    }

    /** Opens a page, and waits until it shows the texts and no error. */
    void open(String route, String... texts) throws IOException {
        go(route);
        for (String text : texts) {
            browser.await("document.querySelector('main').innerText.includes(" + new TextNode(text) + ")");
        }
        browser.awaitTexts(".trouble");
        browser.inspectLayouts(scenario + "-" + (route.isEmpty() ? "flow" : route.replaceAll("\\W+", "-")));
    }

    private void openWithCharts(String route, String... texts) throws IOException {
        go(route);
        browser.await(CHARTS_ARE_DRAWN);
        open(route, texts);
    }

    /** Expects exactly these rows, and that others are hidden. */
    private void openList(String route, String... names) throws IOException {
        go(route);
        browser.awaitTexts("td.name", names);
        open(route, "hidden");
    }

    private void go(String route) {
        visited.add(route);
        browser.value("""
            if (location.hash !== '#/%s') {
              document.querySelector('h1').isOld = true;
              location.hash = '#/%<s';
            }\
            """.formatted(route));
        browser.await("!document.querySelector('h1').isOld");
    }

    private void assertNoInternalNames() {
        assertThat(texts("main", "innerText").getFirst())
                .doesNotContain("sql-", "_sql_", "_schemas", "millrace-copy", "connect-");
    }

    private List<String> texts(String selector, String property) {
        return browser.value("[...document.querySelectorAll('%s')].map(one => one.%s)".formatted(selector, property))
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    /** Includes failed requests, except the one by which the console learns that there are no mirrors. */
    void assertNoErrors() {
        assertThat(browser.errors())
                .allMatch(error -> !hasMirror && error.contains("/mirrors") && error.contains("404"));
    }
}
