package io.millrace.proxy;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.LeaderNotAvailableException;
import org.apache.kafka.common.errors.NetworkException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ShareGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ShareGroupHeartbeatResponse;

/**
 * A member of a share group that only sends heartbeats. That makes the coordinator initialize the topic's partitions,
 * and refuse resets. Its assignment is ignored: a receive must find the records of every partition. Not thread-safe.
 */
final class QueueMembership implements AutoCloseable {

    /** The partitions that one broker leads. */
    record Leader(Node node, Uuid topicId, List<Integer> partitions) {}

    private final BrokerClient client;
    private final String group;
    private final String topic;
    private final String id = Uuid.randomUuid().toString();
    private List<Node> brokers = List.of();
    private Node coordinator;
    private int epoch;
    private boolean assigned;

    QueueMembership(Map<String, String> settings, String group, String topic) {
        this.client = new BrokerClient(settings);
        this.group = group;
        this.topic = topic;
    }

    /**
     * Looks up the topic's leaders, and sends a heartbeat.
     *
     * @return empty until the group has initialized the topic
     * @throws org.apache.kafka.common.KafkaException if either fails
     */
    List<Leader> refresh() {
        List<Leader> leaders = leaders();
        if (coordinator == null) {
            var request = new FindCoordinatorRequestData().setCoordinatorKeys(List.of(group));
            var found = ((FindCoordinatorResponse)
                            client.send(leaders.getFirst().node, new FindCoordinatorRequest.Builder(request)))
                    .coordinators()
                    .getFirst();
            check(found.errorCode(), null, "group " + group);
            coordinator = new Node(found.nodeId(), found.host(), found.port());
        }
        heartbeat();
        return assigned ? leaders : List.of();
    }

    private List<Leader> leaders() {
        MetadataResponse metadata = metadata();
        brokers = List.copyOf(metadata.brokers());
        var described = metadata.topicMetadata().iterator().next();
        if (described.error() == Errors.TOPIC_AUTHORIZATION_FAILED) {
            throw new TopicAuthorizationException("Not authorized to read topic " + topic);
        }
        if (described.error() == Errors.UNKNOWN_TOPIC_OR_PARTITION) {
            throw new UnknownTopicOrPartitionException("topic " + topic + " does not exist; create it first");
        }
        check(described.error().code(), null, "topic " + topic);
        Map<Node, List<Integer>> led = new LinkedHashMap<>();
        described
                .partitionMetadata()
                .forEach(partition -> partition
                        .leaderId
                        .map(metadata.brokersById()::get)
                        .ifPresent(node -> led.computeIfAbsent(node, _ -> new ArrayList<>())
                                .add(partition.partition())));
        if (led.isEmpty()) {
            throw new LeaderNotAvailableException("no partition of topic " + topic + " has a leader");
        }
        return led.entrySet().stream()
                .map(entry -> new Leader(
                        entry.getKey(),
                        described.topicId(),
                        entry.getValue().stream().sorted().toList()))
                .toList();
    }

    private MetadataResponse metadata() {
        NetworkException failure = null;
        for (Node node : brokers.isEmpty() ? client.bootstrapNodes() : brokers) {
            try {
                return (MetadataResponse) client.send(node, new MetadataRequest.Builder(List.of(topic), false));
            } catch (NetworkException e) {
                failure = e;
            }
        }
        brokers = List.of();
        throw failure;
    }

    private void heartbeat() {
        Node to = coordinator;
        coordinator = null;
        var response = ((ShareGroupHeartbeatResponse) client.send(to, heartbeat(epoch))).data();
        if (response.errorCode() == Errors.UNKNOWN_MEMBER_ID.code()
                || response.errorCode() == Errors.FENCED_MEMBER_EPOCH.code()) {
            epoch = 0;
            return;
        }
        check(response.errorCode(), response.errorMessage(), "group " + group);
        coordinator = to;
        epoch = response.memberEpoch();
        assigned |= response.assignment() != null
                && !response.assignment().topicPartitions().isEmpty();
    }

    private ShareGroupHeartbeatRequest.Builder heartbeat(int memberEpoch) {
        return new ShareGroupHeartbeatRequest.Builder(new ShareGroupHeartbeatRequestData()
                .setGroupId(group)
                .setMemberId(id)
                .setMemberEpoch(memberEpoch)
                .setSubscribedTopicNames(memberEpoch == 0 ? List.of(topic) : null));
    }

    private static void check(short code, String message, String subject) {
        Errors error = Errors.forCode(code);
        if (error != Errors.NONE) {
            throw error.exception(subject + ": " + (message == null ? error.message() : message));
        }
    }

    /** Leaves the group. */
    @Override
    public void close() {
        try (client) {
            if (coordinator != null) {
                client.send(coordinator, heartbeat(ShareGroupHeartbeatRequest.LEAVE_GROUP_MEMBER_EPOCH));
            }
        } catch (NetworkException _) {
            // The coordinator removes the member when its session times out.
        }
    }
}
