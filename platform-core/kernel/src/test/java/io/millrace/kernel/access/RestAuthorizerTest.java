package io.millrace.kernel.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.Access;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Permission;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RestAuthorizerTest {

    @TempDir
    private Path run;

    private RestAuthorizer authorizer;
    private final Map<String, String> stamps = new HashMap<>();

    /** Each user is named after its only allowed operation; root may do everything. Every password is "right". */
    private record Users(Map<String, String> stamps) implements Access {

        @Override
        public String stamp(String user) {
            return stamps.getOrDefault(user, "of " + user);
        }

        @Override
        public boolean isClosed() {
            return true;
        }

        @Override
        public Optional<String> logIn(String user, String password, String host) {
            return password.equals("right") ? Optional.of("User:" + user) : Optional.empty();
        }

        @Override
        public Optional<String> logInByToken(String token, String host) {
            return token.startsWith("of-") ? Optional.of("User:" + token.substring(3)) : Optional.empty();
        }

        @Override
        public boolean allows(String principal, String host, Wish action, String request) {
            return principal.equals("User:root")
                    || principal.equals("Platform:operator")
                    || principal.equals("User:" + action.operation());
        }

        @Override
        public SSLContext encryption() {
            throw new IllegalStateException("there is no certificate");
        }

        @Override
        public Set<String> users() {
            return Set.of();
        }

        @Override
        public void user(String name, String password) {
            throw new IllegalArgumentException(name);
        }

        @Override
        public void allow(String user, List<Wish> actions) {
            throw new IllegalArgumentException(user);
        }

        @Override
        public boolean removeUser(String name) {
            return false;
        }
    }

    @BeforeEach
    void secure() throws IOException {
        authorizer = RestAuthorizer.of(new Users(stamps), run, true, Duration.ofHours(1));
    }

    private void request(Permission permission, String authorization) {
        authorizer.authorize(
                permission,
                "GET",
                List.of("some"),
                authorization == null ? Map.of() : Map.of("authorization", authorization),
                "127.0.0.1");
    }

    private static String basic(String user, String password) {
        return "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(StandardCharsets.UTF_8));
    }

    @ParameterizedTest
    @EnumSource
    void aPermissionAdmitsExactlyItsHolders(Permission permission) {
        if (permission == Permission.NONE) {
            assertThatCode(() -> request(permission, null)).doesNotThrowAnyException();
            return;
        }
        assertThatThrownBy(() -> request(permission, null))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(401));
        if (permission == Permission.AUTHENTICATED) {
            assertThatCode(() -> request(permission, basic("nobody", "right"))).doesNotThrowAnyException();
            return;
        }
        assertThatThrownBy(() -> request(permission, basic("nobody", "right")))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(403));
        assertThatCode(() -> request(permission, basic(permission.operation(), "right")))
                .doesNotThrowAnyException();
        assertThatCode(() -> request(permission, basic("root", "right"))).doesNotThrowAnyException();
    }

    private Optional<String> browse(String method, String path, Map<String, String> headers) {
        return authorizer.authorize(
                path.equals("status") ? Permission.VIEW : Permission.ADMINISTER,
                method,
                List.of(path.split("/")),
                headers,
                "127.0.0.1");
    }

    private static String cookie(Map<String, String> response) {
        return response.get("Set-Cookie").split(";")[0];
    }

    @Test
    void aSessionLastsUntilLogoutOrAPasswordChange() {
        Map<String, String> sessionHeaders = authorizer.beginSession("DESCRIBE", "right", "127.0.0.1");
        assertThat(sessionHeaders.get("Set-Cookie")).contains("HttpOnly", "SameSite=Strict", "Secure");
        Map<String, String> headers = Map.of("cookie", "other=1; " + cookie(sessionHeaders));
        assertThat(browse("GET", "status", headers)).contains("User:DESCRIBE");
        assertThatThrownBy(() -> browse("GET", "users", headers))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(403));
        stamps.put("DESCRIBE", "another");
        assertThatThrownBy(() -> browse("GET", "status", headers))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(401));

        Map<String, String> again = Map.of("cookie", cookie(authorizer.beginSession("DESCRIBE", "right", "127.0.0.1")));
        assertThat(browse("GET", "status", again)).contains("User:DESCRIBE");
        authorizer.endSession(again);
        assertThatThrownBy(() -> browse("GET", "status", again)).isInstanceOf(HttpError.class);
        assertThatThrownBy(() -> authorizer.beginSession("DESCRIBE", "wrong", "127.0.0.1"))
                .isInstanceOf(HttpError.class);
    }

    @Test
    void aModifyingRequestWithASessionNeedsAnOrigin() {
        String cookie = cookie(authorizer.beginSession("root", "right", "127.0.0.1"));
        assertThatThrownBy(() -> browse("DELETE", "plugins/some", Map.of("cookie", cookie)))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(403));
        // The listener checks the origin's value earlier.
        assertThatCode(() ->
                        browse("DELETE", "plugins/some", Map.of("cookie", cookie, "origin", "https://localhost:8083")))
                .doesNotThrowAnyException();
    }

    @Test
    void aTokenAuthenticatesLikeAPassword() {
        assertThatCode(() -> request(Permission.VIEW, "Bearer of-DESCRIBE")).doesNotThrowAnyException();
        assertThatThrownBy(() -> request(Permission.VIEW, "Bearer of-nobody"))
                .isInstanceOfSatisfying(
                        HttpError.class, e -> assertThat(e.status()).isEqualTo(403));
    }

    @Test
    void aWrongPasswordIsRejected() {
        for (String wrong :
                List.of(basic("root", "wrong"), "Basic !", "Basic cm9vdA==", "Digest x", "Bearer x", "Bearer ")) {
            assertThatThrownBy(() -> request(Permission.VIEW, wrong))
                    .as(wrong)
                    .isInstanceOfSatisfying(
                            HttpError.class, e -> assertThat(e.status()).isEqualTo(401));
        }
    }

    @Test
    void theSecretInTheDataDirectoryAuthenticatesTheOperator() throws IOException {
        Path secret = run.resolve("rest.secret");
        assertThatCode(() -> request(Permission.ADMINISTER, "Bearer " + Files.readString(secret)))
                .doesNotThrowAnyException();
        assertThat(Files.getPosixFilePermissions(secret)).hasToString("[OWNER_READ, OWNER_WRITE]");
    }
}
