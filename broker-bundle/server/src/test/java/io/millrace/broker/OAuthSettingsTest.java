package io.millrace.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.millrace.broker.login.OAuthTokens;
import io.millrace.testing.Suite;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.RsaJsonWebKey;
import org.jose4j.jwk.RsaJwkGenerator;
import org.jose4j.jws.AlgorithmIdentifiers;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** Checks how OAUTHBEARER settings affect which tokens are accepted. Isolated because of Kafka's system property. */
@Tag(Suite.COMPAT)
@Isolated
@Timeout(60)
class OAuthSettingsTest {

    private static final String ALLOWED_URLS = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    private static final String AUDIENCE = "sasl.oauthbearer.expected.audience";
    private static final String ISSUER = "sasl.oauthbearer.expected.issuer";

    @TempDir
    private static Path directory;

    private static RsaJsonWebKey key;
    private static Map<String, String> defaults;

    @BeforeAll
    static void createKeys() throws Exception {
        key = key("first");
        defaults = new HashMap<>(new TestCertificateAuthority(directory).sign("node", "Millrace node"));
        Path jwks = Files.writeString(directory.resolve("jwks.json"), new JsonWebKeySet(key).toJson());
        defaults.putAll(Map.of(
                "listeners",
                "SASL_SSL://127.0.0.1:0",
                "sasl.enabled.mechanisms",
                "OAUTHBEARER",
                "sasl.oauthbearer.jwks.endpoint.url",
                jwks.toUri().toString(),
                AUDIENCE,
                "millrace",
                ISSUER,
                "provider"));
    }

    @AfterEach
    void clearAllowedUrls() {
        System.clearProperty(ALLOWED_URLS);
    }

    @Test
    void anyAudienceIsAcceptedOnlyIfThatIsAllowed() throws Exception {
        String token = token(claims -> claims.setAudience("others"));
        assertThat(tokens(Map.of()).principal(token)).isEmpty();
        assertThatThrownBy(() -> tokens(Map.of(AUDIENCE, ""))).hasMessageContaining("audience");
        assertThat(tokens(Map.of(AUDIENCE, "", "sasl.oauthbearer.allow.unverified.audience", "true"))
                        .principal(token))
                .isPresent();
    }

    @Test
    void anyIssuerIsAcceptedOnlyIfThatIsAllowed() throws Exception {
        String token = token(claims -> claims.setIssuer("others"));
        assertThat(tokens(Map.of()).principal(token)).isEmpty();
        assertThatThrownBy(() -> tokens(Map.of(ISSUER, ""))).hasMessageContaining("issuer");
        assertThat(tokens(Map.of(ISSUER, "", "sasl.oauthbearer.allow.unverified.issuer", "true"))
                        .principal(token))
                .isPresent();
    }

    @Test
    void anExpiredTokenIsAcceptedWithinTheClockSkew() throws Exception {
        String token = token(claims -> claims.setExpirationTimeMinutesInTheFuture(-5));
        assertThat(tokens(Map.of()).principal(token)).isEmpty();
        assertThat(tokens(Map.of("sasl.oauthbearer.clock.skew.seconds", "3600")).principal(token))
                .isPresent();
    }

    @Test
    void theUserComesFromTheConfiguredClaim() throws Exception {
        String token = token(claims -> claims.setStringClaim("login", "bob"));
        assertThat(tokens(Map.of("sasl.oauthbearer.sub.claim.name", "login")).principal(token))
                .map(KafkaPrincipal::getName)
                .contains("bob");
    }

    @Test
    void theConfiguredScopeClaimMustBeWellFormed() throws Exception {
        String token = token(claims -> claims.setStringListClaim("roles", "twice", "twice"));
        assertThat(tokens(Map.of()).principal(token)).isPresent();
        assertThat(tokens(Map.of("sasl.oauthbearer.scope.claim.name", "roles")).principal(token))
                .isEmpty();
    }

    @Test
    void aKeyThatTheProviderWithdrewIsRejectedAfterTheNextRefresh() throws Exception {
        AtomicReference<RsaJsonWebKey> published = new AtomicReference<>(key);
        // Never stopped: the validator polls it until the JVM exits, and must not reach the next user of the port.
        HttpServer provider =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
                    try (exchange) {
                        byte[] keys =
                                new JsonWebKeySet(published.get()).toJson().getBytes(UTF_8);
                        exchange.sendResponseHeaders(200, keys.length);
                        exchange.getResponseBody().write(keys);
                    }
                });
        Thread.ofVirtual().start(provider::start).join();
        OAuthTokens tokens = tokens(Map.of(
                "sasl.oauthbearer.jwks.endpoint.url",
                "http://127.0.0.1:" + provider.getAddress().getPort() + "/",
                "sasl.oauthbearer.jwks.endpoint.refresh.ms",
                "1000"));
        String token = token(_ -> {});
        assertThat(tokens.principal(token)).isPresent();

        published.set(key("second"));
        while (tokens.principal(token).isPresent()) {
            LockSupport.parkNanos(50_000_000);
            assertThat(Thread.interrupted()).as("the test timed out").isFalse();
        }
    }

    private static OAuthTokens tokens(Map<String, String> overrides) {
        Map<String, String> settings = new HashMap<>(defaults);
        settings.putAll(overrides);
        BrokerConfig config = BrokerConfig.with(directory, settings);
        return new Security(config, ClientListener.all(config), () -> null)
                .oauthTokens()
                .orElseThrow();
    }

    private static RsaJsonWebKey key(String id) throws Exception {
        RsaJsonWebKey created = RsaJwkGenerator.generateJwk(2048);
        created.setKeyId(id);
        return created;
    }

    private static String token(Consumer<JwtClaims> change) throws Exception {
        JwtClaims claims = new JwtClaims();
        claims.setSubject("ann");
        claims.setIssuer("provider");
        claims.setAudience("millrace");
        claims.setIssuedAt(NumericDate.fromMilliseconds(System.currentTimeMillis() - 600_000));
        claims.setExpirationTimeMinutesInTheFuture(30);
        change.accept(claims);
        JsonWebSignature signature = new JsonWebSignature();
        signature.setPayload(claims.toJson());
        signature.setKey(key.getPrivateKey());
        signature.setKeyIdHeaderValue(key.getKeyId());
        signature.setAlgorithmHeaderValue(AlgorithmIdentifiers.RSA_USING_SHA256);
        return signature.getCompactSerialization();
    }
}
