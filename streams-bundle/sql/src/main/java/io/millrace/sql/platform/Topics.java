package io.millrace.sql.platform;

import io.millrace.api.broker.Broker;
import io.millrace.api.broker.PlatformTopics;
import io.millrace.api.config.NodeConfig;
import io.millrace.api.log.LogReader;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.GroupNotEmptyException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Creates, deletes and inspects topics and consumer groups with the platform's rights. Thread-safe. */
public record Topics(Node node) {

    private static final int MAX_NAME_LENGTH = 249;
    private static final Pattern LEGAL = Pattern.compile("[A-Za-z0-9._-]+");
    private static final Pattern TO_ESCAPE = Pattern.compile("[^A-Za-z0-9_-]|_(?=u[0-9a-f]{4})");

    public static final long TOMBSTONE_MILLIS = Duration.ofDays(7).toMillis();

    /** A row stays until it is deleted. */
    public static final Map<String, String> RETAINED =
            Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "-1");

    /** A query reads the whole log, so segments are small. A reader that misses a tombstone keeps the row, so those stay long. */
    public static final Map<String, String> COMPACTED = Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            Integer.toString(8 << 20),
            "delete.retention.ms",
            Long.toString(TOMBSTONE_MILLIS));

    /** Of the topics that each node reads from the start. */
    public static final Map<String, String> METADATA = Map.of(
            "cleanup.policy",
            "compact",
            "segment.bytes",
            Integer.toString(2 << 20),
            "unclean.leader.election.enable",
            "false");

    /** Returns the topic of a relation. It is also the resource name in the relation's ACLs. */
    public static String of(RelationName relation) {
        String name = relation.toString();
        return LEGAL.matcher(name).matches() ? name : escape(name);
    }

    /** Escapes as the CDC connector does with {@code topic.name.escape}. */
    public static String escape(String name) {
        return TO_ESCAPE
                .matcher(name)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> "_u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining()));
    }

    public static String checked(String topic) {
        if (!LEGAL.matcher(topic).matches()
                || topic.length() > MAX_NAME_LENGTH
                || topic.equals(".")
                || topic.equals("..")) {
            throw SqlState.INVALID_NAME.error("\"" + topic + "\" is not a valid topic name");
        }
        return topic;
    }

    public boolean exists(String topic) {
        return node.logs().partitions(topic).isPresent();
    }

    /** Lists the topics without the metadata cache of an external cluster. */
    public Set<String> list() {
        node.logs().invalidateMetadata();
        return node.logs().topics();
    }

    public int partitions(String topic) {
        return node.logs().partitions(topic).orElseThrow(() -> missing(topic));
    }

    /** Waits while the partition has no leader, as directly after its creation and during a failover. */
    public LogReader reader(String topic, int partition) {
        Supplier<LogReader> reader = () -> node.logs().reader(topic, partition).orElseThrow(() -> missing(topic));
        LogReader first = reader.get();
        if (isReadable(first)) {
            return first;
        }
        Node.eventually(() -> isReadable(reader.get()));
        return reader.get();
    }

    private static boolean isReadable(LogReader log) {
        try {
            return log.endOffset(LogReader.Isolation.READ_UNCOMMITTED) >= 0;
        } catch (UncheckedIOException _) {
            return false;
        }
    }

    /** Whether the name is that of a topic of the broker, Connect, the registry, the audit log or a view's state. */
    public boolean isReserved(String topic) {
        NodeConfig config = NodeConfig.of(node.context());
        // An escaped name may begin with an underscore, too.
        return topic.matches("_(?!u[0-9a-f]{4}).*")
                || topic.matches("sql-\\w+-[0-9a-f]{8}-.*")
                || PlatformTopics.of(node.require(Broker.class)).contains(topic)
                || Stream.of("schemas.topic", "audit.log.topic")
                        .filter(config.givenKeys()::contains)
                        .map(config::get)
                        .anyMatch(name -> topic.equals(name) || topic.equals(name + "-highest-id"));
    }

    public static SqlException missing(String topic) {
        return SqlState.UNDEFINED_TABLE.error("topic \"" + topic + "\" does not exist");
    }

    /** Returns the id of the new topic, or empty if it exists already. */
    public Optional<String> create(String topic, int partitions, Map<String, String> config) {
        boolean created = true;
        try {
            Node.await(node.admin()
                    .createTopics(
                            List.of(new NewTopic(topic, Optional.of(partitions), Optional.empty()).configs(config)))
                    .all());
        } catch (TopicExistsException _) {
            created = false;
        }
        if (!Node.eventually(() -> latestId(topic).isPresent() && exists(topic))) {
            throw SqlState.IO_ERROR.error("topic " + topic + " was created, but this node does not see it");
        }
        return created ? id(topic) : Optional.empty();
    }

    public Optional<String> id(String topic) {
        return node.logs().topicId(topic);
    }

    /** As {@link #id}, but without the metadata cache of an external cluster. */
    public Optional<String> latestId(String topic) {
        node.logs().invalidateMetadata(topic);
        return id(topic);
    }

    public void delete(Collection<String> topics) {
        for (Future<Void> deletion :
                node.admin().deleteTopics(topics).topicNameValues().values()) {
            try {
                Node.await(deletion);
            } catch (UnknownTopicOrPartitionException | UnknownTopicIdException _) {
                continue;
            }
        }
        Node.eventually(() -> topics.stream().allMatch(topic -> latestId(topic).isEmpty()));
    }

    public String setting(String topic, String name) {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic);
        return Node.await(node.admin().describeConfigs(List.of(resource)).all())
                .get(resource)
                .get(name)
                .value();
    }

    public void set(String topic, String name, long value) {
        Node.await(node.admin()
                .incrementalAlterConfigs(Map.of(
                        new ConfigResource(ConfigResource.Type.TOPIC, topic),
                        List.of(new AlterConfigOp(
                                new ConfigEntry(name, Long.toString(value)), AlterConfigOp.OpType.SET))))
                .all());
    }

    public void deleteBefore(TopicPartition partition, long offset) {
        Node.await(node.admin()
                .deleteRecords(Map.of(partition, RecordsToDelete.beforeOffset(offset)))
                .all());
    }

    /** Keeps a deleted job from committing, also on a node that is cut off. */
    public void fenceJob(String job) {
        List<String> ids = Node.await(node.admin().listTransactions().all()).stream()
                .map(TransactionListing::transactionalId)
                .filter(id -> id.matches(Pattern.quote(job) + "[-/][\\d/]+"))
                .toList();
        Node.await(node.admin().fenceProducers(ids).all());
    }

    /** A group that cannot be deleted holds only offsets, which expire. */
    public boolean deleteGroup(String group) {
        try {
            Node.await(node.admin().deleteConsumerGroups(List.of(group)).all());
            return true;
        } catch (GroupIdNotFoundException | GroupNotEmptyException _) {
            return false;
        }
    }

    public Map<TopicPartition, OffsetAndMetadata> committed(String group) {
        return Node.await(node.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata());
    }

    /** As {@link #committed}, but waits for the markers of transactions. Empty if one is still missing at the timeout. */
    public Optional<Map<TopicPartition, OffsetAndMetadata>> stablyCommitted(String group) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>(committed(group));
        Set<TopicPartition> unstable = new HashSet<>(offsets.keySet());
        // The admin client does not wait, but leaves out the partitions that are in a transaction.
        Node.eventually(() -> {
            Map<TopicPartition, OffsetAndMetadata> stable = Node.await(node.admin()
                    .listConsumerGroupOffsets(group, new ListConsumerGroupOffsetsOptions().requireStable(true))
                    .partitionsToOffsetAndMetadata());
            offsets.putAll(stable);
            unstable.removeAll(stable.keySet());
            return unstable.isEmpty();
        });
        return unstable.isEmpty() ? Optional.of(offsets) : Optional.empty();
    }

    /** Returns the first offset with at least this timestamp; empty if there is none. */
    public OptionalLong offsetAt(TopicPartition partition, long millis) {
        long offset = Node.await(node.admin()
                        .listOffsets(Map.of(partition, OffsetSpec.forTimestamp(millis)))
                        .partitionResult(partition))
                .offset();
        return offset < 0 ? OptionalLong.empty() : OptionalLong.of(offset);
    }
}
