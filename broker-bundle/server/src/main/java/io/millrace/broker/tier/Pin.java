package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import io.millrace.api.text.FieldLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;

/**
 * Keeps remote segments from being deleted, for a backup that refers to them. A backup writes its pin and then confirms
 * that the manifest still has the segments; a deleter drops them from the manifest and then reads the pins. So one of
 * the two always sees the other.
 *
 * @param location of the backup, for people
 * @param sequence of the backup's catalog, which orders the pin's writers
 */
public record Pin(String location, long sequence, List<Range> ranges) {

    public Pin(List<Range> ranges) {
        this("", -1, ranges);
    }

    private static final Pattern SEGMENT_KEY =
            Pattern.compile("[^/]+/([^/]+)/(\\d+)/segments/" + RemoteSegment.NAME + "\\.\\w+");

    /** Holds every segment of the partition that overlaps the offsets; the end is exclusive. */
    public record Range(Uuid topicId, int partition, long startOffset, long endOffset) {}

    public static String key(String clusterId, String repositoryId) {
        return clusterId + "/pins/" + repositoryId;
    }

    /** Returns the union of the cluster's pins. Blocks. Fails if one of them cannot be read. */
    public static Pin loadAll(ObjectStore store, String clusterId) throws IOException {
        List<Range> ranges = new ArrayList<>();
        for (ObjectStore.Entry entry : store.list(key(clusterId, ""))) {
            Optional<ObjectStore.Versioned> pin = store.get(entry.key());
            if (pin.isPresent()) {
                ranges.addAll(decode(entry.key(), pin.get().bytes()).ranges);
            }
        }
        return new Pin(ranges);
    }

    public boolean holds(Uuid topicId, int partition, long baseOffset, long endOffset) {
        return ranges.stream()
                .anyMatch(range -> range.topicId.equals(topicId)
                        && range.partition == partition
                        && range.startOffset < endOffset
                        && baseOffset < range.endOffset);
    }

    /** Returns whether the key is that of a segment's log or index that is held. */
    boolean holds(String key) {
        Matcher segment = SEGMENT_KEY.matcher(key);
        return segment.matches()
                && holds(
                        Uuid.fromString(segment.group(1)),
                        Integer.parseInt(segment.group(2)),
                        Long.parseLong(segment.group(3)),
                        Long.parseLong(segment.group(4)));
    }

    public byte[] encode() {
        Document.Writer out = new Document.Writer("pin")
                .line("backup")
                .field("location", location)
                .field("sequence", sequence);
        for (Range range : ranges) {
            out.line("range")
                    .field("topic", range.topicId)
                    .field("partition", range.partition)
                    .field("start", range.startOffset)
                    .field("end", range.endOffset);
        }
        return out.toBytes();
    }

    /** @param key names the object in errors */
    public static Pin decode(String key, byte[] bytes) throws IOException {
        return Document.parse(
                key,
                "pin",
                bytes,
                document -> new Pin(
                        document.only("backup").text("location"),
                        document.only("backup").getLong("sequence"),
                        document.all("range", Pin::range)));
    }

    private static Range range(FieldLine line) {
        return new Range(
                Uuid.fromString(line.text("topic")),
                line.getInt("partition"),
                line.getLong("start"),
                line.getLong("end"));
    }
}
