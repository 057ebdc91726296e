package io.millrace.schemas.format;

/** The values of the REST API's {@code format} parameter. */
public enum TextFormat {
    /** Avro with the referenced types inlined. */
    RESOLVED,
    /** Protobuf as a {@code FileDescriptorProto} in Base64. */
    SERIALIZED
}
