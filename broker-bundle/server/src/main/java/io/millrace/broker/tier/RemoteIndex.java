package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Base64;
import java.util.List;

/**
 * The index object of a remote segment. A reader needs no other segment's index.
 *
 * @param chunks cover the {@code .log} object, in order
 * @param aborted all aborted transactions that overlap the segment, by first offset
 * @param epochs the partition's leader epochs up to the segment's end, in order
 * @param producers the producer snapshot at the segment's end, in the format of a {@code .snapshot} file
 */
public record RemoteIndex(List<Chunk> chunks, List<Aborted> aborted, List<EpochStart> epochs, ByteBuffer producers) {

    /** The most that a chunk has, unless it is a single batch. */
    public static final int CHUNK_BYTES = 4 << 20;

    /**
     * Whole batches.
     *
     * @param baseOffset of its first batch
     * @param endOffset the offset after its last batch
     */
    public record Chunk(long position, int bytes, long baseOffset, long endOffset, long maxTimestamp, int crc32c) {}

    /** @param lastOffset of the abort marker */
    public record Aborted(long producerId, long firstOffset, long lastOffset) {}

    /** Returns a copy. */
    @Override
    public ByteBuffer producers() {
        return ByteBuffer.allocate(producers.remaining())
                .put(producers.duplicate())
                .flip();
    }

    /** Blocks for one request. @throws NoSuchFileException if the store lacks the object */
    public static RemoteIndex load(ObjectStore store, PartitionKeys keys, RemoteSegment segment) throws IOException {
        String key = keys.index(segment);
        return decode(
                key,
                store.get(key).orElseThrow(() -> new NoSuchFileException(key)).bytes());
    }

    /** @param key names the object in errors */
    public static RemoteIndex decode(String key, byte[] bytes) throws IOException {
        return Document.parse(
                key,
                "index",
                bytes,
                document -> new RemoteIndex(
                        document.all("chunk", RemoteIndex::chunk),
                        document.all("aborted", RemoteIndex::aborted),
                        document.all("epoch", EpochStart::read),
                        ByteBuffer.wrap(Base64.getDecoder()
                                .decode(document.only("producers").text("snapshot")))));
    }

    private static Chunk chunk(FieldLine line) {
        return new Chunk(
                line.getLong("position"),
                line.getInt("bytes"),
                line.getLong("base"),
                line.getLong("end"),
                line.getLong("maxTimestamp"),
                line.getInt("crc32c"));
    }

    private static Aborted aborted(FieldLine line) {
        return new Aborted(line.getLong("producer"), line.getLong("first"), line.getLong("last"));
    }

    public byte[] encode() {
        Document.Writer out = new Document.Writer("index");
        for (Chunk chunk : chunks) {
            out.line("chunk")
                    .field("position", chunk.position)
                    .field("bytes", chunk.bytes)
                    .field("base", chunk.baseOffset)
                    .field("end", chunk.endOffset)
                    .field("maxTimestamp", chunk.maxTimestamp)
                    .field("crc32c", chunk.crc32c);
        }
        for (Aborted transaction : aborted) {
            out.line("aborted")
                    .field("producer", transaction.producerId)
                    .field("first", transaction.firstOffset)
                    .field("last", transaction.lastOffset);
        }
        epochs.forEach(epoch -> epoch.write(out));
        out.line("producers")
                .field(
                        "snapshot",
                        Base64.getEncoder().encodeToString(producers().array()));
        return out.toBytes();
    }
}
