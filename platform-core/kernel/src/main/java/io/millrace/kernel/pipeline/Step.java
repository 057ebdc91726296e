package io.millrace.kernel.pipeline;

import io.millrace.api.health.PipelineObject.Problem;
import java.util.List;

/** An object as {@code GET /pipeline} returns it. What is unknown or absent is null. */
public record Step(
        String kind,
        String name,
        String subtitle,
        String state,
        List<Id> inputs,
        List<Id> outputs,
        List<Id> parts,
        Id partOf,
        Long lag,
        Double rate,
        Double freshnessSeconds,
        boolean freshnessAtLeast,
        Problem problem,
        boolean firstStuck,
        Id waitingFor,
        int node,
        long ageMs) {

    Id id() {
        return new Id(kind, name);
    }
}
