package io.millrace.broker.mirror.control;

import static io.millrace.broker.mirror.control.Site.await;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.clients.admin.DescribeClusterResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListGroupsResult;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/** Reads a source's groups, topics and ACLs once. */
final class SourceReader {

    private final Site source;
    private final MirrorConfig config;
    private final Findings findings = new Findings();
    private final Set<String> liveGroups = new TreeSet<>();

    SourceReader(Site source, MirrorConfig config) {
        this.source = source;
        this.config = config;
    }

    /**
     * @param mirrored topics to read even if they are not selected
     * @param skipped which topics not to read
     * @throws KafkaException if the source does not respond
     */
    SourceState read(Set<String> mirrored, Predicate<String> skipped) {
        DescribeClusterResult cluster =
                source.admin().describeCluster(new DescribeClusterOptions().includeAuthorizedOperations(true));
        String clusterId = await(cluster.clusterId());
        if (lacks(await(cluster.authorizedOperations()), AclOperation.DESCRIBE)) {
            findings.notes().add("only the topics and groups that the source's user may describe are visible");
        }
        // Groups come first, so that no offset belongs to a later topic of the same name.
        Map<String, Map<TopicPartition, OffsetAndMetadata>> offsets = groups();
        return new SourceState(clusterId, topics(mirrored, skipped), offsets, liveGroups, acls(), findings);
    }

    /** @param allowed null if the source does not tell */
    private static boolean lacks(Set<AclOperation> allowed, AclOperation operation) {
        return allowed != null && !allowed.contains(operation) && !allowed.contains(AclOperation.ALL);
    }

    private Map<String, Map<TopicPartition, OffsetAndMetadata>> groups() {
        ListGroupsResult listing = source.admin().listGroups();
        await(listing.errors()).forEach(e -> findings.problems().add("cannot list the source's groups: " + reason(e)));
        Set<String> groups = new TreeSet<>();
        for (GroupListing group : await(listing.valid())) {
            if (!config.selectsGroup(group.groupId())) {
                continue;
            }
            if (group.type().equals(Optional.of(GroupType.SHARE))) {
                reportShareGroup(group.groupId());
                continue;
            }
            groups.add(group.groupId());
            if (!Set.of(GroupState.EMPTY, GroupState.DEAD)
                    .contains(group.groupState().orElse(GroupState.UNKNOWN))) {
                liveGroups.add(group.groupId());
            }
        }
        return source.groupOffsets(
                groups,
                (group, e) -> findings.problems()
                        .add(
                                e instanceof AuthorizationException
                                        ? "the source's user may not describe group " + group
                                                + "; grant Describe on it, or exclude it"
                                        : "cannot read the source's offsets of group " + group + ": " + reason(e)));
    }

    private void reportShareGroup(String group) {
        try {
            Set<TopicPartition> partitions = await(source.admin()
                            .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                            .partitionsToOffsetInfo(group))
                    .keySet();
            if (partitions.stream().noneMatch(partition -> config.selectsTopic(partition.topic()))) {
                return;
            }
        } catch (KafkaException _) {
            // It may consume a selected topic.
        }
        findings.warnings()
                .add("the share group " + group + " is not copied; set its start offsets here yourself, and add it to"
                        + " the excluded groups");
    }

    private Map<String, SourceTopic> topics(Set<String> mirrored, Predicate<String> skipped) {
        Set<String> names = new HashSet<>(await(source.admin().listTopics().names()));
        if (names.contains(config.schemasTopic()) && !config.selectsTopic(config.schemasTopic())) {
            findings.notes().add("the source has a schema registry, which is mirrored only with --schemas");
        }
        names.removeIf(name -> !config.selectsTopic(name));
        names.addAll(config.namedTopics());
        names.addAll(mirrored);
        names.removeIf(skipped);
        Map<String, KafkaFuture<TopicDescription>> descriptions = source.admin()
                .describeTopics(names, new DescribeTopicsOptions().includeAuthorizedOperations(true))
                .topicNameValues();
        Map<ConfigResource, KafkaFuture<Config>> configs = source.admin()
                .describeConfigs(names.stream().map(SourceReader::resource).toList())
                .values();
        Map<String, SourceTopic> topics = new TreeMap<>();
        for (String name : new TreeSet<>(names)) {
            String denied = "the source's user lacks a right on topic " + name
                    + "; grant Read and DescribeConfigs on it, or exclude it"
                    + (mirrored.contains(name) ? " and promote or delete it here" : "");
            try {
                TopicDescription description = await(descriptions.get(name));
                // Some brokers report no operations at all if they have no authorizer.
                Set<AclOperation> allowed = description.authorizedOperations();
                if (lacks(allowed, AclOperation.READ) && !allowed.isEmpty()) {
                    findings.problems().add(denied);
                } else {
                    topics.put(name, topic(description, await(configs.get(resource(name)))));
                }
            } catch (AuthorizationException _) {
                findings.problems().add(denied);
            } catch (UnknownTopicOrPartitionException _) {
                if (mirrored.contains(name)) {
                    findings.problems()
                            .add("topic " + name
                                    + " was deleted at the source; keep it with failover, or delete it here");
                } else {
                    findings.warnings().add("the source has no topic " + name + "; it follows once it exists");
                }
            } catch (KafkaException e) {
                findings.problems().add("cannot describe the source's topic " + name + ": " + reason(e));
            }
        }
        return topics;
    }

    private static ConfigResource resource(String topic) {
        return new ConfigResource(ConfigResource.Type.TOPIC, topic);
    }

    private static SourceTopic topic(TopicDescription description, Config config) {
        Map<String, String> own = new HashMap<>();
        Map<String, String> inherited = new HashMap<>();
        for (ConfigEntry entry : config.entries()) {
            if (entry.value() != null) {
                (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG ? own : inherited)
                        .put(entry.name(), entry.value());
            }
        }
        return new SourceTopic(
                description.name(),
                description.topicId(),
                description.partitions().size(),
                own,
                inherited);
    }

    private Optional<List<AclBinding>> acls() {
        try {
            return config.followsAcls()
                    ? Optional.of(List.copyOf(await(
                            source.admin().describeAcls(AclBindingFilter.ANY).values())))
                    : Optional.empty();
        } catch (KafkaException e) {
            findings.problems()
                    .add("cannot read the source's ACLs (" + reason(e)
                            + "); grant its user Describe on the cluster, or pass --no-acls");
            return Optional.empty();
        }
    }

    /** Kafka's messages of timeouts have times and counters, which would change a finding at every attempt. */
    static String reason(Throwable failure) {
        return failure instanceof TimeoutException ? "timed out" : failure.getMessage();
    }
}
