package io.millrace.api.broker;

import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Keeps the remote segments that backups refer to from being deleted. An OSGi service of the built-in broker. Each
 * backup repository has one pin, which is stored with the segments. Thread-safe; every method blocks for the store.
 */
public interface BackupPins {

    /** The pattern of a repository's id, which becomes part of a key. */
    String ID = "[\\w-]{1,64}";

    /** @param endOffset exclusive */
    record Range(String topicId, int partition, long startOffset, long endOffset) {

        /** Returns one range for each partition, which covers all of the partition's ranges. */
        public static List<Range> merge(Stream<Range> ranges) {
            Map<String, Range> merged = new LinkedHashMap<>();
            ranges.forEach(range -> merged.merge(
                    range.topicId() + " " + range.partition(),
                    range,
                    (one, other) -> new Range(
                            one.topicId(),
                            one.partition(),
                            Math.min(one.startOffset(), other.startOffset()),
                            Math.max(one.endOffset(), other.endOffset()))));
            return List.copyOf(merged.values());
        }
    }

    /**
     * What the pin of a repository holds.
     *
     * @param repository its id
     * @param location where it is, for people
     * @param sequence of the repository's catalog that the caller has read last
     */
    record Holding(String repository, String location, long sequence, List<Range> ranges) {

        public Holding {
            ranges = List.copyOf(ranges);
            if (!repository.matches(ID)
                    || location == null
                    || !ranges.stream().allMatch(range -> range.topicId().matches("[\\w-]{22}"))) {
                throw new IllegalArgumentException("the pin of repository " + repository + " is invalid");
            }
        }
    }

    /** Adds ranges for a generation that is going to replace that catalog. {@link Snapshots#confirm} must follow. */
    void widen(Holding holding) throws IOException;

    /**
     * Keeps only the ranges that the catalog's generations need. Does nothing if a run that can still commit has
     * widened the pin.
     */
    void narrow(Holding holding) throws IOException;

    /** Returns the pins that hold something, each with the time of its last change. */
    Map<Holding, Instant> list() throws IOException;

    /** @return whether the repository had a pin */
    boolean release(String repository) throws IOException;
}
