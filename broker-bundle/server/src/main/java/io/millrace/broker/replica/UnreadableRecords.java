package io.millrace.broker.replica;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.Records;

/**
 * Finds records that the disk does not deliver. A zero-copy send notices that only in the middle of a request, and must
 * then close a connection that all partitions share.
 */
final class UnreadableRecords {

    private UnreadableRecords() {}

    /** @throws KafkaStorageException unless every byte can be read */
    static void check(Records records) {
        if (records instanceof FileRecords slice) {
            try {
                ByteBuffer bytes = ByteBuffer.allocate(slice.sizeInBytes());
                slice.readInto(bytes, 0);
                if (bytes.remaining() < slice.sizeInBytes()) {
                    throw new EOFException("the file has been truncated");
                }
            } catch (IOException e) {
                throw new KafkaStorageException(slice.file() + " cannot be read: " + e, e);
            }
        }
    }

    /** Returns whether the bytes are gone. After another I/O error they may still be intact. */
    static boolean isTruncation(Throwable failure) {
        return failure != null && (failure instanceof EOFException || isTruncation(failure.getCause()));
    }
}
