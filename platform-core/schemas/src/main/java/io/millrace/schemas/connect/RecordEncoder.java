package io.millrace.schemas.connect;

import java.util.Optional;
import org.apache.kafka.connect.errors.DataException;

/** Encodes the values of one Connect schema in one format. */
interface RecordEncoder {

    /** Returns the schema to register. */
    String schemaText();

    /** Returns the name from which the record name strategies derive a subject. */
    Optional<String> recordName();

    /**
     * Returns the bytes that follow the schema id.
     *
     * @throws DataException if the format cannot hold the value
     * @throws ClassCastException if the value does not match its schema
     */
    byte[] encode(Object value);
}
