package io.millrace.api.schema;

/** How a record's data is written as JSON. */
public enum JsonStyle {
    /** For people: Avro unions are unwrapped, dates and decimals are readable, and fields keep their names. */
    READABLE,
    /** The JSON encoding that the Avro or Protobuf specification defines. */
    STANDARD
}
