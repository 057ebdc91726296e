package io.millrace.kernel.pipeline;

import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;

/** The metrics of the objects that this node reports. Freshness includes only the inputs that it reports too. */
record PipelineMeters(Sampler sampler) implements MeterSource {

    private static final Meter FRESHNESS = Meter.gauge(
            "millrace_pipeline_freshness_seconds", "How far the object's output is behind. Absent while unknown.");
    private static final Meter LAG =
            Meter.gauge("millrace_pipeline_lag", "Records that wait for the object. Absent while unknown.");
    private static final Meter STUCK =
            Meter.gauge("millrace_pipeline_stuck", "1 while a problem of its own stops the object.");
    private static final Meter HEALTHY =
            Meter.gauge("millrace_pipeline_healthy", "0 while the object has a problem of its own.");

    @Override
    public void tell(Meters meters) {
        for (Step step : new FlowGraph(sampler.reports(-1).reports()).steps()) {
            if (step.partOf() == null) {
                Tags tags = Tags.of("kind", step.kind(), "name", step.name());
                if (step.freshnessSeconds() != null) {
                    meters.gauge(FRESHNESS, tags, step::freshnessSeconds);
                }
                if (step.lag() != null) {
                    meters.gauge(LAG, tags, step.lag()::doubleValue);
                }
                meters.gauge(
                        STUCK,
                        tags,
                        () -> step.problem() != null && step.problem().stuck() ? 1 : 0);
                meters.gauge(HEALTHY, tags, () -> step.problem() == null ? 1 : 0);
            }
        }
    }

    /** None of these meters has an MBean. */
    @Override
    public Object shape() {
        return PipelineMeters.class;
    }
}
