package io.millrace.table;

import static java.util.stream.Collectors.toMap;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;

/** Creates and inspects the topic of a table. Methods block for at most the timeout, and throw Kafka's exceptions. */
public record CompactedTopic(String name, Admin admin, Duration timeout) {

    public static final String POLICY = "cleanup.policy";
    public static final String COMPACT = "compact";

    /** A little longer than a cluster takes to replace a leader that does not respond. */
    private static final long FIRST_ATTEMPT_MS = 3_000;

    /** Returns false if the topic exists already. A replication factor of -1 stands for the cluster's default. */
    public boolean create(int partitions, int replicas, Map<String, String> config) {
        NewTopic topic = new NewTopic(name, partitions, (short) replicas).configs(new HashMap<>(config));
        topic.configs().put(POLICY, COMPACT);
        try {
            await(admin.createTopics(List.of(topic)).all());
            return true;
        } catch (TopicExistsException _) {
            return false;
        }
    }

    /** Returns empty if the topic does not exist. */
    public Optional<TopicDescription> describe() {
        try {
            DescribeTopicsOptions options = new DescribeTopicsOptions().includeAuthorizedOperations(true);
            return Optional.of(
                    await(admin.describeTopics(List.of(name), options).allTopicNames())
                            .get(name));
        } catch (UnknownTopicOrPartitionException _) {
            return Optional.empty();
        }
    }

    public String policy() {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        ConfigEntry policy = await(
                        admin.describeConfigs(List.of(resource)).values().get(resource))
                .get(POLICY);
        return policy == null ? COMPACT : policy.value();
    }

    /** Assumes compaction if the cluster does not tell the policy, as Kafka Connect does. */
    public String presumedPolicy() {
        try {
            return policy();
        } catch (AuthorizationException | UnsupportedVersionException _) {
            return COMPACT;
        }
    }

    Map<TopicPartition, Long> endOffsets(List<TopicPartition> partitions, IsolationLevel isolation) {
        Map<TopicPartition, OffsetSpec> latest =
                partitions.stream().collect(toMap(key -> key, _ -> OffsetSpec.latest()));
        // The client caches leaders, and would wait for one that is frozen or cut off until the call times out.
        long remainingMs = timeout.toMillis();
        for (long attemptMs = FIRST_ATTEMPT_MS; ; attemptMs *= 2) {
            int limitMs = (int) Math.min(attemptMs, remainingMs);
            try {
                ListOffsetsOptions options = new ListOffsetsOptions(isolation).timeoutMs(limitMs);
                var ends = await(admin.listOffsets(latest, options).all());
                return partitions.stream()
                        .collect(toMap(key -> key, key -> ends.get(key).offset()));
            } catch (TimeoutException e) {
                remainingMs -= limitMs;
                if (remainingMs <= 0) {
                    throw e;
                }
            }
        }
    }

    /** Waits for a request about this topic, and throws its exception unwrapped. */
    public <T> T await(Future<T> request) {
        return await(request, timeout);
    }

    static <T> T await(Future<T> request, Duration timeout) {
        try {
            return request.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof KafkaException cause ? cause : new KafkaException(e.getCause());
        } catch (java.util.concurrent.TimeoutException e) {
            throw new TimeoutException("the broker did not respond within " + timeout.toSeconds() + " s", e);
        } catch (InterruptedException e) {
            throw new InterruptException(e);
        }
    }
}
