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
final class TopicTable {

    private static final long FRESH_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int LIMIT_SECONDS = 30;

    /** @param topic empty if the topic does not exist */
    private record Known(Optional<TopicDescription> topic, long at) {}

    private final Admin admin;
    private final Map<String, Known> topics = new ConcurrentHashMap<>();
    /** Null until first requested. Guarded by the monitor, as is the time of the fetch. */
    private Set<String> names;
    private long namesAt;

    TopicTable(Admin admin) {
        this.admin = admin;
    }

    /** @throws KafkaException if the metadata request fails */
    Optional<TopicDescription> find(String topic) {
        Known known = topics.get(topic);
        if (known == null || System.nanoTime() - known.at() > FRESH_NANOS) {
            known = new Known(ask(topic), System.nanoTime());
            topics.put(topic, known);
        }
        return known.topic();
    }

    /** Drops the cached entry after a leader did not respond, because leadership may have moved. */
    void forget(String topic) {
        topics.remove(topic);
    }

    /** Returns the names of all non-internal topics, or throws {@link KafkaException} if the request fails. */
    synchronized Set<String> names() {
        if (names == null || System.nanoTime() - namesAt > FRESH_NANOS) {
            names = Set.copyOf(await(admin.listTopics().names(), "the topics"));
            namesAt = System.nanoTime();
        }
        return names;
    }

    private Optional<TopicDescription> ask(String topic) {
        try {
            return Optional.of(await(admin.describeTopics(List.of(topic)).topicNameValues().get(topic), "topic " + topic));
        } catch (KafkaException e) {
            if (e.getCause() instanceof UnknownTopicOrPartitionException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private static <T> T await(KafkaFuture<T> answer, String what) {
        try {
            return answer.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new KafkaException("cannot fetch the metadata of " + what + ": " + e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException("cannot fetch the metadata of " + what + " within " + LIMIT_SECONDS + " s", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new KafkaException("interrupted while fetching the metadata of " + what, e);
        }
    }
}
