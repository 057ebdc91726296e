package io.millrace.schemas;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Identity;
import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaId;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.connect.LocalSchemaClient;
import io.millrace.schemas.connect.SchemaClient;
import io.millrace.schemas.format.IdentifiedSchema;
import io.millrace.schemas.registry.ErrorCode;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.rest.RestApi;
import io.millrace.schemas.store.KeyStore;
import io.millrace.schemas.store.RegistryStore;
import io.millrace.schemas.store.SchemaTopic;
import io.millrace.schemas.store.SizeLimit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The registry of this node, as its REST API and other bundles use it. Thread-safe. */
final class LocalRegistry implements AutoCloseable {

    private static final String TOPIC_SETTING = "schemas.topic";

    private final RegistryStore store;
    private final KeyStore keys;
    private final Access access;
    private final SchemaParser parser = new SchemaParser();
    private final RestApi restApi;

    /** @param access null if the node has no ACLs */
    LocalRegistry(RegistryStore store, KeyStore keys, Access access, Supplier<String> clusterId) {
        this.store = store;
        this.keys = keys;
        this.access = access;
        this.restApi = new RestApi(store, keys, parser, access, clusterId);
    }

    /** @param access null on an external Kafka cluster */
    static LocalRegistry open(Broker broker, Access access, NodeConfig config) {
        String topic = config.get(TOPIC_SETTING);
        String takeOverAdvice = config.givenKeys().contains(TOPIC_SETTING)
                ? null
                : "topic " + topic
                        + " was written by another schema registry, so this one only reads it; stop the other registry"
                        + " and set "
                        + TOPIC_SETTING + "=" + topic + " to take over, or set " + TOPIC_SETTING + " to another name";
        Map<String, String> connection = broker.clientSettings("Platform:schemas");
        RegistryStore store = new RegistryStore(
                new SchemaTopic(topic, connection, access == null ? Optional::empty : () -> broker.topicId(topic)),
                RegistryStore.Backoff.RANDOM,
                takeOverAdvice,
                new SizeLimit(config.getLong(SizeLimit.SETTING)));
        String keysTopic = config.get("schemas.keys.topic");
        KeyStore keys = new KeyStore(
                store, keysTopic.isEmpty() ? null : () -> new SchemaTopic(keysTopic, connection, Optional::empty));
        return new LocalRegistry(store, keys, access != null && access.isClosed() ? access : null, broker::clusterId);
    }

    List<HealthCheck.Finding> findings() {
        return store
                .sizeWarning()
                .map(warning -> new HealthCheck.Finding("schemas", "size", HealthCheck.State.DEGRADED, warning))
                .stream()
                .toList();
    }

    RestApi restApi() {
        return restApi;
    }

    Optional<RegisteredSchema> byId(Identity caller, SchemaId id, String subject) {
        Permissions permissions = new Permissions(access, caller, "read schema " + id);
        return translatingErrors(() -> new SchemaFinder(store, permissions).forRecord(id, subject, this::parse));
    }

    RegisteredSchema version(Identity caller, String subject, int version) {
        return translatingErrors(() -> {
            Permissions permissions = new Permissions(access, caller, "read a schema");
            permissions.require(Operation.DESCRIBE, subject);
            return store.read(state -> {
                permissions.require(Operation.DESCRIBE, state.locate(subject));
                return parse(state, state.requireVersion(state.locate(subject), version, false));
            });
        });
    }

    RegisteredSchema register(Identity caller, String subject, String type, String schema) {
        return translatingErrors(() -> {
            Permissions permissions = new Permissions(access, caller, "register a schema");
            permissions.require(Operation.WRITE, subject);
            if (schema.isEmpty()) {
                throw new RegistryException(ErrorCode.INVALID_SCHEMA, "the schema is empty");
            }
            SchemaSource source = new SchemaSource(SchemaSource.type(type), schema, List.of());
            SubjectVersion registered = store.write(state -> {
                String target = state.locateForWriter(subject);
                permissions.require(Operation.WRITE, target);
                permissions.requireContext(state, target);
                return new Registrar(parser).register(state, Registration.of(target, source));
            });
            return store.peek(state -> parse(state, registered));
        });
    }

    SchemaIdValidator validator() {
        return new SubjectValidator(store, parser);
    }

    SchemaClient client() {
        return new LocalSchemaClient(store, parser);
    }

    private RegisteredSchema parse(RegistryState state, SubjectVersion version) {
        return new RecordSchema(
                new IdentifiedSchema(version.id(), parser.parseStored(state, version.resolvedSource())),
                version.source().contract());
    }

    private static <T> T translatingErrors(Supplier<T> call) {
        try {
            return call.get();
        } catch (RegistryException e) {
            throw new HttpError(e.code().status(), e.getMessage());
        }
    }

    @Override
    public void close() {
        keys.close();
        store.close();
    }
}
