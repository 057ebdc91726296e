package io.millrace.broker.writer;

import io.millrace.broker.access.Caller;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.network.LocalConnection;
import io.millrace.broker.request.Brokers;
import java.io.IOException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.resource.ResourceType;

/**
 * Sends a writer's requests: to this node without a socket, to others over the inter-broker connection. Thread-safe.
 */
final class RequestRouter {

    private final ClusterMetadata metadata;
    private final Brokers brokers;
    private final LocalConnection local;
    private final Caller caller;

    /** @param caller the writer's principal; other nodes see only this node as the sender */
    RequestRouter(ClusterMetadata metadata, Brokers brokers, LocalConnection local, Caller caller) {
        this.metadata = metadata;
        this.brokers = brokers;
        this.local = local;
        this.caller = caller;
    }

    /** Returns the leader; {@link PartitionState#NO_LEADER} if there is none or the partition does not exist. */
    int leader(TopicPartition partition) {
        return metadata.leaderNode(partition).orElse(PartitionState.NO_LEADER);
    }

    boolean exists(TopicPartition partition) {
        return metadata.leaderNode(partition).isPresent();
    }

    int self() {
        return metadata.self().id();
    }

    /**
     * Authorizes a request for another node, which will not check the writer's permissions itself.
     *
     * @throws ApiException if the operation is denied
     */
    void authorize(int node, AclOperation operation, ResourceType type, String resource, ApiKeys request) {
        if (node != self()) {
            caller.check(operation, type, resource, request.name);
        }
    }

    /**
     * Blocks for the response. The thread must never be interrupted.
     *
     * @throws IOException if no response arrived; the node may or may not have executed the request
     */
    AbstractResponse send(int node, AbstractRequest request) throws IOException, InterruptedException {
        if (node == PartitionState.NO_LEADER) {
            throw new IOException("the partition has no leader");
        }
        if (node != self()) {
            return brokers.send(node, request);
        }
        LocalConnection.PendingResponse pending;
        synchronized (local) {
            pending = local.serve(request, request.data().size(new ObjectSerializationCache(), request.version()));
        }
        return pending.await();
    }

    void close() {
        local.close();
    }
}
