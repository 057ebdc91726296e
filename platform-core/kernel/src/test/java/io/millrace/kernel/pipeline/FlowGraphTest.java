package io.millrace.kernel.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.millrace.api.health.PipelineObject.Problem;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FlowGraphTest {

    private static final Problem STUCK = new Problem(true, "cause", "fix");

    private static Id id(String text) {
        return new Id(text.split(":", -1)[0], text.split(":", -1)[1]);
    }

    private static List<Id> ids(String text) {
        return Stream.of(text.split(" "))
                .filter(word -> !word.isEmpty())
                .map(FlowGraphTest::id)
                .toList();
    }

    private static Report report(String id, String in, String out, String parts, Long behindMs, Problem problem) {
        return new Report(id(id), "", "", ids(in), ids(out), ids(parts), 0L, 0.0, behindMs, false, problem, 1, 0);
    }

    private static List<Step> steps(Report... reports) {
        return new FlowGraph(List.of(reports)).steps();
    }

    @Test
    void stalenessFlowsDownstreamFromTheFirstStuckStep() {
        assertThat(steps(
                        report("sink:a", "view:v", "external:db", "", 0L, STUCK),
                        report("job:j", "topic:out", "", "", null, null),
                        report("view:v", "source:z", "topic:out", "", 1000L, null),
                        report("source:z", "external:db", "", "", 40_000L, STUCK),
                        report("source:other", "external:db", "", "", 0L, null)))
                .extracting(
                        Step::name, Step::freshnessSeconds, Step::freshnessAtLeast, Step::firstStuck, Step::waitingFor)
                .containsExactly(
                        tuple("other", 0.0, false, false, null),
                        tuple("z", 40.0, false, true, null),
                        tuple("v", 40.0, false, false, id("source:z")),
                        tuple("a", 40.0, false, false, id("source:z")),
                        tuple("j", 40.0, true, false, id("source:z")));
    }

    @Test
    void aPartStandsForItsOwnerAndIsNeverTheFirstStuckStep() {
        assertThat(steps(
                        report("source:s", "", "", "connector:c topic:t", 0L, null),
                        report("connector:c", "", "topic:t", "", 0L, STUCK),
                        report("job:j", "topic:t", "", "", 0L, null)))
                .extracting(Step::name, Step::partOf, Step::inputs, Step::firstStuck, Step::waitingFor)
                .containsExactly(
                        tuple("c", id("source:s"), List.of(), false, null),
                        tuple("s", null, List.of(), false, null),
                        tuple("j", null, ids("source:s"), false, null));
    }

    @Test
    void anInputOfUnknownFreshnessLeavesALowerBound() {
        assertThat(steps(report("source:s", "", "", "", null, null), report("view:v", "source:s", "", "", 0L, null)))
                .extracting(Step::freshnessSeconds, Step::freshnessAtLeast)
                .containsExactly(tuple(null, false), tuple(0.0, true));
    }

    @Test
    void aCycleStillHasAFirstStuckStep() {
        assertThat(steps(
                        report("job:a", "topic:x", "topic:y", "", 0L, STUCK),
                        report("job:b", "topic:y", "topic:x", "", 0L, STUCK)))
                .extracting(Step::firstStuck)
                .containsExactly(true, true);
    }

    @Test
    void aRestartedNodeDoesNotShortenAnOutage() {
        List<Id> none = List.of();
        assertThat(steps(
                        new Report(id("view:v"), "", "", none, none, none, 0L, 0.0, 1000L, true, STUCK, 1, 10),
                        new Report(id("view:v"), "", "", none, none, none, 0L, 0.0, 90_000L, false, STUCK, 2, 3000)))
                .extracting(Step::freshnessSeconds)
                .containsExactly(90.0);
    }
}
