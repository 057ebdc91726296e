package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject.Problem;
import java.util.List;
import java.util.Optional;

/**
 * What one node knows of an object, without regard to its inputs. Nodes exchange it as JSON. Unknown figures are null.
 *
 * @param ageMs an age and not a time, so that the nodes' clocks need not agree
 */
public record Report(
        Id id,
        String subtitle,
        String state,
        List<Id> inputs,
        List<Id> outputs,
        List<Id> parts,
        Long lag,
        Double rate,
        Long behindMs,
        boolean atLeast,
        Problem problem,
        int node,
        long ageMs) {

    /** @param incomplete why objects may be missing or outdated */
    public record OfNode(List<Report> reports, List<String> incomplete) {}

    /** Keeps what the object is and its last problem, but nothing that could pass for its present condition. */
    Report outdated() {
        return new Report(
                id, subtitle, "UNKNOWN", inputs, outputs, parts, null, null, null, true, problem, node, ageMs);
    }

    boolean stuck() {
        return problem != null && problem.stuck();
    }

    Optional<Freshness> freshness() {
        return Optional.ofNullable(behindMs).map(millis -> new Freshness(millis, atLeast));
    }
}
