package io.millrace.schemas.registry;

/**
 * A schema's dependency on a registered version.
 *
 * @param name how the schema refers to it: an Avro type name, a Protobuf import, or the URL of a {@code $ref}
 * @param subject in the context of the referring schema, unless it is qualified
 */
public record Reference(String name, String subject, int version) {}
