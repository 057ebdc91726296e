package io.millrace.caller;

import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpError;
import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.SchemaRegistry;
import io.millrace.api.schema.WireFormat;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/** One caller's access to the schema registry during one request. Each schema is fetched once. Not thread-safe. */
public final class CallerSchemas {

    /** Each unknown id makes the registry read its log, and binary data can look like any number of ids. */
    private static final int MAX_UNKNOWN_IDS = 16;

    /** A key or value with its schema. The bytes begin with the schema id, even if the record has that in a header. */
    public record Framed(RegisteredSchema schema, byte[] bytes) {

        /** @see RegisteredSchema#toJson */
        public byte[] toJson(JsonStyle style) {
            return schema.toJson(bytes, style);
        }
    }

    private record Id(SchemaId id, String subject) {}

    private record Version(String subject, int number) {}

    private record Source(String subject, String type, String text) {}

    private final Supplier<SchemaRegistry> registry;
    private final Identity caller;
    private final Map<Object, RegisteredSchema> known = new HashMap<>();
    private final Set<Id> unknownIds = new HashSet<>();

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

    /** Returns a record's key or value with its schema; empty if it has no id, or an unknown one. */
    public Optional<Framed> of(ConsumerRecord<byte[], byte[]> record, boolean isKey) {
        byte[] data = isKey ? record.key() : record.value();
        if (data == null) {
            return Optional.empty();
        }
        Header header = record.headers().lastHeader(WireFormat.header(isKey));
        byte[] idHeader = header == null ? null : header.value();
        return WireFormat.schemaId(idHeader, data)
                .filter(id -> id.isGuid() || id.number() > 0)
                .map(id -> new Id(id, WireFormat.subject(record.topic(), isKey)))
                .filter(id -> known.containsKey(id) || unknownIds.size() < MAX_UNKNOWN_IDS)
                .flatMap(this::find)
                .map(schema -> new Framed(schema, WireFormat.join(idHeader, data)));
    }

    /**
     * @param subject selects the context
     * @throws HttpError if the id is unknown
     */
    public RegisteredSchema byId(int id, String subject) {
        return find(new Id(SchemaId.of(id), subject))
                .orElseThrow(() -> new HttpError(404, "schema " + id + " does not exist"));
    }

    private Optional<RegisteredSchema> find(Id id) {
        RegisteredSchema schema = unknownIds.contains(id)
                ? null
                : known.computeIfAbsent(
                        id,
                        _ -> registry.get().byId(caller, id.id(), id.subject()).orElse(null));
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
