package io.millrace.broker.handler;

import io.millrace.broker.cluster.QuorumStatus;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Brokers;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.message.DescribeQuorumResponseData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Listener;
import org.apache.kafka.common.message.DescribeQuorumResponseData.Node;
import org.apache.kafka.common.message.DescribeQuorumResponseData.NodeCollection;
import org.apache.kafka.common.message.DescribeQuorumResponseData.PartitionData;
import org.apache.kafka.common.message.DescribeQuorumResponseData.ReplicaState;
import org.apache.kafka.common.message.DescribeQuorumResponseData.TopicData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeQuorumRequest;
import org.apache.kafka.common.requests.DescribeQuorumResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Describes the metadata quorum and each replica's progress. Other nodes forward the request to the quorum's leader.
 */
public final class DescribeQuorum implements Handler {

    /** The name of the controller listener in Kafka's examples. */
    private static final String LISTENER = "CONTROLLER";
    /** The first version with nodes and directory IDs. Earlier versions cannot be serialized with either. */
    private static final short FIRST_WITH_NODES = 2;

    private final int self;
    private final Supplier<QuorumStatus> status;
    private final Brokers brokers;

    public DescribeQuorum(int self, Supplier<QuorumStatus> status, Brokers brokers) {
        this.self = self;
        this.status = status;
        this.brokers = brokers;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_QUORUM;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.DESCRIBE);
        return () -> {
            QuorumStatus quorum = status.get();
            if (quorum.leader() < 0) {
                return new DescribeQuorumResponse(
                        DescribeQuorumRequest.getTopLevelErrorResponse(Errors.NOT_LEADER_OR_FOLLOWER));
            }
            if (quorum.leader() == self) {
                return new DescribeQuorumResponse(data(quorum, call.version() >= FIRST_WITH_NODES));
            }
            try {
                return brokers.send(quorum.leader(), call.as(DescribeQuorumRequest.class));
            } catch (IOException e) {
                throw Errors.NOT_LEADER_OR_FOLLOWER.exception("node " + quorum.leader()
                        + ", the leader of the metadata quorum, does not respond: " + e.getMessage());
            }
        };
    }

    private static DescribeQuorumResponseData data(QuorumStatus quorum, boolean withNodes) {
        List<ReplicaState> voters = new ArrayList<>();
        List<ReplicaState> observers = new ArrayList<>();
        for (QuorumStatus.Replica replica : quorum.replicas()) {
            (replica.isVoter() ? voters : observers)
                    .add(new ReplicaState()
                            .setReplicaId(replica.node())
                            .setReplicaDirectoryId(withNodes ? replica.id() : Uuid.ZERO_UUID)
                            .setLogEndOffset(replica.lastIndex())
                            .setLastFetchTimestamp(replica.lastContact())
                            .setLastCaughtUpTimestamp(replica.lastCaughtUp()));
        }
        PartitionData partition = new PartitionData()
                .setPartitionIndex(0)
                .setLeaderId(quorum.leader())
                .setLeaderEpoch((int) quorum.term())
                .setHighWatermark(quorum.appliedIndex())
                .setCurrentVoters(voters)
                .setObservers(observers);
        return new DescribeQuorumResponseData()
                .setNodes(withNodes ? nodes(quorum) : new NodeCollection())
                .setTopics(List.of(new TopicData()
                        .setTopicName(Topic.CLUSTER_METADATA_TOPIC_NAME)
                        .setPartitions(List.of(partition))));
    }

    private static NodeCollection nodes(QuorumStatus quorum) {
        NodeCollection nodes = new NodeCollection();
        for (QuorumStatus.Replica replica : quorum.replicas()) {
            // A node that has lost its disk is listed twice for a while.
            if (replica.isVoter() && !replica.address().isEmpty() && nodes.find(replica.node()) == null) {
                Node node = new Node().setNodeId(replica.node());
                node.listeners()
                        .add(new Listener()
                                .setName(LISTENER)
                                .setHost(Utils.getHost(replica.address()))
                                .setPort(Utils.getPort(replica.address())));
                nodes.add(node);
            }
        }
        return nodes;
    }
}
