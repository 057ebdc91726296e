package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateDelegationTokenOptions;
import org.apache.kafka.clients.admin.DescribeDelegationTokenOptions;
import org.apache.kafka.clients.admin.ExpireDelegationTokenOptions;
import org.apache.kafka.clients.admin.RenewDelegationTokenOptions;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenNotFoundException;
import org.apache.kafka.common.errors.DelegationTokenOwnerMismatchException;
import org.apache.kafka.common.errors.SaslAuthenticationException;
import org.apache.kafka.common.errors.UnsupportedByAuthenticationException;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.token.delegation.DelegationToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests delegation tokens with Kafka's own client. */
class DelegationTokenClientsTest {

    private static final KafkaPrincipal ANN = new KafkaPrincipal("User", "ann");
    private static final KafkaPrincipal BOB = new KafkaPrincipal("User", "bob");

    @TempDir
    private Path data;

    private BrokerServer start() {
        return BrokerServer.start(BrokerConfig.with(
                data, Map.of("listeners", "SASL_PLAINTEXT://127.0.0.1:0", "delegation.token.secret.key", "a secret")));
    }

    private static Admin client(BrokerServer broker, String name, String password, boolean byToken) {
        return Admin.create(Map.of(
                "bootstrap.servers",
                broker.advertised(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "SCRAM-SHA-256",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"" + name + "\" password=\""
                        + password + "\"" + (byToken ? " tokenauth=\"true\"" : "") + ";"));
    }

    private static Admin client(BrokerServer broker, DelegationToken token) {
        return client(broker, token.tokenInfo().tokenId(), token.hmacAsBase64String(), true);
    }

    private static List<DelegationToken> visibleTokens(Admin admin) throws Exception {
        return admin.describeDelegationToken(new DescribeDelegationTokenOptions())
                .delegationTokens()
                .get();
    }

    @Test
    void aTokenAuthenticatesAsItsOwnerUntilItExpires() throws Exception {
        DelegationToken token;
        try (BrokerServer broker = start()) {
            broker.access().user("ann", "of-ann");
            broker.access().user("bob", "of-bob");
            broker.access().user("eve", "of-eve");
            try (Admin ann = client(broker, "ann", "of-ann", false)) {
                token = ann.createDelegationToken(new CreateDelegationTokenOptions()
                                .renewers(List.of(BOB))
                                .maxLifetimeMs(3_600_000))
                        .delegationToken()
                        .get();
                assertThat(token.tokenInfo().owner()).isEqualTo(ANN);
                assertThat(token.tokenInfo().maxTimestamp() - token.tokenInfo().issueTimestamp())
                        .isEqualTo(3_600_000);
                assertThat(visibleTokens(ann)).containsExactly(token);
            }
        }
        try (BrokerServer broker = start()) {
            try (Admin delegate = client(broker, token)) {
                assertThat(delegate.describeCluster().clusterId().get()).isEqualTo(broker.clusterId());
                assertThatThrownBy(() -> delegate.createDelegationToken()
                                .delegationToken()
                                .get())
                        .as("a token cannot create other tokens")
                        .hasCauseInstanceOf(UnsupportedByAuthenticationException.class);
            }
            try (Admin guess = client(broker, token.tokenInfo().tokenId(), "guessed", true)) {
                assertThatThrownBy(() -> guess.describeCluster().clusterId().get())
                        .hasCauseInstanceOf(SaslAuthenticationException.class);
            }
            try (Admin eve = client(broker, "eve", "of-eve", false)) {
                assertThat(visibleTokens(eve)).isEmpty();
                assertThatThrownBy(() -> eve.renewDelegationToken(token.hmac())
                                .expiryTimestamp()
                                .get())
                        .hasCauseInstanceOf(DelegationTokenOwnerMismatchException.class);
                assertThatThrownBy(() -> eve.createDelegationToken(new CreateDelegationTokenOptions().owner(ANN))
                                .delegationToken()
                                .get())
                        .hasCauseInstanceOf(DelegationTokenAuthorizationException.class);
            }
            try (Admin bob = client(broker, "bob", "of-bob", false)) {
                long renewed = bob.renewDelegationToken(
                                token.hmac(), new RenewDelegationTokenOptions().renewTimePeriodMs(60_000))
                        .expiryTimestamp()
                        .get();
                assertThat(renewed).isLessThan(token.tokenInfo().expiryTimestamp());
                bob.expireDelegationToken(token.hmac(), new ExpireDelegationTokenOptions().expiryTimePeriodMs(-1))
                        .expiryTimestamp()
                        .get();
                assertThatThrownBy(() -> bob.renewDelegationToken(token.hmac())
                                .expiryTimestamp()
                                .get())
                        .hasCauseInstanceOf(DelegationTokenNotFoundException.class);
            }
            assertRejected(broker, token);
        }
    }

    private static void assertRejected(BrokerServer broker, DelegationToken token) {
        try (Admin admin = client(broker, token)) {
            assertThatThrownBy(() -> admin.describeCluster().clusterId().get())
                    .isInstanceOf(ExecutionException.class)
                    .hasCauseInstanceOf(SaslAuthenticationException.class);
        }
    }

    @Test
    void removingAUserRevokesItsTokens() throws Exception {
        try (BrokerServer broker = start()) {
            broker.access().user("ann", "of-ann");
            DelegationToken token;
            try (Admin ann = client(broker, "ann", "of-ann", false)) {
                token = ann.createDelegationToken().delegationToken().get();
            }
            broker.access().removeUser("ann");
            assertRejected(broker, token);
        }
    }
}
