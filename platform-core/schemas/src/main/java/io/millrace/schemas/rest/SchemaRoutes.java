package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** {@code /schemas} and {@code /contexts}. */
final class SchemaRoutes {

    private final RegistryStore store;
    private final SchemaViews views;

    SchemaRoutes(RegistryStore store, SchemaParser parser) {
        this.store = store;
        this.views = new SchemaViews(parser);
    }

    void addTo(Routes routes) {
        routes.on("GET", "/schemas", this::schemas)
                .on(
                        "GET",
                        "/schemas/types",
                        _ -> Json.array()
                                .addAll(Stream.of(SchemaType.values())
                                        .map(type -> TextNode.valueOf(type.name()))
                                        .toList()))
                .on(
                        "GET",
                        "/schemas/ids/*",
                        request -> byId(request, (state, version) -> withoutSubject(state, version, request)))
                .on(
                        "GET",
                        "/schemas/ids/*/schema",
                        request -> byId(request, (state, version) -> views.bare(state, version, request)))
                .on(
                        "GET",
                        "/schemas/ids/*/subjects",
                        request -> request.page(usages(request)
                                .map(SubjectVersion::subject)
                                .distinct()
                                .map(TextNode::valueOf)))
                .on(
                        "GET",
                        "/schemas/ids/*/versions",
                        request -> request.page(usages(request)
                                .map(version -> Json.object()
                                        .put("subject", version.subject())
                                        .put("version", version.version()))))
                .on("GET", "/contexts", _ -> Json.array().add("."));
    }

    private JsonNode schemas(Request request) {
        return store.read(state -> request.page(state.subjects(request.prefix())
                .filter(request.permissions()::mayRead)
                .flatMap(subject -> {
                    List<SubjectVersion> versions = state.versions(subject, request.flag("deleted"));
                    return request.flag("latestOnly")
                            ? versions.reversed().stream().limit(1)
                            : versions.stream();
                })
                .map(version -> views.version(state, version, request))));
    }

    private JsonNode byId(Request request, BiFunction<RegistryState, SubjectVersion, JsonNode> view) {
        return new SchemaFinder(store, request.permissions())
                .byId(request.id(), view)
                .orElseThrow(RegistryException::schemaNotFound);
    }

    private JsonNode withoutSubject(RegistryState state, SubjectVersion version, Request request) {
        ObjectNode json = views.version(state, version, request).remove(List.of("subject", "version", "id", "deleted"));
        return request.flag("fetchMaxId") ? json.put("maxId", state.highestId()) : json;
    }

    private Stream<SubjectVersion> usages(Request request) {
        List<SubjectVersion> versions = store.read(state -> state.versionsWithId(request.id()));
        if (versions.isEmpty()) {
            throw RegistryException.schemaNotFound();
        }
        return versions.stream()
                .filter(version -> request.selects(version.deleted())
                        && request.permissions().mayRead(version.subject()))
                .sorted(Comparator.comparing(SubjectVersion::subject).thenComparing(SubjectVersion::version));
    }
}
