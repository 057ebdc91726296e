package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.IdMatch;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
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

    static void addTo(RestApi.Rows<SchemaRoutes> routes) {
        routes.on("GET /schemas", SchemaRoutes::schemas)
                .on(
                        "GET /schemas/types",
                        (_, _) -> Json.array()
                                .addAll(Stream.of(SchemaType.values())
                                        .map(type -> TextNode.valueOf(type.name()))
                                        .toList()))
                .on(
                        "GET /schemas/ids/*",
                        (self, request) -> self.byId(
                                request, request.id(), (state, version) -> self.withMaxId(state, version, request)))
                .on(
                        "GET /schemas/ids/*/schema",
                        (self, request) -> self.byId(
                                request, request.id(), (state, version) -> self.views.bare(state, version, request)))
                .on(
                        "GET /schemas/ids/*/subjects",
                        (self, request) -> request.page(self.usages(request)
                                .map(SubjectVersion::subject)
                                .distinct()
                                .map(TextNode::valueOf)))
                .on(
                        "GET /schemas/ids/*/versions",
                        (self, request) -> request.page(self.usages(request)
                                .map(version -> Json.object()
                                        .put("subject", version.subject())
                                        .put("version", version.version()))))
                .on(
                        "GET /schemas/guids/*",
                        (self, request) -> self.byId(
                                request,
                                request.guid(),
                                (state, version) -> self.views.withoutSubject(state, version, request)))
                .on("GET /schemas/guids/*/ids", SchemaRoutes::idsOfGuid)
                .on("GET /contexts", SchemaRoutes::contexts);
    }

    private JsonNode contexts(Request request) {
        String prefix = request.call().parameter("contextPrefix").orElse("");
        return store.read(state -> request.page(state.contexts()
                .filter(context -> context.isEmpty()
                        || state.subjects(context).findAny().isEmpty()
                        || state.subjects(context).anyMatch(request.permissions()::mayRead))
                .map(QualifiedSubject::contextName)
                .filter(name -> name.startsWith(prefix))
                .map(TextNode::valueOf)));
    }

    private JsonNode schemas(Request request) {
        String ruleType = request.call().parameter("ruleType").orElse("");
        return store.read(state -> {
            Map<String, List<String>> aliases = request.flag("aliases") ? state.aliases() : Map.of();
            return request.page(state.subjects(request.prefix())
                    .filter(request.permissions()::mayRead)
                    .flatMap(subject -> {
                        List<SubjectVersion> versions = state.versions(subject, request.flag("deleted"));
                        return request.flag("latestOnly")
                                ? versions.reversed().stream().limit(1)
                                : versions.stream();
                    })
                    .filter(version ->
                            ruleType.isEmpty() || version.source().contract().hasRuleOfType(ruleType))
                    .map(version -> {
                        ObjectNode json = views.version(state, version, request);
                        aliases.getOrDefault(version.subject(), List.of()).stream()
                                .filter(request.permissions()::mayRead)
                                .forEach(alias -> json.withArray("aliases").add(alias));
                        return json;
                    }));
        });
    }

    private <T> T byId(Request request, SchemaId id, BiFunction<RegistryState, SubjectVersion, T> view) {
        return new SchemaFinder(store, request.permissions())
                .forClient(id, subjectParameter(request), view)
                .orElseThrow(RegistryException::schemaNotFound);
    }

    private static String subjectParameter(Request request) {
        return request.call().parameter("subject").orElse("");
    }

    private JsonNode withMaxId(RegistryState state, SubjectVersion version, Request request) {
        ObjectNode json = views.withoutSubject(state, version, request);
        return request.flag("fetchMaxId") ? json.put("maxId", state.highestId(version.context())) : json;
    }

    private JsonNode idsOfGuid(Request request) {
        return request.page(store.read(state -> state.versionsWith(request.guid())).stream()
                .filter(version -> request.permissions().mayRead(version.subject()))
                .sorted(Comparator.comparing(SubjectVersion::context))
                .map(version -> Json.object()
                        .put("context", QualifiedSubject.contextName(version.context()))
                        .put("id", version.id()))
                .distinct());
    }

    private Stream<SubjectVersion> usages(Request request) {
        IdMatch match = store.read(state -> IdMatch.forClient(state, request.id(), subjectParameter(request)));
        if (match.versions().isEmpty()) {
            throw RegistryException.schemaNotFound();
        }
        match.requireUnambiguous(request.id(), subjectParameter(request));
        return match.versions().stream()
                .filter(version ->
                        version.context().equals(match.versions().getFirst().context()))
                .filter(version -> request.selects(version.deleted())
                        && request.permissions().mayRead(version.subject()))
                .sorted(Comparator.comparing(SubjectVersion::subject).thenComparing(SubjectVersion::version));
    }
}
