package io.millrace.connect.store;

import static io.millrace.table.CompactedTopic.COMPACT;
import static io.millrace.table.CompactedTopic.POLICY;

import io.millrace.table.CompactedTopic;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.InvalidReplicationFactorException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.connect.errors.ConnectException;

/** Creates missing internal topics and validates existing ones. */
final class InternalTopicCreator {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final InternalTopic topic;
    private final CompactedTopic stored;

    private InternalTopicCreator(Admin admin, InternalTopic topic) {
        this.topic = topic;
        this.stored = new CompactedTopic(topic.name(), admin, TIMEOUT);
    }

    /** @return the topic's partition count */
    static int ensureExists(Admin admin, InternalTopic topic) {
        InternalTopicCreator creator = new InternalTopicCreator(admin, topic);
        try {
            // Look first: a user without the CREATE permission may still use an existing topic.
            int found = topic.isExternal() ? creator.find() : creator.findBuiltIn();
            return found > 0 ? found : creator.create();
        } catch (TimeoutException e) {
            throw new ConnectException(
                    topic + " was not created within " + TIMEOUT.toSeconds() + " s; check the broker's health", e);
        } catch (ApiException | InterruptException e) {
            throw new ConnectException(topic + " cannot be described or created: " + e, e);
        }
    }

    private int create() {
        try {
            boolean isCreated = stored.create(topic.partitions(), topic.replicas(), Map.of());
            // Checks the ACLs. If the broker does not know the new topic yet, readers and writers report them later.
            int found = topic.isExternal() ? find() : topic.partitions();
            if (!isCreated && found == 0) {
                throw new ConnectException(topic + " is still being created");
            }
            return isCreated ? topic.partitions() : found;
        } catch (AuthorizationException _) {
            throw missingPermission("CREATE");
        } catch (InvalidReplicationFactorException e) {
            throw topic.isExternal()
                    ? new UnsuitableTopicException(topic + " cannot be created with replication factor "
                            + topic.replicas() + ": " + e.getMessage() + "; set "
                            + topic.setting().replace(".topic", ".replication.factor")
                            + " to at most the number of brokers")
                    : e;
        }
    }

    /** @return how many partitions are used, or 0 if the topic has never existed */
    private int findBuiltIn() {
        Set<String> existing = stored.await(stored.admin()
                .listTopics(new ListTopicsOptions().listInternal(true))
                .names());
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
        String policy = stored.presumedPolicy();
        if (!policy.equals(COMPACT)) {
            throw new UnsuitableTopicException(topic + " has " + POLICY + "=" + policy
                    + ", so retention would delete the state of connectors; set " + POLICY + "=" + COMPACT
                    + " with kafka-configs or in the web console");
        }
        return topic.partitions();
    }

    /** @return the topic's partition count, or 0 if it does not exist */
    private int find() {
        TopicDescription found;
        try {
            found = stored.describe().orElse(null);
        } catch (AuthorizationException _) {
            throw missingPermission("DESCRIBE");
        }
        if (found == null) {
            return 0;
        }
        checkPermissions(found.authorizedOperations());
        int partitions = found.partitions().size();
        String policy = stored.presumedPolicy();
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

    private UnsuitableTopicException missingPermission(String operation) {
        return new UnsuitableTopicException("this node's Kafka user lacks the permission " + operation + " on " + topic
                + "; add it with kafka-acls");
    }
}
