package io.millrace.broker.tier;

import io.millrace.api.text.FieldLine;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A range of whole batches in the store: a {@code .log} object in Kafka's format, and a {@link RemoteIndex}. It has at
 * least one batch. The first may begin before the base offset, if DeleteRecords has cut into it; and offsets may be
 * missing, if the topic was once compacted.
 *
 * @param name {@code BASE-END-LEADER_EPOCH-UNIQUE}; never used twice
 * @param endOffset exclusive
 * @param bytes the size of the {@code .log} object
 * @param maxTimestamp -1 if no record has a timestamp
 * @param retentionTime the time from which retention counts
 */
public record RemoteSegment(
        String name, long baseOffset, long endOffset, long bytes, long maxTimestamp, long retentionTime) {

    /** Also matches the names of pages. Its groups are the base offset and the end offset. */
    static final Pattern NAME = Pattern.compile("0(\\d{19})-0(\\d{19})-\\d+-[0-9a-f]+");

    public RemoteSegment {
        if (!NAME.matcher(name).matches() || baseOffset < 0 || endOffset <= baseOffset || bytes <= 0) {
            throw new IllegalArgumentException("segment " + name + " has an invalid name, range or size");
        }
    }

    public static String name(long baseOffset, long endOffset, int leaderEpoch, long unique) {
        return String.format(Locale.ROOT, "%020d-%020d-%d-%016x", baseOffset, endOffset, leaderEpoch, unique);
    }

    void write(Document.Writer out) {
        out.line("segment")
                .field("name", name)
                .field("base", baseOffset)
                .field("end", endOffset)
                .field("bytes", bytes)
                .field("maxTimestamp", maxTimestamp)
                .field("retentionTime", retentionTime);
    }

    static RemoteSegment read(FieldLine line) {
        return new RemoteSegment(
                line.text("name"),
                line.getLong("base"),
                line.getLong("end"),
                line.getLong("bytes"),
                line.getLong("maxTimestamp"),
                line.getLong("retentionTime"));
    }
}
