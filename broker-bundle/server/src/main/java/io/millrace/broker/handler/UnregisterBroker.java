package io.millrace.broker.handler;

import io.millrace.broker.control.NodeRemoval;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.UnregisterBrokerRequest;
import org.apache.kafka.common.requests.UnregisterBrokerResponse;

/** Unregisters a node that will not return. */
public final class UnregisterBroker implements Handler {

    private final ClusterMetadata metadata;
    private final IntConsumer removeFromQuorum;
    private final Supplier<Optional<String>> missingMajority;

    /**
     * @param removeFromQuorum removes a node from the metadata quorum
     * @param missingMajority describes what the quorum is waiting for, if it has no leader
     */
    public UnregisterBroker(
            ClusterMetadata metadata, IntConsumer removeFromQuorum, Supplier<Optional<String>> missingMajority) {
        this.missingMajority = missingMajority;
        this.metadata = metadata;
        this.removeFromQuorum = removeFromQuorum;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.UNREGISTER_BROKER;
    }

    @Override
    public Answer handle(Call call) {
        call.checkCluster(AclOperation.ALTER);
        int node = call.as(UnregisterBrokerRequest.class).data().brokerId();
        return () -> {
            UnregisterBrokerResponseData response = new UnregisterBrokerResponseData();
            try {
                metadata.decide(image -> NodeRemoval.of(image, node));
                removeFromQuorum.accept(node);
            } catch (ApiException e) {
                Optional<String> noLeaderReason =
                        e instanceof RetriableException ? missingMajority.get() : Optional.empty();
                // Admin clients retry NOT_CONTROLLER and timeouts, and then report a timeout of their own without this
                // text.
                response.setErrorCode(
                                (noLeaderReason.isPresent() ? Errors.INVALID_REQUEST : Errors.forException(e)).code())
                        .setErrorMessage(noLeaderReason
                                .map(reason -> "node " + metadata.self().id()
                                        + " knows no leader of the metadata quorum: " + reason)
                                .orElse(e.getMessage()));
            }
            return new UnregisterBrokerResponse(response);
        };
    }
}
