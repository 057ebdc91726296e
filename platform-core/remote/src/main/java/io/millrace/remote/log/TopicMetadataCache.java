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
import java.util.concurrent.atomic.AtomicLong;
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
    private final class Entry {
        final KafkaFuture<TopicDescription> response;
        final long requestedIn;
        final long requestedNanos = System.nanoTime();
        volatile boolean used;

        Entry(KafkaFuture<TopicDescription> response, long requestedIn) {
            this.response = response;
            this.requestedIn = requestedIn;
        }

        boolean isExpired() {
            return requestedIn != generation.get()
                    || (response.isDone() && System.nanoTime() - requestedNanos > TTL_NANOS);
        }
    }

    private final Admin admin;
    private final Map<String, Entry> topics = new ConcurrentHashMap<>();
    private final Object refreshLock = new Object();
    /** Is read before each request, so an invalidation also expires the responses that are under way. */
    private final AtomicLong generation = new AtomicLong();
    /** Null until first requested. Guarded by the monitor, as are the time and generation of the fetch. */
    private Set<String> names;

    private long namesFetchedNanos;
    private long namesGeneration;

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
            long requestedIn = generation.get();
            admin.describeTopics(wanted)
                    .topicNameValues()
                    .forEach((name, response) -> requested.put(name, new Entry(response, requestedIn)));
            topics.putAll(requested);
            return requested.get(topic);
        }
    }

    /** Takes the lock, because a refresh could otherwise store an earlier request afterwards. */
    void invalidate(String topic) {
        synchronized (refreshLock) {
            topics.remove(topic);
        }
    }

    /** The entries expire but stay, so that the topics in use still share one request. */
    void invalidateAll() {
        generation.incrementAndGet();
    }

    /** Returns the names of all non-internal topics, or throws {@link KafkaException} if the request fails. */
    synchronized Set<String> names() {
        long requestedIn = generation.get();
        if (names == null || namesGeneration != requestedIn || System.nanoTime() - namesFetchedNanos > TTL_NANOS) {
            names = Set.copyOf(await(admin.listTopics().names(), "the topics"));
            namesFetchedNanos = System.nanoTime();
            namesGeneration = requestedIn;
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
