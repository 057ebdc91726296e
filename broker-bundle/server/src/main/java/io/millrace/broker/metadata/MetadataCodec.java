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

/** Encodes metadata changes and whole images for the metadata log and for peer requests. */
public final class MetadataCodec {

    private MetadataCodec() {}

    /**
     * @param version the version of the image that the records apply to or produce
     * @throws InvalidRequestException if a name or value, which comes from a client, is too long for a record
     */
    public static byte[] encode(long version, List<MetadataRecord> records) {
        try {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream(64 + records.size() * 64);
            DataOutputStream out = new DataOutputStream(bytes);
            out.writeLong(version);
            out.writeInt(records.size());
            for (MetadataRecord record : records) {
                out.write(RecordCodec.encode(record));
            }
            return bytes.toByteArray();
        } catch (UTFDataFormatException e) {
            throw new InvalidRequestException(
                    "a name or value is longer than " + RecordCodec.LONGEST_STRING + " bytes, the limit for metadata",
                    e);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write records to an in-memory buffer", e);
        }
    }

    public static byte[] encode(long version, ClusterImage image) {
        return encode(version, image.toRecords());
    }

    public static long version(byte[] bytes) {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** @throws IllegalStateException if the bytes are malformed, or contain records of a later release */
    public static List<MetadataRecord> records(byte[] bytes) {
        try {
            DataInputStream in =
                    new DataInputStream(new ByteArrayInputStream(bytes, Long.BYTES, bytes.length - Long.BYTES));
            int count = in.readInt();
            List<MetadataRecord> records = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                records.add(RecordCodec.decode(in));
            }
            return records;
        } catch (IOException e) {
            throw new IllegalStateException(
                    "cannot read the cluster's metadata: " + e.getMessage() + "; run the same release on all nodes", e);
        }
    }
}
