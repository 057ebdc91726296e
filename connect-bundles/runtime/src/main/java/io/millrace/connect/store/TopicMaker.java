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

/** Makes internal topics that are not there, and sees whether those that are can serve. */
final class TopicMaker {

    private static final int LIMIT_SECONDS = 30;
    private static final String POLICY = "cleanup.policy";
    private static final String COMPACT = "compact";

    private final Admin admin;
    private final InternalTopic topic;

    private TopicMaker(Admin admin, InternalTopic topic) {
        this.admin = admin;
        this.topic = topic;
    }

    /** @return how many partitions it has */
    static int make(Admin admin, InternalTopic topic) {
        TopicMaker maker = new TopicMaker(admin, topic);
        try {
            // Whoever may not create topics may still use one that is there.
            int found = topic.isForeign() ? maker.find() : maker.findOwn();
            return found > 0 ? found : maker.create();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while making " + topic, e);
        } catch (TimeoutException e) {
            throw new ConnectException(topic + " was not made within " + LIMIT_SECONDS + " s; is the broker well?", e);
        }
    }

    private int create() throws InterruptedException, TimeoutException {
        try {
            get(admin.createTopics(List.of(new NewTopic(topic.name(), topic.partitions(), topic.replicas()).configs(Map.of(POLICY, COMPACT)))).all());
            if (topic.isForeign()) {
                // For the rights. A broker may hear of the topic a moment later; then whoever reads and writes says what is missing.
                find();
            }
            return topic.partitions();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case TopicExistsException _ -> {
                    return topic.isForeign() ? foundNow() : topic.partitions();
                }
                case AuthorizationException _ -> throw lacks("CREATE");
                case InvalidReplicationFactorException few when topic.isForeign() -> throw new UnfitTopicException(topic + " cannot be made with "
                        + topic.replicas() + " replica(s): " + few.getMessage() + "; set " + topic.setting().replace(".topic", ".replication.factor")
                        + " to what the cluster has");
                default -> throw new ConnectException(topic + " cannot be made: " + e.getCause(), e.getCause());
            }
        }
    }

    /** @return how many partitions are used, or 0 if the topic has never existed */
    private int findOwn() throws InterruptedException, TimeoutException {
        Set<String> existing;
        try {
            existing = get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        } catch (ExecutionException e) {
            throw new ConnectException(topic + " cannot be looked up: " + e.getCause(), e.getCause());
        }
        if (InternalTopics.OWN.isLost(topic, existing)) {
            throw new UnfitTopicException(topic + " has been deleted, and with it the state that connectors kept there; restore the data directory, or go on without"
                    + " that state: millrace topic create " + topic.name() + " --partitions 1 --set " + POLICY + "=" + COMPACT);
        }
        if (!existing.contains(topic.name())) {
            return 0;
        }
        String policy = policy();
        if (!policy.equals(COMPACT)) {
            throw new UnfitTopicException(topic + " has " + POLICY + "=" + policy + ", so retention would delete the state of connectors; set " + POLICY + "="
                    + COMPACT + " with kafka-configs or on the console");
        }
        return topic.partitions();
    }

    private int foundNow() throws InterruptedException, TimeoutException {
        int found = find();
        if (found == 0) {
            throw new ConnectException(topic + " is being made");
        }
        return found;
    }

    /** @return how many partitions it has, or 0 if there is none */
    private int find() throws InterruptedException, TimeoutException {
        int partitions;
        try {
            TopicDescription found = get(admin.describeTopics(List.of(topic.name()), new DescribeTopicsOptions().includeAuthorizedOperations(true))
                    .topicNameValues().get(topic.name()));
            check(found.authorizedOperations());
            partitions = found.partitions().size();
        } catch (ExecutionException e) {
            switch (e.getCause()) {
                case UnknownTopicOrPartitionException _ -> {
                    return 0;
                }
                case AuthorizationException _ -> throw lacks("DESCRIBE");
                default -> throw new ConnectException(topic + " is not described: " + e.getCause(), e.getCause());
            }
        }
        String policy = policy();
        if (!policy.equals(COMPACT)) {
            throw new UnfitTopicException(topic + " has " + POLICY + "=" + policy + ", so that what is stored in it would be lost; "
                    + "if it is meant for this, set " + POLICY + "=" + COMPACT + " with kafka-configs, else name another topic");
        }
        if (topic.partitions() == 1 && partitions > 1) {
            throw new UnfitTopicException(topic + " has " + partitions + " partitions and must have one, for its records have an order; name another topic");
        }
        return partitions;
    }

    /** @param allowed what the user may do with the topic; null, or without what it has just done, where the cluster does not tell */
    private void check(Set<AclOperation> allowed) {
        if (allowed != null && allowed.contains(AclOperation.DESCRIBE)) {
            String missing = Stream.of(AclOperation.READ, AclOperation.WRITE).filter(right -> !allowed.contains(right)).map(AclOperation::name)
                    .collect(Collectors.joining(" and "));
            if (!missing.isEmpty()) {
                throw lacks(missing);
            }
        }
    }

    private String policy() throws InterruptedException, TimeoutException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, topic.name());
        try {
            ConfigEntry policy = get(admin.describeConfigs(List.of(resource)).values().get(resource)).get(POLICY);
            return policy == null ? COMPACT : policy.value();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof AuthorizationException || e.getCause() instanceof UnsupportedVersionException) {
                // Kafka Connect takes it on trust then, too.
                return COMPACT;
            }
            throw new ConnectException(topic + ": its settings cannot be read: " + e.getCause(), e.getCause());
        }
    }

    private UnfitTopicException lacks(String right) {
        return new UnfitTopicException("the user that this node has on the Kafka cluster lacks the right " + right + " on " + topic + "; add it with kafka-acls");
    }

    private static <T> T get(KafkaFuture<T> future) throws InterruptedException, ExecutionException, TimeoutException {
        return future.get(LIMIT_SECONDS, TimeUnit.SECONDS);
    }
}
