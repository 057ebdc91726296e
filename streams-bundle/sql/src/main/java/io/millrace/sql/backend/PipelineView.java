package io.millrace.sql.backend;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Replacement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;

/** Describes an object of the catalog with its inputs, outputs and parts. */
record PipelineView(
        Catalog catalog, NavigableSet<String> topics, CatalogEntry entry, Optional<DatabaseWatch.Endpoint> database) {

    PipelineObject describe(String state, Progress progress, Optional<Problem> problem, Instant time) {
        return new PipelineObject(ref(entry), subtitle(), state, inputs(), outputs(), parts(), progress, problem, time);
    }

    private static Ref ref(CatalogEntry object) {
        Kind kind = switch (object.kind()) {
            case SOURCE -> Kind.SOURCE;
            case TABLE -> Kind.TABLE;
            case VIEW, MATERIALIZED_VIEW -> Kind.VIEW;
            case SINK -> Kind.SINK;
            case TOPIC -> Kind.TOPIC;
        };
        return new Ref(kind, object.name().toString());
    }

    private String subtitle() {
        return switch (entry.kind()) {
            case SOURCE, SINK ->
                entry.hasConnector()
                        ? database.map(DatabaseWatch.Endpoint::product).orElse("")
                        : "topic";
            case MATERIALIZED_VIEW -> "materialized view";
            case TABLE, VIEW, TOPIC -> "";
        };
    }

    private List<Ref> external() {
        return database.map(endpoint -> new Ref(Kind.EXTERNAL, endpoint.name())).stream()
                .toList();
    }

    private List<Ref> inputs() {
        if (entry.kind() == ObjectKind.SOURCE) {
            return entry.hasConnector()
                    ? external()
                    : List.of(new Ref(
                            Kind.TOPIC, Relations.resource(entry.members().getFirst())));
        }
        Set<CatalogEntry> named = new LinkedHashSet<>();
        addDependencies(entry, named);
        Set<Ref> inputs = new LinkedHashSet<>();
        for (String topic :
                entry.dataflow() == null ? Set.<String>of() : entry.dataflow().topics()) {
            List<Ref> providers = named.stream()
                    .filter(input -> input.members().stream()
                            .anyMatch(member -> member.format() != null
                                    && member.format().topic().equals(topic)))
                    .map(PipelineView::ref)
                    .toList();
            inputs.addAll(providers.isEmpty() ? List.of(new Ref(Kind.TOPIC, topic)) : providers);
        }
        return List.copyOf(inputs);
    }

    /** Looks through plain views, which move no records. */
    private void addDependencies(CatalogEntry reader, Set<CatalogEntry> found) {
        reader.dependencies()
                .forEach(name -> catalog.owner(name)
                        .filter(found::add)
                        .filter(input -> input.kind() == ObjectKind.VIEW)
                        .ifPresent(view -> addDependencies(view, found)));
    }

    private List<Ref> outputs() {
        if (entry.kind() != ObjectKind.SINK) {
            return List.of();
        }
        return entry.hasConnector()
                ? external()
                : List.of(new Ref(Kind.TOPIC, entry.dataflow().output().topic()));
    }

    private List<Ref> parts() {
        Set<Ref> parts = new LinkedHashSet<>();
        if (entry.dataflow() != null) {
            parts.addAll(job(entry.jobName()));
        }
        entry.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING, Replacement.Phase.ABANDONED)
                .ifPresent(replacement -> {
                    parts.addAll(job(replacement.version().jobName()));
                    parts.addAll(job(replacement.oldJob()));
                });
        if (entry.hasConnector()) {
            parts.add(new Ref(Kind.CONNECTOR, entry.workerName()));
            if (entry.kind() == ObjectKind.SINK) {
                parts.add(new Ref(Kind.GROUP, "connect-" + entry.workerName()));
            }
        }
        entry.topics().keySet().forEach(topic -> parts.add(new Ref(Kind.TOPIC, topic)));
        return List.copyOf(parts);
    }

    private List<Ref> job(String name) {
        List<Ref> parts = new ArrayList<>(List.of(new Ref(Kind.JOB, name), new Ref(Kind.GROUP, name)));
        // A dot is the character after the hyphen.
        topics.subSet(name + "-", name + ".").forEach(topic -> parts.add(new Ref(Kind.TOPIC, topic)));
        return parts;
    }
}
