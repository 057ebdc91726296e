package io.millrace.broker.quorum;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;

/**
 * The binary encoding of values in files and messages. On malformed input the readers throw
 * {@link java.nio.BufferUnderflowException} or {@link IllegalArgumentException}. They never allocate more memory than
 * the size of the input.
 */
final class Encoding {

    private static final int MAX_ADDRESS_BYTES = 1_000;

    /** Writes to memory, so it cannot fail. */
    @FunctionalInterface
    interface Content {
        void write(DataOutputStream out) throws IOException;
    }

    private Encoding() {}

    static byte[] bytes(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            content.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write to an in-memory buffer", e);
        }
        return bytes.toByteArray();
    }

    static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static byte[] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0 || length > in.remaining()) {
            throw new IllegalArgumentException(
                    "invalid length " + length + ", with " + in.remaining() + " bytes remaining");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    static void write(DataOutputStream out, Uuid id) throws IOException {
        out.writeLong(id.getMostSignificantBits());
        out.writeLong(id.getLeastSignificantBits());
    }

    static Uuid readId(ByteBuffer in) {
        return new Uuid(in.getLong(), in.getLong());
    }

    static void write(DataOutputStream out, Member member) throws IOException {
        out.writeInt(member.node());
        write(out, member.id());
        write(out, member.address().getBytes(StandardCharsets.UTF_8));
        out.writeBoolean(member.isVoter());
    }

    static Member readMember(ByteBuffer in) {
        int node = in.getInt();
        Uuid id = readId(in);
        byte[] address = bytes(in);
        if (address.length > MAX_ADDRESS_BYTES) {
            throw new IllegalArgumentException("member address is too long: " + address.length + " bytes");
        }
        return new Member(node, id, new String(address, StandardCharsets.UTF_8), in.get() != 0);
    }

    static void write(DataOutputStream out, EntryBatch batch) throws IOException {
        out.writeLong(batch.prevLogIndex());
        out.writeLong(batch.prevLogTerm());
        out.writeInt(batch.entries().size());
        for (Entry entry : batch.entries()) {
            out.writeLong(entry.term());
            out.writeByte(entry.kind().ordinal());
            write(out, entry.bytes());
        }
    }

    static EntryBatch readBatch(ByteBuffer in) {
        long prevLogIndex = in.getLong();
        long prevLogTerm = in.getLong();
        int count = in.getInt();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Entry entry = new Entry(in.getLong(), byOrdinal(Entry.Kind.values(), in.get()), bytes(in));
            if (entry.kind() == Entry.Kind.MEMBERS) {
                Members.read(ByteBuffer.wrap(entry.bytes()));
            }
            entries.add(entry);
        }
        return new EntryBatch(prevLogIndex, prevLogTerm, entries);
    }

    static void write(DataOutputStream out, Map<Uuid, Long> indexes) throws IOException {
        out.writeInt(indexes.size());
        for (Map.Entry<Uuid, Long> index : new TreeMap<>(indexes).entrySet()) {
            write(out, index.getKey());
            out.writeLong(index.getValue());
        }
    }

    static Map<Uuid, Long> readIndexes(ByteBuffer in) {
        Map<Uuid, Long> indexes = new HashMap<>();
        for (int remaining = in.getInt(); remaining > 0; remaining--) {
            indexes.put(readId(in), in.getLong());
        }
        return indexes;
    }

    static <T> T byOrdinal(T[] values, int ordinal) {
        if (ordinal < 0 || ordinal >= values.length) {
            throw new IllegalArgumentException(
                    "unknown " + values.getClass().componentType().getSimpleName() + " " + ordinal);
        }
        return values[ordinal];
    }
}
