package io.millrace.schemas.format;

/** The schema languages, named as in the REST API. */
public enum SchemaType {
    AVRO,
    JSON,
    PROTOBUF
}
