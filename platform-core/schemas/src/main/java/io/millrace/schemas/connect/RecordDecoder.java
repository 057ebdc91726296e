package io.millrace.schemas.connect;

import io.millrace.schemas.format.InvalidDataException;
import java.nio.ByteBuffer;
import org.apache.kafka.connect.data.SchemaAndValue;

/** Decodes the data of one registered schema to Connect values. */
interface RecordDecoder {

    /** @throws InvalidDataException if the bytes after the schema id were not written with this schema */
    SchemaAndValue decode(ByteBuffer payload);
}
