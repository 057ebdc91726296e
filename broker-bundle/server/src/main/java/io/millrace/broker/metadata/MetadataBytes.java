package io.millrace.broker.metadata;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UTFDataFormatException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.errors.InvalidRequestException;

/** Metadata as nodes send it to each other and keep it together: changes, and whole images. */
public final class MetadataBytes {

    private MetadataBytes() {
    }

    /**
     * @param version of the image that the records are for or make
     * @throws InvalidRequestException for a name or value that is too long for a record: they come from clients
     */
    public static byte[] of(long version, List<MetadataRecord> records) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(64 + records.size() * 64);
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(version);
            out.writeInt(records.size());
            for (MetadataRecord record : records) {
                out.write(RecordCodec.encode(record));
            }
            return bytes.toByteArray();
        } catch (UTFDataFormatException tooLong) {
            throw new InvalidRequestException("a name or value is longer than " + RecordCodec.LONGEST_STRING + " bytes, which is more than metadata may have", tooLong);
        } catch (IOException impossible) {
            throw new UncheckedIOException("records cannot be written to memory", impossible);
        }
    }

    public static byte[] of(long version, ClusterImage image) {
        return of(version, image.toRecords());
    }

    public static long version(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** @throws IllegalStateException for records of a later release, or what is none */
    public static List<MetadataRecord> records(byte[] bytes) {
        try {
            DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, Long.BYTES, bytes.length - Long.BYTES));
            int count = in.readInt();
            List<MetadataRecord> records = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                records.add(RecordCodec.decode(in));
            }
            return records;
        } catch (IOException unreadable) {
            throw new IllegalStateException("the cluster's metadata cannot be read: " + unreadable.getMessage() + "; run the same release on all nodes", unreadable);
        }
    }
}
