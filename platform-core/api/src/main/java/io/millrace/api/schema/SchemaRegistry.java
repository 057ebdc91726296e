package io.millrace.api.schema;

import io.millrace.api.broker.Identity;
import java.util.Optional;

/**
 * The built-in schema registry, for other bundles. An OSGi service that loads its state on first use. Calls may block
 * for seconds, and throw an {@link io.millrace.api.http.HttpError} if the registry rejects them or is unavailable.
 * Thread-safe.
 */
public interface SchemaRegistry {

    /** The version number that selects the latest version of a subject. */
    int LATEST = -1;

    /**
     * Returns the default context's schema with this id, even if it is soft-deleted.
     *
     * @param caller needs the Describe permission on the topic of one of the schema's subjects
     */
    Optional<RegisteredSchema> byId(Identity caller, int id);

    /**
     * Like {@link #byId(Identity, int)}, for a record whose producer may have used any context. Throws if the id means
     * different schemas in contexts that fit equally well.
     *
     * @param subject that of the record's topic, which selects the context
     */
    default Optional<RegisteredSchema> byId(Identity caller, SchemaId id, String subject) {
        return id.isGuid() ? Optional.empty() : byId(caller, id.number());
    }

    /** @param caller needs the Describe permission on the subject's topic */
    RegisteredSchema version(Identity caller, String subject, int version);

    /**
     * Registers a schema without references, unless the subject already has it.
     *
     * @param caller needs the Write permission on the subject's topic
     * @param type {@code AVRO}, {@code PROTOBUF} or {@code JSON}
     */
    RegisteredSchema register(Identity caller, String subject, String type, String schema);

    /**
     * Creates an unconfigured Kafka Connect converter for Avro. It applies no ACLs. Does not block.
     *
     * @param converterInterface Kafka's {@code Converter}, on which this API does not depend
     */
    <C> C newAvroConverter(Class<C> converterInterface);

    /** Like {@link #newAvroConverter}, for Protobuf. */
    <C> C newProtobufConverter(Class<C> converterInterface);

    /** Like {@link #newAvroConverter}, for JSON Schema. */
    <C> C newJsonSchemaConverter(Class<C> converterInterface);
}
