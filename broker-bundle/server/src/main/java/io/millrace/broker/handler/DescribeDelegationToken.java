package io.millrace.broker.handler;

import io.millrace.broker.delegation.DelegationToken;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.time.InstantSource;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.DescribeDelegationTokenRequestData.DescribeDelegationTokenOwner;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.DescribeDelegationTokenRequest;
import org.apache.kafka.common.requests.DescribeDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Describes the requester's own tokens and those that ACLs let it see. Includes the HMACs, as Kafka does. */
final class DescribeDelegationToken implements Handler {

    private final ClusterMetadata metadata;
    private final DelegationTokens tokens;
    private final InstantSource clock;

    DescribeDelegationToken(ClusterMetadata metadata, DelegationTokens tokens, InstantSource clock) {
        this.metadata = metadata;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.DESCRIBE_DELEGATION_TOKEN;
    }

    @Override
    public Answer handle(Call call) {
        KafkaPrincipal requester = TokenRequests.requester(call);
        tokens.checkEnabled();
        List<DescribeDelegationTokenOwner> requestedOwners =
                call.as(DescribeDelegationTokenRequest.class).data().owners();
        List<KafkaPrincipal> owners = requestedOwners == null
                ? null
                : requestedOwners.stream()
                        .map(owner -> new KafkaPrincipal(owner.principalType(), owner.principalName()))
                        .toList();
        DescribeDelegationTokenResponseData response = new DescribeDelegationTokenResponseData();
        for (DelegationToken token : tokens.all(metadata.image(), clock.millis())) {
            boolean isRequested = owners == null || owners.contains(token.owner());
            if (isRequested
                    && (token.isVisibleTo(requester)
                            || call.may(AclOperation.DESCRIBE, ResourceType.DELEGATION_TOKEN, token.id())
                            || call.may(
                                    AclOperation.DESCRIBE_TOKENS,
                                    ResourceType.USER,
                                    token.owner().toString()))) {
                response.tokens().add(token.described().setHmac(tokens.hmac(token.id())));
            }
        }
        return Answer.now(new DescribeDelegationTokenResponse(response));
    }
}
