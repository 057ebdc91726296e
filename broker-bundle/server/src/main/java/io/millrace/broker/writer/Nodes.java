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

/** Whom a writer asks: this node without a socket, and others as one node asks another. Thread-safe. */
final class Nodes {

    private final ClusterMetadata metadata;
    private final Brokers others;
    private final LocalConnection here;
    private final Caller caller;

    /** @param caller as whom the writer works, also where another node only sees that this one asks */
    Nodes(ClusterMetadata metadata, Brokers others, LocalConnection here, Caller caller) {
        this.metadata = metadata;
        this.others = others;
        this.here = here;
        this.caller = caller;
    }

    /** Who leads a partition; {@link PartitionState#NO_LEADER} if nobody does, or there is no such partition. */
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
     * Checks a right that another node will not ask for.
     *
     * @throws ApiException if the writer does not have it
     */
    void check(int node, AclOperation wish, ResourceType type, String resource, ApiKeys request) {
        if (node != self()) {
            caller.check(wish, type, resource, request.name);
        }
    }

    /** Blocks for the response. The thread must never be interrupted. @throws IOException if none came: then it is unknown whether the node did what was asked */
    AbstractResponse ask(int node, AbstractRequest request) throws IOException, InterruptedException {
        if (node == PartitionState.NO_LEADER) {
            throw new IOException("nobody leads the partition");
        }
        if (node != self()) {
            return others.ask(node, request);
        }
        LocalConnection.Reply reply;
        synchronized (here) {
            reply = here.serve(request, request.data().size(new ObjectSerializationCache(), request.version()));
        }
        return reply.await();
    }

    void close() {
        here.close();
    }
}
