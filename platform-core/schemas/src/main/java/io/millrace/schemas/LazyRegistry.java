package io.millrace.schemas;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import io.millrace.api.broker.Identity;
import io.millrace.api.broker.SchemaIdValidator;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.HttpResource;
import io.millrace.api.http.RouteTable;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.schemas.connect.RegistryConverter;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.QualifiedSubject;
import io.millrace.schemas.rest.RestApi;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** Opens the registry on its first use, so that an unused one costs no startup time, threads or memory. Thread-safe. */
final class LazyRegistry implements HttpResource, SchemaRegistry, SchemaIdValidator, HealthCheck, AutoCloseable {

    /** Serializers ask for {@code associations} first, and carry on only after a 404. */
    private static final Set<String> PATHS = Set.of(
            "subjects",
            "schemas",
            "compatibility",
            "config",
            "mode",
            "contexts",
            "associations",
            "dek-registry",
            "v1/metadata");

    private final BundleContext context;
    /** Written under the monitor, which also guards {@code isClosed}. */
    private volatile LocalRegistry registry;

    private boolean isClosed;

    LazyRegistry(BundleContext context) {
        this.context = context;
    }

    @Override
    public Set<String> paths() {
        return PATHS;
    }

    @Override
    public RouteTable<?> routes() {
        return RestApi.ROUTES;
    }

    @Override
    public HttpAnswer handle(HttpCall call) throws Exception {
        return open().restApi().handle(call);
    }

    @Override
    public Optional<RegisteredSchema> byId(Identity caller, int id) {
        return byId(caller, SchemaId.of(id), QualifiedSubject.DEFAULT_PREFIX);
    }

    @Override
    public Optional<RegisteredSchema> byId(Identity caller, SchemaId id, String subject) {
        return open().byId(caller, id, subject);
    }

    @Override
    public RegisteredSchema version(Identity caller, String subject, int version) {
        return open().version(caller, subject, version);
    }

    @Override
    public RegisteredSchema register(Identity caller, String subject, String type, String schema) {
        return open().register(caller, subject, type, schema);
    }

    @Override
    public <C> C newAvroConverter(Class<C> converterInterface) {
        return newConverter(SchemaType.AVRO, converterInterface);
    }

    @Override
    public <C> C newProtobufConverter(Class<C> converterInterface) {
        return newConverter(SchemaType.PROTOBUF, converterInterface);
    }

    @Override
    public <C> C newJsonSchemaConverter(Class<C> converterInterface) {
        return newConverter(SchemaType.JSON, converterInterface);
    }

    private <C> C newConverter(SchemaType type, Class<C> converterInterface) {
        return converterInterface.cast(new RegistryConverter(type, () -> open().client()));
    }

    @Override
    public boolean isRegistered(int schemaId, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return open().validator().isRegistered(schemaId, topic, isKey, strategy);
    }

    @Override
    public boolean isGuidRegistered(UUID guid, String topic, boolean isKey, SubjectNameStrategy strategy) {
        return open().validator().isGuidRegistered(guid, topic, isKey, strategy);
    }

    @Override
    public List<Finding> findings() {
        LocalRegistry opened = registry;
        return opened == null ? List.of() : opened.findings();
    }

    private LocalRegistry open() {
        LocalRegistry opened = registry;
        return opened == null ? openOnce() : opened;
    }

    private synchronized LocalRegistry openOnce() {
        if (registry == null) {
            Broker broker = service(Broker.class);
            if (broker == null || isClosed) {
                throw new HttpError(503, "the broker is starting or stopping; try again in a moment");
            }
            registry = LocalRegistry.open(broker, service(Access.class), NodeConfig.of(context));
        }
        return registry;
    }

    private <S> S service(Class<S> type) {
        ServiceReference<S> reference = context.getServiceReference(type);
        return reference == null ? null : context.getService(reference);
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        if (registry != null) {
            registry.close();
        }
    }
}
