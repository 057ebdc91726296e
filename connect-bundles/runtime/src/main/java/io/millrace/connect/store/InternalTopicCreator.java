package io.millrace.connect.store;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.apache.kafka.connect.errors.ConnectException;

/** Creates missing internal topics and validates existing ones. */
final class InternalTopicCreator {

    private static final int TIMEOUT_SECONDS = 30;
    private static final String POLICY = "cleanup.policy";
    private static final String COMPACT = "compact";

    private final Admin admin;
    private final InternalTopic topic;

    private InternalTopicCreator(Admin admin, InternalTopic topic) {
        this.admin = admin;
        this.topic = topic;
    }

    /** @return the topic's partition count */
    static int ensureExists(Admin admin, InternalTopic topic) {
        InternalTopicCreator creator = new InternalTopicCreator(admin, topic);
        try {
            // Look first: a user without the CREATE permission may still use an existing topic.
            int found = topic.isExternal() ? creator.find() : creator.findBuiltIn();
            return found > 0 ? found : creator.create();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while creating " + topic, e);
        } catch (TimeoutException e) {
            throw new ConnectException(
                    topic + " was not created within " + TIMEOUT_SECONDS + " s; check the broker's health", e);
        }
    }

    private int create() throws InterruptedException, TimeoutException {
        try {
            get(admin.createTopics(List.of(new NewTopic(topic.name(), topic.partitions(), topic.replicas())
                            .configs(Map.of(POLICY, COMPACT))))
                    .all());
            if (topic.isExternal()) {
                // Checks the ACLs. If the broker does not know the topic yet, readers and writers report them later.
                find();
            }
            return topic.partitions();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case TopicExistsException _ -> {
                    return topic.isExternal() ? findAfterRace() : topic.partitions();
                }
                case AuthorizationException _ -> throw missingPermission("CREATE");
                case InvalidReplicationFactorException invalid
                when topic.isExternal() ->
                    throw new UnsuitableTopicException(topic + " cannot be created with replication factor "
                            + topic.replicas() + ": " + invalid.getMessage() + "; set "
                            + topic.setting().replace(".topic", ".replication.factor")
                            + " to at most the number of brokers");
                default -> throw new ConnectException(topic + " cannot be created: " + e.getCause(), e.getCause());
            }
        }
    }

    /** @return how many partitions are used, or 0 if the topic has never existed */
    private int findBuiltIn() throws InterruptedException, TimeoutException {
        Set<String> existing;
        try {
            existing = get(
                    admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        } catch (ExecutionException e) {
            throw new ConnectException(topic + " cannot be looked up: " + e.getCause(), e.getCause());
        }
        if (InternalTopics.BUILT_IN.isLost(topic, existing)) {
            throw new UnsuitableTopicException(topic
                    + " has been deleted, including the connector state stored in it; restore the data directory, or"
                    + " continue without that state: millrace"
                    + " topic"
                    + " create"
                    + " " + topic.name() + " --partitions 1 --set " + POLICY + "="
                    + COMPACT);
        }
        if (!existing.contains(topic.name())) {
            return 0;
        }
        String policy = policy();
        if (!policy.equals(COMPACT)) {
            throw new UnsuitableTopicException(topic + " has " + POLICY + "=" + policy
                    + ", so retention would delete the state of connectors; set " + POLICY + "=" + COMPACT
                    + " with kafka-configs or in the web console");
        }
        return topic.partitions();
    }

    private int findAfterRace() throws InterruptedException, TimeoutException {
        int found = find();
        if (found == 0) {
            throw new ConnectException(topic + " is still being created");
        }
        return found;
    }

    /** @return the topic's partition count, or 0 if it does not exist */
    private int find() throws InterruptedException, TimeoutException {
        int partitions;
        try {
            TopicDescription found = get(admin.describeTopics(
                            List.of(topic.name()), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                    .topicNameValues()
                    .get(topic.name()));
            checkPermissions(found.authorizedOperations());
            partitions = found.partitions().size();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case UnknownTopicOrPartitionException _ -> {
                    return 0;
                }
                case AuthorizationException _ -> throw missingPermission("DESCRIBE");
                default -> throw new ConnectException(topic + " cannot be described: " + e.getCause(), e.getCause());
            }
        }
        String policy = policy();
        if (!policy.equals(COMPACT)) {
            throw new UnsuitableTopicException(topic + " has " + POLICY + "=" + policy
                    + ", so retention would delete the state stored in it; " + "if this is the right topic, set "
                    + POLICY + "=" + COMPACT + " with kafka-configs, otherwise configure another topic");
        }
        if (topic.partitions() == 1 && partitions > 1) {
            throw new UnsuitableTopicException(topic + " has " + partitions
                    + " partitions but must have exactly one, because its records are ordered; configure"
                    + " another topic");
        }
        return partitions;
    }

    /** @param allowed the authorized operations; null or without DESCRIBE if the cluster does not report them */
    private void checkPermissions(Set<AclOperation> allowed) {
        if (allowed != null && allowed.contains(AclOperation.DESCRIBE)) {
            String missing = Stream.of(AclOperation.READ, AclOperation.WRITE)
                    .filter(operation -> !allowed.contains(operation))
                    .map(AclOperation::name)
                    .collect(Collectors.joining(" and "));
            if (!missing.isEmpty()) {
                throw missingPermission(missing);
            }
        }
    }

    private String policy() throws InterruptedException, TimeoutException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        try {
            ConfigEntry policy = get(admin.describeConfigs(List.of(resource))
                            .values()
                            .get(resource))
                    .get(POLICY);
            return policy == null ? COMPACT : policy.value();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException || e.getCause() instanceof UnsupportedVersionException) {
                // Kafka Connect also assumes compaction in this case.
                return COMPACT;
            }
            throw new ConnectException(topic + ": its settings cannot be read: " + e.getCause(), e.getCause());
        }
    }

    private UnsuitableTopicException missingPermission(String operation) {
        return new UnsuitableTopicException("this node's Kafka user lacks the permission " + operation + " on " + topic
                + "; add it with kafka-acls");
    }

    private static <T> T get(KafkaFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
