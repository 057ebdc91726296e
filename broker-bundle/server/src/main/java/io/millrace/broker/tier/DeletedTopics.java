package io.millrace.broker.tier;

import io.millrace.api.objects.ObjectStore;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.Uuid;

/**
 * Deletes the objects of deleted topics. Any node may do that at any time, because topic ids are never reused. Used by
 * one thread at a time.
 */
final class DeletedTopics {

    private record Schedule(long since, long dueAt) {}

    private final String clusterId;
    private final Map<Uuid, Schedule> topics = new HashMap<>();

    DeletedTopics(String clusterId) {
        this.clusterId = clusterId;
    }

    /**
     * @param deleted according to the metadata
     * @param delayMs lets running reads finish
     * @param forget removes a topic from the metadata, once no former leader can still add an object
     */
    void sweep(ObjectStore store, List<Uuid> deleted, long delayMs, long now, Consumer<Uuid> forget)
            throws IOException {
        topics.keySet().retainAll(deleted);
        deleted.forEach(id -> topics.putIfAbsent(id, new Schedule(now, TierPolicy.plus(now, delayMs))));
        IOException failure = null;
        for (Uuid id : deleted) {
            Schedule schedule = topics.get(id);
            if (now >= schedule.dueAt) {
                try {
                    if (sweep(store, id) && now - schedule.since >= Sweeper.LATE_WRITE_MS) {
                        forget.accept(id);
                    }
                    topics.put(id, new Schedule(schedule.since, Sweeper.recheckAt(schedule.since, now)));
                } catch (IOException e) {
                    failure = e;
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    /** Returns whether the topic had no objects. */
    private boolean sweep(ObjectStore store, Uuid id) throws IOException {
        List<String> keys = store.list(PartitionKeys.topicPrefix(clusterId, id)).stream()
                .map(ObjectStore.Entry::key)
                .toList();
        if (keys.isEmpty()) {
            return true;
        }
        // A backup that pins from now on must not find the segments in a manifest.
        for (String key : keys) {
            if (key.endsWith(PartitionKeys.MANIFEST)) {
                store.delete(key);
            }
        }
        Pin pins = Pin.loadAll(store, clusterId);
        for (String key : keys) {
            if (!key.endsWith(PartitionKeys.MANIFEST) && !pins.holds(key)) {
                store.delete(key);
            }
        }
        return false;
    }
}
