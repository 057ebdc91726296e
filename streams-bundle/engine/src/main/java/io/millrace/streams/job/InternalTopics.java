package io.millrace.streams.job;

import io.millrace.api.plugin.PluginScope;
import io.millrace.streams.append.KnownTransactions;
import io.millrace.streams.flow.InternalTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What a job asks of the broker beside records: its internal topics, its group's offsets. All methods block, up to half a minute. */
final class InternalTopics implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(InternalTopics.class);
    private static final long TIMEOUT_SECONDS = 30;

    private final Admin admin;

    /** @param client what a client of the broker is made with */
    InternalTopics(Map<String, String> client, String job) {
        Map<String, Object> config = new HashMap<>(client);
        config.put(AdminClientConfig.CLIENT_ID_CONFIG, job + "-admin");
        config.put(AdminClientConfig.ENABLE_METRICS_PUSH_CONFIG, false);
        try (var _ = PluginScope.of(Admin.class.getClassLoader())) {
            admin = Admin.create(config);
        }
    }

    private static <T> T await(KafkaFuture<T> answer, String what) throws InterruptedException {
        try {
            return answer.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new KafkaException("cannot " + what + ": " + e.getCause().getMessage(), e.getCause());
        } catch (TimeoutException e) {
            throw new KafkaException("cannot " + what + " within " + TIMEOUT_SECONDS + " s", e);
        }
    }

    /** Makes a topic of the job's own; one that is there already stays as it is. */
    void create(InternalTopic topic) throws InterruptedException {
        try {
            create(topic, topic.config());
        } catch (KafkaException e) {
            if (!(e.getCause() instanceof InvalidConfigurationException)) {
                throw e;
            }
            // Kafka before 3.6 does not know these two, and takes records of any age.
            Map<String, String> older = new HashMap<>(topic.config());
            older.keySet().removeAll(List.of("message.timestamp.before.max.ms", "message.timestamp.after.max.ms"));
            create(topic, older);
        }
    }

    private void create(InternalTopic topic, Map<String, String> config) throws InterruptedException {
        try {
            await(admin.createTopics(List.of(new NewTopic(topic.name(), Optional.of(topic.partitions()), Optional.empty()).configs(config))).all(),
                    "create topic " + topic.name());
        } catch (KafkaException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
    }

    /** Gives topics that exist the settings they need. Those that somebody chose for the topic itself are only named, if results do not depend on them. */
    void configure(Collection<InternalTopic> topics) throws InterruptedException {
        Map<ConfigResource, InternalTopic> resources = new HashMap<>();
        topics.forEach(topic -> resources.put(new ConfigResource(ConfigResource.Type.TOPIC, topic.name()), topic));
        Map<ConfigResource, Collection<AlterConfigOp>> changes = new HashMap<>();
        for (Map.Entry<ConfigResource, Config> found : await(admin.describeConfigs(resources.keySet()).all(), "read the settings of the job's topics")
                .entrySet()) {
            InternalTopic topic = resources.get(found.getKey());
            topic.config().forEach((key, value) -> {
                ConfigEntry there = found.getValue().get(key);
                if (there == null || value.equals(there.value())) {
                    return;
                }
                boolean chosen = there.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG && !key.equals("message.timestamp.type");
                if (chosen) {
                    LOG.warn("topic {} has {}={}, but the job's internal topics normally use {}", topic.name(), key, there.value(), value);
                } else {
                    LOG.info("topic {}: setting {}={} (was {})", topic.name(), key, value, there.value());
                    changes.computeIfAbsent(found.getKey(), _ -> new ArrayList<>())
                            .add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET));
                }
            });
        }
        if (!changes.isEmpty()) {
            await(admin.incrementalAlterConfigs(changes).all(), "update the settings of the job's topics");
        }
    }

    /** @param node empty for any broker of the cluster @return the longest time that it lets a transaction take, in ms */
    long longestTransaction(OptionalInt node) throws InterruptedException {
        int asked = node.isPresent() ? node.getAsInt() : await(admin.describeCluster().nodes(), "find the cluster's brokers").iterator().next().id();
        ConfigResource broker = new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(asked));
        ConfigEntry longest = await(admin.describeConfigs(List.of(broker)).all(), "read the node's settings").get(broker).get("transaction.max.timeout.ms");
        return longest == null ? Long.MAX_VALUE : Long.parseLong(longest.value());
    }

    /** Ends what others have under way under some transactional ids, and keeps them from going on. */
    void fence(Predicate<String> ids) throws InterruptedException {
        try {
            List<String> found = KnownTransactions.of(admin).stream().map(TransactionListing::transactionalId).filter(ids).toList();
            if (!found.isEmpty()) {
                await(admin.fenceProducers(found).all(), "fence " + found);
            }
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof UnsupportedVersionException)) {
                throw new KafkaException("cannot list transactions: " + e.getCause().getMessage(), e.getCause());
            }
            // Brokers before Kafka 3.0 do not tell them. Whoever is left stops by itself, and its transaction is waited for.
            LOG.debug("cannot list transactions", e);
        }
    }

    /** @param partitions null for all; @return the committed positions, once no transaction that could change them is open */
    Map<TopicPartition, OffsetAndMetadata> positions(String group, Collection<TopicPartition> partitions) throws InterruptedException {
        Map<TopicPartition, OffsetAndMetadata> committed = await(admin.listConsumerGroupOffsets(Map.of(group,
                new ListConsumerGroupOffsetsSpec().topicPartitions(partitions)), new ListConsumerGroupOffsetsOptions().requireStable(true))
                .partitionsToOffsetAndMetadata(group), "read the committed offsets of group " + group);
        Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>(committed);
        positions.values().removeIf(Objects::isNull);
        return positions;
    }

    /** Commits offsets for a group that has no members. */
    void commit(String group, Map<TopicPartition, OffsetAndMetadata> offsets) throws InterruptedException {
        await(admin.alterConsumerGroupOffsets(group, offsets).all(), "commit the offsets of group " + group);
    }

    /** Gives the space of records before the offsets back. */
    void deleteBefore(Map<TopicPartition, Long> offsets) throws InterruptedException {
        Map<TopicPartition, RecordsToDelete> deletions = new HashMap<>();
        offsets.forEach((partition, offset) -> deletions.put(partition, RecordsToDelete.beforeOffset(offset)));
        await(admin.deleteRecords(deletions).all(), "delete records of " + new ArrayList<>(offsets.keySet()));
    }

    @Override
    public void close() {
        admin.close(Duration.ofSeconds(2));
    }
}
