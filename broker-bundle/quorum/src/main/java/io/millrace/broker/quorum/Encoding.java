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

    private static final int LONGEST_ADDRESS = 1_000;

    /** Writes to memory, so it cannot fail. */
    @FunctionalInterface
    interface Content {
        void write(DataOutputStream to) throws IOException;
    }

    private Encoding() {
    }

    static byte[] bytes(Content content) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            content.write(new DataOutputStream(bytes));
        } catch (IOException impossible) {
            throw new UncheckedIOException("cannot write to an in-memory buffer", impossible);
        }
        return bytes.toByteArray();
    }

    static void write(DataOutputStream to, byte[] bytes) throws IOException {
        to.writeInt(bytes.length);
        to.write(bytes);
    }

    static byte[] bytes(ByteBuffer from) {
        int length = from.getInt();
        if (length < 0 || length > from.remaining()) {
            throw new IllegalArgumentException("invalid length " + length + ", with " + from.remaining() + " bytes remaining");
        }
        byte[] bytes = new byte[length];
        from.get(bytes);
        return bytes;
    }

    static void write(DataOutputStream to, Uuid id) throws IOException {
        to.writeLong(id.getMostSignificantBits());
        to.writeLong(id.getLeastSignificantBits());
    }

    static Uuid id(ByteBuffer from) {
        return new Uuid(from.getLong(), from.getLong());
    }

    static void write(DataOutputStream to, Member member) throws IOException {
        to.writeInt(member.node());
        write(to, member.id());
        write(to, member.address().getBytes(StandardCharsets.UTF_8));
        to.writeBoolean(member.votes());
    }

    static Member member(ByteBuffer from) {
        int node = from.getInt();
        Uuid id = id(from);
        byte[] address = bytes(from);
        if (address.length > LONGEST_ADDRESS) {
            throw new IllegalArgumentException("member address is too long: " + address.length + " bytes");
        }
        return new Member(node, id, new String(address, StandardCharsets.UTF_8), from.get() != 0);
    }

    static void write(DataOutputStream to, Stretch stretch) throws IOException {
        to.writeLong(stretch.previous());
        to.writeLong(stretch.previousTerm());
        to.writeInt(stretch.entries().size());
        for (Entry entry : stretch.entries()) {
            to.writeLong(entry.term());
            to.writeByte(entry.kind().ordinal());
            write(to, entry.bytes());
        }
    }

    static Stretch stretch(ByteBuffer from) {
        long previous = from.getLong();
        long previousTerm = from.getLong();
        int count = from.getInt();
        List<Entry> entries = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Entry entry = new Entry(from.getLong(), value(Entry.Kind.values(), from.get()), bytes(from));
            if (entry.kind() == Entry.Kind.MEMBERS) {
                Members.read(ByteBuffer.wrap(entry.bytes()));
            }
            entries.add(entry);
        }
        return new Stretch(previous, previousTerm, entries);
    }

    static void write(DataOutputStream to, Map<Uuid, Long> indexes) throws IOException {
        to.writeInt(indexes.size());
        for (Map.Entry<Uuid, Long> index : new TreeMap<>(indexes).entrySet()) {
            write(to, index.getKey());
            to.writeLong(index.getValue());
        }
    }

    static Map<Uuid, Long> indexes(ByteBuffer from) {
        Map<Uuid, Long> indexes = new HashMap<>();
        for (int left = from.getInt(); left > 0; left--) {
            indexes.put(id(from), from.getLong());
        }
        return indexes;
    }

    static <T> T value(T[] values, int number) {
        if (number < 0 || number >= values.length) {
            throw new IllegalArgumentException("unknown " + values.getClass().componentType().getSimpleName() + " " + number);
        }
        return values[number];
    }
}
