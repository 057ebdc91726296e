package io.millrace.broker.metadata;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Copies a record through its encoding, as another node would receive it. */
public final class Encoded {

    private Encoded() {}

    public static MetadataRecord copy(MetadataRecord record) {
        try {
            return RecordCodec.decode(new DataInputStream(new ByteArrayInputStream(RecordCodec.encode(record))));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
