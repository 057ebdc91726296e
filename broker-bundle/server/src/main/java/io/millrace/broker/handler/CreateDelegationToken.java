package io.millrace.broker.handler;

import io.millrace.broker.delegation.DelegationToken;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.nio.ByteBuffer;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.CreateDelegationTokenRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.CreateDelegationTokenRequest;
import org.apache.kafka.common.requests.CreateDelegationTokenResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Creates a delegation token for the requester or, with the CREATE_TOKENS permission, for another user. */
final class CreateDelegationToken implements Handler {

    private final ClusterMetadata metadata;
    private final DelegationTokens tokens;
    private final InstantSource clock;

    CreateDelegationToken(ClusterMetadata metadata, DelegationTokens tokens, InstantSource clock) {
        this.metadata = metadata;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.CREATE_DELEGATION_TOKEN;
    }

    @Override
    public Answer handle(Call call) {
        CreateDelegationTokenRequestData request =
                call.as(CreateDelegationTokenRequest.class).data();
        KafkaPrincipal requester = TokenRequests.requester(call);
        String ownerName = request.ownerPrincipalName();
        KafkaPrincipal owner = ownerName == null || ownerName.isEmpty()
                ? requester
                : new KafkaPrincipal(request.ownerPrincipalType(), ownerName);
        if (!owner.equals(requester)) {
            call.check(AclOperation.CREATE_TOKENS, ResourceType.USER, owner.toString());
        }
        List<KafkaPrincipal> renewers = request.renewers().stream()
                .map(renewer -> new KafkaPrincipal(renewer.principalType(), renewer.principalName()))
                .toList();
        String id = Uuid.randomUuid().toString();
        AtomicReference<DelegationToken> created = new AtomicReference<>();
        metadata.decide(image -> {
            long now = clock.millis();
            created.set(tokens.create(image, id, owner, requester, renewers, request.maxLifetimeMs(), now));
            return DelegationTokens.change(image, created.get(), now);
        });
        DelegationToken token = created.get();
        call.did("make delegation token " + id + " of " + owner);
        return Answer.now(CreateDelegationTokenResponse.prepareResponse(
                call.version(),
                0,
                Errors.NONE,
                owner,
                requester,
                token.issuedAt(),
                token.expiresAt(),
                token.maxTimestamp(),
                id,
                ByteBuffer.wrap(tokens.hmac(id))));
    }
}
