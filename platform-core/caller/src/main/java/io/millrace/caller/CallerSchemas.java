package io.millrace.caller;

import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.api.schema.WireFormat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** One caller's access to the schema registry during one request. Each schema is fetched once. Not thread-safe. */
public final class CallerSchemas {

    /** Each unknown id makes the registry read its log, and binary data can look like any number of ids. */
    private static final int MAX_UNKNOWN_IDS = 16;

    private record Version(String subject, int number) {}

    private record Source(String subject, String type, String text) {}

    private final Supplier<SchemaRegistry> registry;
    private final Identity caller;
    private final Map<Object, RegisteredSchema> known = new HashMap<>();
    private final Set<Integer> unknownIds = new HashSet<>();

    public CallerSchemas(Supplier<SchemaRegistry> registry, Identity caller) {
        this.registry = registry;
        this.caller = caller;
    }

    /** Returns a factory of instances for the principal of the clients. */
    public static Supplier<CallerSchemas> factory(BundleContext context, KafkaClients clients) {
        Identity caller = Identity.parse(clients.principal());
        return () -> new CallerSchemas(() -> service(context), caller);
    }

    private static SchemaRegistry service(BundleContext context) {
        ServiceReference<SchemaRegistry> reference = context.getServiceReference(SchemaRegistry.class);
        SchemaRegistry service = reference == null ? null : context.getService(reference);
        if (service == null) {
            throw new HttpError(503, "the schema registry is starting or stopping; try again in a moment");
        }
        return service;
    }

    /** Returns the schema whose id a key or value begins with; empty if it has no id, or an unknown one. */
    public Optional<RegisteredSchema> of(byte[] serialized) {
        int id = serialized == null ? 0 : WireFormat.schemaId(serialized).orElse(0);
        return known.containsKey(id) || id > 0 && unknownIds.size() < MAX_UNKNOWN_IDS ? find(id) : Optional.empty();
    }

    /** @throws HttpError if the id is unknown */
    public RegisteredSchema byId(int id) {
        return find(id).orElseThrow(() -> new HttpError(404, "schema " + id + " does not exist"));
    }

    private Optional<RegisteredSchema> find(int id) {
        RegisteredSchema schema = unknownIds.contains(id)
                ? null
                : known.computeIfAbsent(id, _ -> registry.get().byId(caller, id).orElse(null));
        if (schema == null) {
            unknownIds.add(id);
        }
        return Optional.ofNullable(schema);
    }

    /** @see SchemaRegistry#version */
    public RegisteredSchema version(String subject, int number) {
        return known.computeIfAbsent(
                new Version(subject, number), _ -> registry.get().version(caller, subject, number));
    }

    /** @see SchemaRegistry#register */
    public RegisteredSchema register(String subject, String type, String text) {
        return known.computeIfAbsent(
                new Source(subject, type, text), _ -> registry.get().register(caller, subject, type, text));
    }
}
