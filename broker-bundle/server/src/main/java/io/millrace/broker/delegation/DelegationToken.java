package io.millrace.broker.delegation;

import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationToken;
import org.apache.kafka.common.message.DescribeDelegationTokenResponseData.DescribedDelegationTokenRenewer;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * A delegation token, without its HMAC. All times are in milliseconds since the epoch.
 *
 * @param owner the principal that the token's holders act as
 * @param requester the principal that created it
 * @param renewers the principals that may renew it, besides the owner
 * @param maxTimestamp the end of its maximum lifetime, beyond which it cannot be renewed
 */
public record DelegationToken(
        String id,
        KafkaPrincipal owner,
        KafkaPrincipal requester,
        List<KafkaPrincipal> renewers,
        long issuedAt,
        long maxTimestamp,
        long expiresAt) {

    static final String KIND = "delegation-token";
    /** The version of Kafka's message that encodes tokens in the metadata. */
    private static final short VERSION = 3;

    public DelegationToken {
        renewers = List.copyOf(renewers);
    }

    boolean isExpired(long now) {
        return maxTimestamp < now || expiresAt < now;
    }

    boolean isManagedBy(KafkaPrincipal principal) {
        return owner.equals(principal) || renewers.contains(principal);
    }

    /** Whether the principal may describe the token without an ACL. */
    public boolean isVisibleTo(KafkaPrincipal principal) {
        return isManagedBy(principal) || requester.equals(principal);
    }

    DelegationToken withExpiry(long expiry) {
        return new DelegationToken(
                id, owner, requester, renewers, issuedAt, maxTimestamp, Math.min(maxTimestamp, expiry));
    }

    /** Returns the token as it is described to clients, without the HMAC. */
    public DescribedDelegationToken described() {
        return new DescribedDelegationToken()
                .setTokenId(id)
                .setPrincipalType(owner.getPrincipalType())
                .setPrincipalName(owner.getName())
                .setTokenRequesterPrincipalType(requester.getPrincipalType())
                .setTokenRequesterPrincipalName(requester.getName())
                .setRenewers(renewers.stream()
                        .map(renewer -> new DescribedDelegationTokenRenewer()
                                .setPrincipalType(renewer.getPrincipalType())
                                .setPrincipalName(renewer.getName()))
                        .toList())
                .setIssueTimestamp(issuedAt)
                .setMaxTimestamp(maxTimestamp)
                .setExpiryTimestamp(expiresAt);
    }

    ValueSet record() {
        return new ValueSet(KIND, id, MessageUtil.toVersionPrefixedBytes(VERSION, described()));
    }

    ValueSet removal() {
        return new ValueSet(KIND, id, null);
    }

    static DelegationToken read(byte[] value) {
        ByteBuffer bytes = ByteBuffer.wrap(value);
        short version = bytes.getShort();
        DescribedDelegationToken token = new DescribedDelegationToken(new ByteBufferAccessor(bytes), version);
        return new DelegationToken(
                token.tokenId(),
                new KafkaPrincipal(token.principalType(), token.principalName()),
                new KafkaPrincipal(token.tokenRequesterPrincipalType(), token.tokenRequesterPrincipalName()),
                token.renewers().stream()
                        .map(renewer -> new KafkaPrincipal(renewer.principalType(), renewer.principalName()))
                        .toList(),
                token.issueTimestamp(),
                token.maxTimestamp(),
                token.expiryTimestamp());
    }
}
