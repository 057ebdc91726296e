package io.millrace.schemas.rest;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.registry.Contract;
import io.millrace.schemas.registry.Decision;
import io.millrace.schemas.registry.Deletions;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.store.RegistryStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** {@code /subjects} and {@code /compatibility}. */
final class SubjectRoutes {

    private final RegistryStore store;
    private final Registrar registrar;
    private final SchemaViews views;

    SubjectRoutes(RegistryStore store, SchemaParser parser) {
        this.store = store;
        this.registrar = new Registrar(parser);
        this.views = new SchemaViews(parser);
    }

    static void addTo(RestApi.Rows<SubjectRoutes> routes) {
        routes.on("GET /subjects", SubjectRoutes::subjects)
                .on("POST /subjects/*", SubjectRoutes::lookUp)
                .on("DELETE /subjects/*", SubjectRoutes::deleteSubject)
                .on("GET /subjects/*/metadata", SubjectRoutes::latestWithMetadata)
                .on("GET /subjects/*/versions", SubjectRoutes::versions)
                .on("POST /subjects/*/versions", SubjectRoutes::register)
                .on(
                        "GET /subjects/*/versions/*",
                        (self, request) -> self.withVersion(
                                request, (state, version) -> self.views.version(state, version, request)))
                .on("DELETE /subjects/*/versions/*", SubjectRoutes::deleteVersion)
                .on(
                        "GET /subjects/*/versions/*/schema",
                        (self, request) ->
                                self.withVersion(request, (state, version) -> self.views.bare(state, version, request)))
                .on("GET /subjects/*/versions/*/referencedby", SubjectRoutes::referrers)
                .on("POST /compatibility/subjects/*/versions", SubjectRoutes::checkSubject)
                .on("POST /compatibility/subjects/*/versions/*", SubjectRoutes::checkVersion);
    }

    private JsonNode subjects(Request request) {
        List<String> subjects = store.read(state -> state.subjects(request.prefix())
                .filter(subject ->
                        request.selects(state.versions(subject, false).isEmpty()))
                .toList());
        return request.page(
                subjects.stream().filter(request.permissions()::mayRead).map(TextNode::valueOf));
    }

    private JsonNode versions(Request request) {
        Function<RegistryState, String> subject = request.resolver(Operation.DESCRIBE);
        List<SubjectVersion> versions =
                store.read(state -> state.requireVersions(subject.apply(state), request.selects(true)));
        return request.page(versions.stream()
                .filter(version -> request.selects(version.deleted()))
                .map(version -> IntNode.valueOf(version.version())));
    }

    private JsonNode withVersion(Request request, BiFunction<RegistryState, SubjectVersion, JsonNode> view) {
        Function<RegistryState, String> subject = request.resolver(Operation.DESCRIBE);
        int number = request.version();
        return store.read(state ->
                view.apply(state, state.requireVersion(subject.apply(state), number, request.flag("deleted"))));
    }

    private JsonNode latestWithMetadata(Request request) {
        Function<RegistryState, String> subject = request.resolver(Operation.DESCRIBE);
        List<String> keys = request.call().query().getOrDefault("key", List.of());
        List<String> values = request.call().query().getOrDefault("value", List.of());
        if (keys.size() != values.size()) {
            throw new RegistryException(ErrorCode.INVALID_REQUEST, "each parameter key needs a parameter value");
        }
        Predicate<Contract> hasAll = contract -> contract.metadata() != null
                && IntStream.range(0, keys.size())
                        .allMatch(i -> contract.property(keys.get(i)).equals(Optional.of(values.get(i))));
        return store.read(
                state -> state.requireVersions(subject.apply(state), request.flag("deleted")).reversed().stream()
                        .filter(version -> hasAll.test(version.source().contract()))
                        .findFirst()
                        .map(version -> views.version(state, version, request))
                        .orElseThrow(RegistryException::schemaNotFound));
    }

    private static Registration resolved(
            RegistryState state, Registration registration, Request request, Operation operation) {
        return registration
                .withSubject(request.resolver(operation).apply(state))
                .pinned(state);
    }

    private static Registration located(RegistryState state, Registration registration, Request request) {
        String subject = state.locateForWriter(request.subject(Operation.WRITE));
        request.permissions().require(Operation.WRITE, subject);
        return registration.withSubject(subject).pinned(state);
    }

    /** A check predicts a registration, so it does not look into other contexts. */
    private static Registration asWritten(RegistryState state, Registration candidate, Request request) {
        String subject = state.target(candidate.subject());
        request.permissions().require(Operation.DESCRIBE, subject);
        return candidate.withSubject(subject).pinned(state);
    }

    private JsonNode referrers(Request request) {
        return withVersion(
                request,
                (state, version) -> request.page(state.referrers(version.subject(), Set.of(version.version())).stream()
                        .filter(referrer ->
                                !referrer.deleted() && request.permissions().mayRead(referrer.subject()))
                        .map(SubjectVersion::id)
                        .distinct()
                        .sorted()
                        .map(IntNode::valueOf)));
    }

    private JsonNode lookUp(Request request) {
        Registration registration = request.registration(Operation.DESCRIBE);
        return store.read(state -> views.version(
                state,
                registrar.lookUp(
                        state, resolved(state, registration, request, Operation.DESCRIBE), request.flag("deleted")),
                request));
    }

    private JsonNode register(Request request) {
        Registration registration = request.registration(Operation.WRITE);
        SubjectVersion registered = store.write(state -> {
            Registration resolved = request.flag("anyContext")
                    ? located(state, registration, request)
                    : resolved(state, registration, request, Operation.WRITE);
            request.permissions().requireContext(state, resolved.subject());
            Decision<SubjectVersion> decision = registrar.register(state, resolved);
            if (registration.id() > 0 && !decision.changes().isEmpty()) {
                request.permissions().requireAdministration();
            }
            return decision;
        });
        ObjectNode response = Json.object()
                .put("id", registered.id())
                .put("version", registered.version())
                .put("guid", registered.guid().toString());
        // A serializer must learn of the rules and tags that its schema has inherited.
        boolean mayDiffer =
                registration.propagatesTags() || !registered.source().contract().equals(Contract.NONE);
        return mayDiffer ? response.setAll(registered.source().toJson()) : response;
    }

    private JsonNode deleteSubject(Request request) {
        Function<RegistryState, String> subject = request.resolver(Operation.DELETE);
        List<Integer> deleted =
                store.write(state -> Deletions.deleteSubject(state, subject.apply(state), request.flag("permanent")));
        return Json.array().addAll(deleted.stream().map(IntNode::valueOf).toList());
    }

    private JsonNode deleteVersion(Request request) {
        Function<RegistryState, String> subject = request.resolver(Operation.DELETE);
        int number = request.version();
        return IntNode.valueOf(store.write(
                state -> Deletions.deleteVersion(state, subject.apply(state), number, request.flag("permanent"))));
    }

    private JsonNode checkSubject(Request request) {
        Registration candidate = request.registration(Operation.DESCRIBE);
        return verdict(request, store.read(state -> registrar.problems(state, asWritten(state, candidate, request))));
    }

    private JsonNode checkVersion(Request request) {
        Registration candidate = request.registration(Operation.DESCRIBE);
        int number = request.version();
        return verdict(request, store.read(state -> {
            Registration written = asWritten(state, candidate, request);
            List<SubjectVersion> versions = state.versions(written.subject(), false).reversed().stream()
                    .filter(version -> number == RegistryState.LATEST || version.version() == number)
                    .limit(1)
                    .toList();
            // Build tools check against the latest version even before the first one is registered.
            if (versions.isEmpty() && number != RegistryState.LATEST) {
                throw RegistryException.versionNotFound(number);
            }
            return registrar.problems(state, written, versions);
        }));
    }

    private static JsonNode verdict(Request request, List<String> problems) {
        ObjectNode verdict = Json.object().put("is_compatible", problems.isEmpty());
        if (request.flag("verbose")) {
            problems.forEach(verdict.putArray("messages")::add);
        }
        return verdict;
    }
}
