package io.millrace.broker.handler;

import io.millrace.broker.delegation.DelegationToken;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.RenewDelegationTokenRequestData;
import org.apache.kafka.common.message.RenewDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.RenewDelegationTokenRequest;
import org.apache.kafka.common.requests.RenewDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Renews a delegation token for its owner or one of its renewers. */
final class RenewDelegationToken implements Handler {

    private final ClusterMetadata metadata;
    private final DelegationTokens tokens;
    private final InstantSource clock;

    RenewDelegationToken(ClusterMetadata metadata, DelegationTokens tokens, InstantSource clock) {
        this.metadata = metadata;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.RENEW_DELEGATION_TOKEN;
    }

    @Override
    public Answer handle(Call call) {
        RenewDelegationTokenRequestData request =
                call.as(RenewDelegationTokenRequest.class).data();
        KafkaPrincipal requester = TokenRequests.requester(call);
        AtomicReference<DelegationToken> renewed = new AtomicReference<>();
        metadata.decide(image -> {
            long now = clock.millis();
            renewed.set(tokens.renew(image, request.hmac(), requester, request.renewPeriodMs(), now));
            return DelegationTokens.change(image, renewed.get(), now);
        });
        call.did("renew delegation token " + renewed.get().id() + " of "
                + renewed.get().owner());
        return Answer.now(new RenewDelegationTokenResponse(new RenewDelegationTokenResponseData()
                .setExpiryTimestampMs(renewed.get().expiresAt())));
    }
}
