package io.millrace.broker.handler;

import io.millrace.broker.delegation.DelegationToken;
import io.millrace.broker.delegation.DelegationTokens;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.request.Answer;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Handler;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.message.ExpireDelegationTokenRequestData;
import org.apache.kafka.common.message.ExpireDelegationTokenResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.ExpireDelegationTokenRequest;
import org.apache.kafka.common.requests.ExpireDelegationTokenResponse;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Removes a delegation token if the period is negative, and otherwise sets its expiry time. */
final class ExpireDelegationToken implements Handler {

    private final ClusterMetadata metadata;
    private final DelegationTokens tokens;
    private final InstantSource clock;

    ExpireDelegationToken(ClusterMetadata metadata, DelegationTokens tokens, InstantSource clock) {
        this.metadata = metadata;
        this.tokens = tokens;
        this.clock = clock;
    }

    @Override
    public ApiKeys api() {
        return ApiKeys.EXPIRE_DELEGATION_TOKEN;
    }

    @Override
    public Answer handle(Call call) {
        ExpireDelegationTokenRequestData request =
                call.as(ExpireDelegationTokenRequest.class).data();
        KafkaPrincipal requester = TokenRequests.requester(call);
        long period = request.expiryTimePeriodMs();
        AtomicReference<DelegationToken> token = new AtomicReference<>();
        AtomicLong expiry = new AtomicLong();
        metadata.decide(image -> {
            long now = clock.millis();
            if (period < 0) {
                token.set(tokens.findManaged(image, request.hmac(), requester, now));
                expiry.set(now);
                return DelegationTokens.removal(image, token.get(), now);
            }
            token.set(tokens.expire(image, request.hmac(), requester, period, now));
            expiry.set(token.get().expiresAt());
            return DelegationTokens.change(image, token.get(), now);
        });
        call.did("expire delegation token " + token.get().id() + " of "
                + token.get().owner());
        return Answer.now(new ExpireDelegationTokenResponse(
                new ExpireDelegationTokenResponseData().setExpiryTimestampMs(expiry.get())));
    }
}
