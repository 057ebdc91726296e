package io.millrace.sql.backend;

import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.type.RelationName;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Remembers for one session what follows from the catalog and the epochs, while those stay as they are. Working it out
 * takes longer than a read by key.
 */
final class RecentAnswers<K, V> {

    private static final int MAX_ENTRIES = 64;
    /** An answer may also depend on a topic's settings, or on the time. */
    private static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final Map<K, V> answers = new HashMap<>();
    private Map<RelationName, CatalogEntry> entries;
    private long version;
    private long since;

    /** @param compute may return null, which is not remembered */
    @SuppressWarnings("ReferenceEquality")
    V get(Catalog catalog, Timeline timeline, K key, Function<K, V> compute) {
        long now = System.nanoTime();
        long current = timeline.version();
        if (catalog.entries() != entries
                || current != version
                || now - since > MAX_AGE_NANOS
                || answers.size() > MAX_ENTRIES) {
            answers.clear();
            entries = catalog.entries();
            version = current;
            since = now;
        }
        return answers.computeIfAbsent(key, compute);
    }
}
