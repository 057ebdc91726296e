package io.millrace.groups;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestPartition;
import org.apache.kafka.common.message.OffsetCommitRequestData.OffsetCommitRequestTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestGroup;
import org.apache.kafka.common.message.OffsetFetchRequestData.OffsetFetchRequestTopics;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TaskIds;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatRequest;
import org.apache.kafka.common.requests.ConsumerGroupHeartbeatResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.OffsetCommitRequest;
import org.apache.kafka.common.requests.OffsetFetchRequest;
import org.apache.kafka.common.requests.OffsetFetchResponse;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;

/**
 * A member of a consumer or streams group that sends the requests itself. Unlike a client library, it can freeze with its
 * heartbeats and later go on as if it still owned its partitions. Used by one thread.
 */
final class StormMember {

    static final String TOPIC = "orders";
    static final Duration SESSION = Duration.ofSeconds(6);

    private static final String GROUP = "billing";
    private static final int REBALANCE_TIMEOUT_MS = 300_000;
    private static final int LEAVE_EPOCH = -1;

    /** The last versions that name topics. */
    private static final short OFFSETS_VERSION = 9;

    private static final short FETCH_VERSION = 12;

    /** @param assigned null if unchanged */
    private record Reply(Errors error, int epoch, List<Integer> assigned) {}

    private final String id = Uuid.randomUuid().toString();
    private final boolean streams;
    private final Supplier<MetadataResponseData> metadata;
    private final StormLedger ledger;
    private final Map<Integer, Long> positions = new HashMap<>();
    private Set<Integer> owned = Set.of();
    private int epoch;
    private boolean unanswered;

    StormMember(boolean streams, Supplier<MetadataResponseData> metadata, StormLedger ledger) {
        this.streams = streams;
        this.metadata = metadata;
        this.ledger = ledger;
    }

    /** Reads and commits before the heartbeat, so that a member that was frozen acts on an outdated assignment. */
    void step() {
        for (int partition : owned) {
            try {
                consume(partition);
            } catch (UncheckedIOException _) {
                // A node is down; the next step tries again.
            }
        }
        heartbeat(epoch);
    }

    void leave() {
        own(Set.of(), 0);
        heartbeat(LEAVE_EPOCH);
    }

    private void own(Set<Integer> partitions, long validUntil) {
        owned = partitions;
        positions.keySet().retainAll(partitions);
        ledger.own(id, partitions, validUntil);
    }

    private void heartbeat(int sentEpoch) {
        long validUntil = System.nanoTime() + SESSION.toNanos();
        Reply reply;
        try {
            reply = streams ? streamsHeartbeat(sentEpoch) : consumerHeartbeat(sentEpoch);
        } catch (UncheckedIOException _) {
            return;
        }
        switch (reply.error()) {
            case NONE -> {
                epoch = reply.epoch();
                own(reply.assigned() == null ? owned : Set.copyOf(reply.assigned()), validUntil);
            }
            case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> {
                epoch = 0;
                own(Set.of(), 0);
            }
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> {}
            default -> {
                if (sentEpoch != LEAVE_EPOCH) {
                    ledger.violation("a heartbeat failed with " + reply.error());
                }
            }
        }
    }

    private Reply consumerHeartbeat(int sentEpoch) {
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setMemberEpoch(sentEpoch)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setSubscribedTopicNames(List.of(TOPIC))
                .setTopicPartitions(
                        owned.isEmpty()
                                ? List.of()
                                : List.of(new ConsumerGroupHeartbeatRequestData.TopicPartitions()
                                        .setTopicId(metadata.get()
                                                .topics()
                                                .find(TOPIC)
                                                .topicId())
                                        .setPartitions(List.copyOf(owned))));
        var response = ((ConsumerGroupHeartbeatResponse)
                        toCoordinator(new ConsumerGroupHeartbeatRequest.Builder(request).build()))
                .data();
        return new Reply(
                Errors.forCode(response.errorCode()),
                response.memberEpoch(),
                response.assignment() == null
                        ? null
                        : response.assignment().topicPartitions().stream()
                                .flatMap(topic -> topic.partitions().stream())
                                .toList());
    }

    private Reply streamsHeartbeat(int sentEpoch) {
        var request = new StreamsGroupHeartbeatRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setMemberEpoch(sentEpoch)
                .setProcessId(id)
                .setRebalanceTimeoutMs(REBALANCE_TIMEOUT_MS)
                .setStandbyTasks(List.of())
                .setWarmupTasks(List.of())
                .setActiveTasks(
                        owned.isEmpty()
                                ? List.of()
                                : List.of(new TaskIds().setSubtopologyId("0").setPartitions(List.copyOf(owned))));
        if (sentEpoch == 0) {
            request.setTopology(new Topology()
                    .setSubtopologies(
                            List.of(new Subtopology().setSubtopologyId("0").setSourceTopics(List.of(TOPIC)))));
        }
        boolean mayHaveMissedResponse = unanswered;
        unanswered = true;
        var response = ((StreamsGroupHeartbeatResponse)
                        toCoordinator(new StreamsGroupHeartbeatRequest.Builder(request).build()))
                .data();
        unanswered = response.errorCode() != Errors.NONE.code();
        if (!unanswered && response.activeTasks() == null && mayHaveMissedResponse) {
            // The assignment is sent once, and may have been in a response that was lost. Joining again repeats it.
            return new Reply(Errors.FENCED_MEMBER_EPOCH, 0, null);
        }
        return new Reply(
                Errors.forCode(response.errorCode()),
                response.memberEpoch(),
                response.activeTasks() == null
                        ? null
                        : response.activeTasks().stream()
                                .flatMap(tasks -> tasks.partitions().stream())
                                .toList());
    }

    private void consume(int partition) {
        if (!positions.containsKey(partition) && !fetchPosition(partition)) {
            return;
        }
        FetchRequestData fetch = new FetchRequestData()
                .setTopics(List.of(new FetchRequestData.FetchTopic()
                        .setTopic(TOPIC)
                        .setPartitions(List.of(new FetchRequestData.FetchPartition()
                                .setPartition(partition)
                                .setFetchOffset(positions.get(partition))
                                .setPartitionMaxBytes(1 << 20)))));
        FetchResponse fetched = (FetchResponse) toLeader(TOPIC, partition, new FetchRequest(fetch, FETCH_VERSION));
        for (Record record : FetchResponse.recordsOrFail(
                        fetched.data().responses().getFirst().partitions().getFirst())
                .records()) {
            if (record.offset() >= positions.get(partition)) {
                ledger.read(record.value().getLong());
                positions.put(partition, record.offset() + 1);
            }
        }
        boolean replaced = ledger.isOwnedByAnother(id, partition);
        var commit = new OffsetCommitRequestData()
                .setGroupId(GROUP)
                .setMemberId(id)
                .setGenerationIdOrMemberEpoch(epoch)
                .setTopics(List.of(new OffsetCommitRequestTopic()
                        .setName(TOPIC)
                        .setPartitions(List.of(new OffsetCommitRequestPartition()
                                .setPartitionIndex(partition)
                                .setCommittedOffset(positions.get(partition))))));
        if (toCoordinator(new OffsetCommitRequest(commit, OFFSETS_VERSION))
                .errorCounts()
                .keySet()
                .equals(Set.of(Errors.NONE))) {
            ledger.committed(partition, positions.get(partition));
            if (replaced) {
                ledger.violation(id + " committed an offset of partition " + partition + ", which another member owns");
            }
        }
    }

    private boolean fetchPosition(int partition) {
        long acknowledged = ledger.committed(partition);
        var request = new OffsetFetchRequestData()
                .setGroups(List.of(new OffsetFetchRequestGroup()
                        .setGroupId(GROUP)
                        .setMemberId(id)
                        .setMemberEpoch(epoch)
                        .setTopics(List.of(new OffsetFetchRequestTopics()
                                .setName(TOPIC)
                                .setPartitionIndexes(List.of(partition))))));
        var group = ((OffsetFetchResponse) toCoordinator(
                        OffsetFetchRequest.Builder.forTopicNames(request, false).build(OFFSETS_VERSION)))
                .data()
                .groups()
                .getFirst();
        if (group.errorCode() != Errors.NONE.code()) {
            return false;
        }
        long offset =
                Math.max(0, group.topics().getFirst().partitions().getFirst().committedOffset());
        if (offset < acknowledged) {
            ledger.violation(
                    "the offset of partition " + partition + " went back from " + acknowledged + " to " + offset);
        }
        positions.put(partition, offset);
        return true;
    }

    /** The test gives the offsets topic one partition. */
    private AbstractResponse toCoordinator(AbstractRequest request) {
        return toLeader(Topic.GROUP_METADATA_TOPIC_NAME, 0, request);
    }

    private AbstractResponse toLeader(String topic, int partition, AbstractRequest request) {
        MetadataResponseData cluster = metadata.get();
        var leader = cluster.brokers()
                .find(cluster.topics().find(topic).partitions().get(partition).leaderId());
        if (leader == null) {
            throw new UncheckedIOException(new IOException(topic + "-" + partition + " has no leader"));
        }
        return ExternalCluster.call(leader.port(), request);
    }
}
