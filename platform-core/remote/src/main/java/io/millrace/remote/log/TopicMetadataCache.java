package io.millrace.remote.log;

import java.util.List;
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

    /** @param topic empty if the topic does not exist */
    private record Entry(Optional<TopicDescription> topic, long fetchedNanos) {}

    private final Admin admin;
    private final Map<String, Entry> topics = new ConcurrentHashMap<>();
    /** Null until first requested. Guarded by the monitor, as is the time of the fetch. */
    private Set<String> names;

    private long namesFetchedNanos;

    TopicMetadataCache(Admin admin) {
        this.admin = admin;
    }

    /** @throws KafkaException if the metadata request fails */
    Optional<TopicDescription> find(String topic) {
        Entry entry = topics.get(topic);
        if (entry == null || System.nanoTime() - entry.fetchedNanos() > TTL_NANOS) {
            entry = new Entry(describe(topic), System.nanoTime());
            topics.put(topic, entry);
        }
        return entry.topic();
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

    private Optional<TopicDescription> describe(String topic) {
        try {
            return Optional.of(
                    await(admin.describeTopics(List.of(topic)).topicNameValues().get(topic), "topic " + topic));
        } catch (KafkaException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return Optional.empty();
            }
            throw e;
        }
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
