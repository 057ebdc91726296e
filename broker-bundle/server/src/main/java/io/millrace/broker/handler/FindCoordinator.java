package io.millrace.broker.handler;

import io.millrace.broker.coordinator.Shards;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import io.millrace.broker.request.NodeAddresses;
import java.util.Optional;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.FindCoordinatorResponseData.Coordinator;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.resource.ResourceType;

/** Tells clients which node coordinates their group or transactional id: the leader of the partition that has its state. */
public final class FindCoordinator implements Handler {

    private static final byte GROUP = 0;
    private static final byte TRANSACTION = 1;

    private final ClusterMetadata metadata;
    private final Shards<?> groups;
    private final Shards<?> transactions;

    public FindCoordinator(ClusterMetadata metadata, Shards<?> groups, Shards<?> transactions) {
        this.metadata = metadata;
        this.groups = groups;
        this.transactions = transactions;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.FIND_COORDINATOR;
    }

    @Override
    public Answer handle(Call call) {
        FindCoordinatorRequestData request = call.as(FindCoordinatorRequest.class).data();
        if (metadata.image().nodes().isEmpty()) {
            return Answer.now(response(call, request));
        }
        // Where the internal topic is still to be created, that takes a moment.
        return () -> response(call, request);
    }

    private FindCoordinatorResponse response(Call call, FindCoordinatorRequestData request) {
        FindCoordinatorResponseData response = new FindCoordinatorResponseData();
        if (call.version() < FindCoordinatorRequest.MIN_BATCHED_VERSION) {
            Coordinator found = find(call, request.keyType(), request.key());
            response.setErrorCode(found.errorCode()).setErrorMessage(found.errorMessage()).setNodeId(found.nodeId()).setHost(found.host()).setPort(found.port());
        } else {
            request.coordinatorKeys().forEach(key -> response.coordinators().add(find(call, request.keyType(), key).setKey(key)));
        }
        return new FindCoordinatorResponse(response);
    }

    private Coordinator find(Call call, byte type, String key) {
        if (type != GROUP && type != TRANSACTION) {
            return answer(Errors.INVALID_REQUEST, Node.noNode());
        }
        if (!call.may(AclOperation.DESCRIBE, type == GROUP ? ResourceType.GROUP : ResourceType.TRANSACTIONAL_ID, key)) {
            return answer(type == GROUP ? Errors.GROUP_AUTHORIZATION_FAILED : Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED, Node.noNode());
        }
        if (metadata.image().nodes().isEmpty()) {
            return answer(Errors.NONE, call.node());
        }
        int leader = metadata.leaderNode((type == GROUP ? groups : transactions).partition(key)).orElse(PartitionState.NO_LEADER);
        Optional<Node> node = NodeAddresses.of(call, metadata.image()).node(leader);
        return node.isPresent() ? answer(Errors.NONE, node.get()) : answer(Errors.COORDINATOR_NOT_AVAILABLE, Node.noNode());
    }

    private static Coordinator answer(Errors error, Node node) {
        return new Coordinator().setErrorCode(error.code()).setErrorMessage(error.message()).setNodeId(node.id()).setHost(node.host()).setPort(node.port());
    }
}
