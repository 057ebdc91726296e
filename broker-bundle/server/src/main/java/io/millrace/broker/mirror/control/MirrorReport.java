package io.millrace.broker.mirror.control;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.broker.mirror.Mirror;
import io.millrace.broker.mirror.control.LagHistory.Lag;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** Describes a mirror for {@code GET /pipeline}, from its last round. It sends no request. */
final class MirrorReport {

    private MirrorReport() {}

    static PipelineObject of(Mirror mirror, MirrorSync sync) {
        Set<String> topics = sync.target().topics(Target.READ_ONLY);
        Findings findings = sync.findings();
        boolean isPromoted = sync.hasEnded() && topics.isEmpty();
        return new PipelineObject(
                new Ref(Kind.MIRROR, mirror.name()),
                "Kafka",
                (isPromoted ? "promoted" : MirrorStatus.state(sync, findings))
                        .toUpperCase(Locale.ROOT)
                        .replace(' ', '_'),
                isPromoted ? List.of() : List.of(new Ref(Kind.EXTERNAL, mirror.bootstrap())),
                topics.stream().map(topic -> new Ref(Kind.TOPIC, topic)).toList(),
                List.of(),
                isPromoted || sync.isStarting() ? Progress.UNKNOWN : progress(sync.lags(), topics),
                findings.unhealthy().stream()
                        .findFirst()
                        .map(text -> Problem.parse(
                                !findings.problems().isEmpty(), text, "see millrace mirror status " + mirror.name())),
                Instant.now());
    }

    private static Progress progress(LagMonitor monitor, Set<String> topics) {
        List<Lag> lags =
                topics.stream().flatMap(topic -> monitor.of(topic).stream()).toList();
        if (lags.size() < topics.size()) {
            return Progress.UNKNOWN;
        }
        return new Progress(
                monitor.position(),
                lags.stream().mapToLong(Lag::records).sum(),
                Optional.of(Duration.ofSeconds(
                        lags.stream().mapToLong(Lag::seconds).max().orElse(0))));
    }
}
