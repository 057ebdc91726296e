package io.millrace.remote.log;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Caches the cluster's topic metadata for one second. Thread-safe. */
final class TopicMetadataCache {

    private static final long TTL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int TIMEOUT_SECONDS = 30;

    /** A request for one topic, which all callers share while it is under way and until it expires. */
    private static final class Entry {
        final KafkaFuture<TopicDescription> response;
        final long requestedNanos = System.nanoTime();
        volatile boolean used;

        Entry(KafkaFuture<TopicDescription> response) {
            this.response = response;
        }

        boolean isExpired() {
            return response.isDone() && System.nanoTime() - requestedNanos > TTL_NANOS;
        }
    }

    private final Admin admin;
    private final Map<String, Entry> topics = new ConcurrentHashMap<>();
    private final Object refreshLock = new Object();
    /** Null until first requested. Guarded by the monitor, as is the time of the fetch. */
    private Set<String> names;

    private long namesFetchedNanos;

    TopicMetadataCache(Admin admin) {
        this.admin = admin;
    }

    /** @throws KafkaException if the metadata request fails */
    Optional<TopicDescription> find(String topic) {
        Entry entry = topics.get(topic);
        if (entry == null || entry.isExpired()) {
            entry = refresh(topic);
        }
        entry.used = true;
        try {
            return Optional.of(await(entry.response, "topic " + topic));
        } catch (KafkaException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return Optional.empty();
            }
            topics.remove(topic, entry);
            throw e;
        }
    }

    /** The admin client sends one request at a time, so all expired topics that are still in use share one. */
    private Entry refresh(String topic) {
        synchronized (refreshLock) {
            Entry current = topics.get(topic);
            if (current != null && !current.isExpired()) {
                return current;
            }
            Set<String> wanted = new HashSet<>(Set.of(topic));
            topics.forEach((name, entry) -> {
                if (entry.isExpired() && topics.remove(name, entry) && entry.used) {
                    wanted.add(name);
                }
            });
            Map<String, Entry> requested = new HashMap<>();
            admin.describeTopics(wanted)
                    .topicNameValues()
                    .forEach((name, response) -> requested.put(name, new Entry(response)));
            topics.putAll(requested);
            return requested.get(topic);
        }
    }

    /** Drops the cached entry after a leader did not respond, because leadership may have moved. */
    void invalidate(String topic) {
        topics.remove(topic);
    }

    /** Returns the names of all non-internal topics, or throws {@link KafkaException} if the request fails. */
    synchronized Set<String> names() {
        if (names == null || System.nanoTime() - namesFetchedNanos > TTL_NANOS) {
            names = Set.copyOf(await(admin.listTopics().names(), "the topics"));
            namesFetchedNanos = System.nanoTime();
        }
        return names;
    }

    private static <T> T await(KafkaFuture<T> future, String subject) {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new KafkaException(
                    "cannot fetch the metadata of " + subject + ": "
                            + e.getCause().getMessage(),
                    e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException(
                    "cannot fetch the metadata of " + subject + " within " + TIMEOUT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted while fetching the metadata of " + subject, e);
        }
    }
}
