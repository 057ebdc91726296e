package io.millrace.schemas;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Identity;
import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.schemas.access.Permissions;
import io.millrace.schemas.access.Permissions.Operation;
import io.millrace.schemas.access.SchemaFinder;
import io.millrace.schemas.connect.LocalSchemaClient;
import io.millrace.schemas.connect.SchemaClient;
import io.millrace.schemas.format.IdentifiedSchema;
import io.millrace.schemas.registry.Registrar;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.RegistryException;
import io.millrace.schemas.registry.RegistryState;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.registry.SubjectVersion;
import io.millrace.schemas.rest.RestApi;
import io.millrace.schemas.store.RegistryStore;
import io.millrace.schemas.store.SchemaTopic;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The registry of this node, as its REST API and other bundles use it. Thread-safe. */
final class LocalRegistry implements AutoCloseable {

    private static final String TOPIC_SETTING = "schemas.topic";

    private final RegistryStore store;
    private final Access access;
    private final SchemaParser parser = new SchemaParser();
    private final RestApi restApi;

    /** @param access null if the node has no ACLs */
    LocalRegistry(RegistryStore store, Access access) {
        this.store = store;
        this.access = access;
        this.restApi = new RestApi(store, parser, access);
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
        SchemaTopic log = new SchemaTopic(topic, broker.clientSettings("Platform:schemas"));
        return new LocalRegistry(
                new RegistryStore(log, RegistryStore.Backoff.RANDOM, takeOverAdvice),
                access != null && access.isClosed() ? access : null);
    }

    RestApi restApi() {
        return restApi;
    }

    Optional<RegisteredSchema> byId(Identity caller, int id) {
        Permissions permissions = new Permissions(access, caller, "read schema " + id);
        return translatingErrors(() -> new SchemaFinder(store, permissions).byId(id, this::parse));
    }

    RegisteredSchema version(Identity caller, String subject, int version) {
        return translatingErrors(() -> {
            new Permissions(access, caller, "read a schema").require(Operation.DESCRIBE, subject);
            return store.read(state -> parse(state, state.requireVersion(subject, version, false)));
        });
    }

    RegisteredSchema register(Identity caller, String subject, String type, String schema) {
        return translatingErrors(() -> {
            new Permissions(access, caller, "register a schema").require(Operation.WRITE, subject);
            Registration registration =
                    Registration.of(subject, new SchemaSource(SchemaSource.type(type), schema, List.of()));
            SubjectVersion registered = store.write(state -> new Registrar(parser).register(state, registration));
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
        return new IdentifiedSchema(version.id(), parser.parseStored(state, version.source()));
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
        store.close();
    }
}
