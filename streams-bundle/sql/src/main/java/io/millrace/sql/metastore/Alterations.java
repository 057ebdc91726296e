package io.millrace.sql.metastore;

import io.millrace.sql.catalog.Index;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What statements have changed about an object since it was created. The names of its components are stored.
 *
 * @param worker      null while {@link CatalogEntry#workerName} follows from its name
 * @param resource    null while {@link CatalogEntry#resource} follows from its name
 * @param replacement null unless one is under way, or has failed
 * @param widths      by topic, the number of columns that it sees of a view that has gained more
 */
public record Alterations(
        String worker,
        String resource,
        boolean paused,
        Replacement replacement,
        Map<String, Integer> widths,
        List<DeclaredIndex> indexes) {

    public static final Alterations NONE = new Alterations(null, null, false, null, Map.of(), List.of());

    /** @param topicId tells which of the object's relations has it */
    public record DeclaredIndex(String topicId, Index index) {}

    /** Tells Jackson what not to store. */
    public static final class Omitted {
        @Override
        public boolean equals(Object value) {
            return NONE.equals(value);
        }

        @Override
        public int hashCode() {
            return NONE.hashCode();
        }
    }

    public Alterations withNames(String newWorker, String newResource) {
        return new Alterations(newWorker, newResource, paused, replacement, widths, indexes);
    }

    public Alterations withPaused(boolean nowPaused) {
        return new Alterations(worker, resource, nowPaused, replacement, widths, indexes);
    }

    public Alterations with(Replacement newReplacement) {
        return new Alterations(worker, resource, paused, newReplacement, widths, indexes);
    }

    public Alterations withIndexes(List<DeclaredIndex> newIndexes) {
        return new Alterations(worker, resource, paused, replacement, widths, newIndexes);
    }

    /** An earlier width stays. */
    Alterations withWidth(String topic, int width) {
        Map<String, Integer> all = new TreeMap<>(widths);
        all.putIfAbsent(topic, width);
        return new Alterations(worker, resource, paused, replacement, all, indexes);
    }
}
