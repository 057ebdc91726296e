package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What the store holds of one partition. Immutable. Stored as one object that is replaced by compare-and-set, and
 * immutable pages that hold the older entries, so that the cost of a change does not grow with the history.
 *
 * @param sequence rises with each write, so that no content recurs
 * @param leaderEpoch of the leader that wrote it; a leader of an earlier epoch must not write
 * @param generation how often tiered storage had been switched off or on again for the topic
 * @param startOffset the log start offset over both tiers; may be inside the first segment, or beyond the last
 * @param segments all that end after the start offset, including those in pages; in order and without overlap
 * @param epochs the leader epochs up to the last segment, in order
 * @param pages hold the first segments, in order; may be empty, however many segments there are
 */
public record Manifest(
        long sequence,
        int leaderEpoch,
        int generation,
        long startOffset,
        List<RemoteSegment> segments,
        List<EpochStart> epochs,
        List<Page> pages) {

    /** Holds the segments that follow the previous page, up to the end offset. */
    public record Page(String name, long endOffset) {}

    /** @param version for {@link ObjectStore#compareAndSet} */
    public record Stored(Manifest manifest, String version) {}

    public Manifest {
        segments = List.copyOf(segments);
        epochs = List.copyOf(epochs);
        pages = List.copyOf(pages);
        long end = 0;
        for (RemoteSegment segment : segments) {
            if (segment.baseOffset() < end || segment.endOffset() <= startOffset) {
                throw new IllegalArgumentException("segment " + segment.name() + " is out of order");
            }
            end = segment.endOffset();
        }
    }

    public static Manifest empty(long startOffset) {
        return new Manifest(0, -1, 0, startOffset, List.of(), List.of(), List.of());
    }

    /** Returns the tiered end: the offset after the last segment, or the start offset if there is none. */
    public long endOffset() {
        return segments.isEmpty() ? startOffset : segments.getLast().endOffset();
    }

    public long bytes() {
        return segments.stream().mapToLong(RemoteSegment::bytes).sum();
    }

    /** Returns the segments that end after the offset. */
    public List<RemoteSegment> from(long offset) {
        return segments.subList(countEndingBy(offset), segments.size());
    }

    private int countEndingBy(long offset) {
        int low = 0;
        for (int high = segments.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            if (segments.get(middle).endOffset() <= offset) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Returns the segment whose range has the offset. Empty between start and end only if records are lost. */
    public Optional<RemoteSegment> segmentAt(long offset) {
        return from(offset).stream().findFirst().filter(segment -> segment.baseOffset() <= offset);
    }

    /** Returns the first segment that ends after the offset and has a record at or after the time. */
    public Optional<RemoteSegment> segmentAtTime(long timestamp, long offset) {
        return from(offset).stream()
                .filter(segment -> segment.maxTimestamp() >= timestamp)
                .findFirst();
    }

    /** Returns the leader epoch of an offset before the tiered end, or -1. */
    public int epochAt(long offset) {
        return epochs.reversed().stream()
                .filter(epoch -> epoch.startOffset() <= offset)
                .mapToInt(EpochStart::epoch)
                .findFirst()
                .orElse(-1);
    }

    /** Returns the successor that this leader writes. */
    Manifest next(long nextSequence, int byLeaderEpoch, int inGeneration) {
        return new Manifest(nextSequence, byLeaderEpoch, inGeneration, startOffset, segments, epochs, pages);
    }

    /** Returns whether the segment continues the manifest, or the gap between it and the local log. */
    boolean accepts(RemoteSegment segment, long localStart) {
        return segment.endOffset() > startOffset
                && segment.baseOffset() <= Math.max(endOffset(), localStart)
                && (segments.isEmpty() || segment.baseOffset() >= endOffset());
    }

    /** @param history the leader epochs up to the segment's end */
    Manifest append(RemoteSegment segment, List<EpochStart> history) {
        List<RemoteSegment> more =
                Stream.concat(segments.stream(), Stream.of(segment)).toList();
        return new Manifest(sequence, leaderEpoch, generation, startOffset, more, history, pages);
    }

    Manifest startAt(long offset) {
        return new Manifest(
                sequence,
                leaderEpoch,
                generation,
                offset,
                from(offset),
                epochs,
                pages.stream().filter(page -> page.endOffset > offset).toList());
    }

    /** Drops the segments that end after the offset. */
    public Manifest truncateTo(long offset) {
        List<RemoteSegment> kept = segments.subList(0, countEndingBy(offset));
        long end = kept.isEmpty() ? -1 : kept.getLast().endOffset();
        return new Manifest(
                sequence,
                leaderEpoch,
                generation,
                Math.min(startOffset, offset),
                kept,
                epochs.stream().filter(epoch -> epoch.startOffset() < end).toList(),
                pages.stream().filter(page -> page.endOffset <= end).toList());
    }

    /** Returns the segments that are in no page. */
    List<RemoteSegment> unpaged() {
        return pages.isEmpty() ? segments : from(pages.getLast().endOffset);
    }

    Manifest withPage(Page page) {
        List<Page> more = Stream.concat(pages.stream(), Stream.of(page)).toList();
        return new Manifest(sequence, leaderEpoch, generation, startOffset, segments, epochs, more);
    }

    static byte[] encodePage(List<RemoteSegment> segments) {
        Document.Writer out = new Document.Writer("page");
        segments.forEach(segment -> segment.write(out));
        return out.toBytes();
    }

    public byte[] encode() {
        Document.Writer out = new Document.Writer("manifest")
                .line("partition")
                .field("sequence", sequence)
                .field("leaderEpoch", leaderEpoch)
                .field("generation", generation)
                .field("start", startOffset);
        epochs.forEach(epoch -> epoch.write(out));
        pages.forEach(page -> out.line("page").field("name", page.name).field("end", page.endOffset));
        unpaged().forEach(segment -> segment.write(out));
        return out.toBytes();
    }

    /** Decodes a manifest without the segments of its pages. @param key names the object in errors */
    public static Manifest decode(String key, byte[] bytes) throws IOException {
        return Document.parse(key, "manifest", bytes, document -> {
            FieldLine head = document.only("partition");
            return new Manifest(
                    head.getLong("sequence"),
                    head.getInt("leaderEpoch"),
                    head.getInt("generation"),
                    head.getLong("start"),
                    document.all("segment", RemoteSegment::read),
                    document.all("epoch", EpochStart::read),
                    document.all("page", line -> new Page(line.text("name"), line.getLong("end"))));
        });
    }

    /** Reads the manifest and its pages. Blocks. Empty if the store has no manifest of the partition. */
    public static Optional<Stored> load(ObjectStore store, PartitionKeys keys) throws IOException {
        Optional<ObjectStore.Versioned> object = store.get(keys.manifest());
        if (object.isEmpty()) {
            return Optional.empty();
        }
        Manifest root = decode(keys.manifest(), object.get().bytes());
        List<RemoteSegment> all = new ArrayList<>();
        for (Page page : root.pages) {
            String key = keys.page(page);
            byte[] bytes = store.get(key)
                    .orElseThrow(() -> new Document.DamagedException(keys.manifest(), key + " is missing"))
                    .bytes();
            all.addAll(Document.parse(key, "page", bytes, document -> document.all("segment", RemoteSegment::read)));
        }
        all.removeIf(segment -> segment.endOffset() <= root.startOffset);
        all.addAll(root.segments);
        try {
            Manifest whole = new Manifest(
                    root.sequence, root.leaderEpoch, root.generation, root.startOffset, all, root.epochs, root.pages);
            return Optional.of(new Stored(whole, object.get().version()));
        } catch (IllegalArgumentException e) {
            throw new Document.DamagedException(keys.manifest(), e.getMessage());
        }
    }
}
