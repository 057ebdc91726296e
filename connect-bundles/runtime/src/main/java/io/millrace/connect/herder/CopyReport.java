package io.millrace.connect.herder;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.connect.catalog.Catalog;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Secrets;
import io.millrace.connect.config.Validation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Describes a copy from its connector's report and the plugin's {@code connectorProgress}, which quotes no rows. */
final class CopyReport {

    private static final String PROGRESS = "connectorProgress";

    private CopyReport() {}

    /** @param connector its inputs are the copy's source and target */
    static PipelineObject of(PipelineObject connector, String className, Node node) throws InterruptedException {
        String name = connector.ref().name();
        Map<?, ?> own = progress(name, className, node);
        List<Ref> parts = new ArrayList<>(List.of(connector.ref()));
        parts.addAll(connector.outputs());
        if (own.get("topic") instanceof String topic && !parts.contains(new Ref(Kind.TOPIC, topic))) {
            parts.add(new Ref(Kind.TOPIC, topic));
        }
        Optional<Problem> problem = connector
                .problem()
                .or(() -> Optional.ofNullable((String) own.get("problem"))
                        .map(text -> Problem.parse(
                                Boolean.TRUE.equals(own.get("stuck")),
                                Secrets.mask(text),
                                "see millrace copy status " + name)));
        return new PipelineObject(
                new Ref(Kind.COPY, name),
                "",
                connector.state().equals(RunState.RUNNING.name()) && own.get("state") instanceof String state
                        ? state.toUpperCase(Locale.ROOT)
                        : connector.state(),
                connector.inputs().stream().limit(1).toList(),
                connector.inputs().stream().skip(1).toList(),
                parts,
                new Progress(
                        own.get("rows") instanceof Long rows ? rows : -1,
                        -1,
                        Optional.ofNullable((Long) own.get("delay_ms")).map(Duration::ofMillis)),
                problem,
                connector.time());
    }

    /** Empty if the plugin is missing, is being replaced, or is of an earlier release. */
    private static Map<?, ?> progress(String name, String className, Node node) throws InterruptedException {
        try {
            Optional<Catalog.Entry> entry = node.catalog().find(Validation.CONNECTORS, className);
            return entry.isEmpty()
                    ? Map.of()
                    : (Map<?, ?>) ConnectorHooks.call(
                                    PROGRESS,
                                    entry.get().provided(),
                                    ConnectorEndpoints.HOOK_TIMEOUT,
                                    PROGRESS,
                                    Map.of(ConnectorConfig.NAME, name))
                            .orElse(Map.of());
        } catch (RuntimeException _) {
            return Map.of();
        }
    }
}
