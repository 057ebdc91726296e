package io.millrace.kernel.access;

import io.millrace.api.broker.Access;
import io.millrace.api.http.HttpError;
import io.millrace.api.http.Permission;
import io.millrace.kernel.session.Sessions;
import io.millrace.kernel.session.Sessions.Session;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLSession;

/**
 * Authenticates and authorizes REST requests. Clients send a password or a token; browsers log in once and get a
 * session. The command line uses a secret from the data directory, since access to that directory already gives full
 * control. Thread-safe.
 */
public final class RestAuthorizer {

    /** Allows every request. */
    public static final RestAuthorizer UNSECURED = new RestAuthorizer(null, "", null, null);

    private static final String SECRET_FILE = "rest.secret";
    private static final String USER = "User:";
    private static final String ANONYMOUS = USER + "ANONYMOUS";
    /** The principal of a client that presents the secret file. */
    private static final String OPERATOR = "Platform:operator";

    private static final String NODE = "Platform:node";
    private static final String BASIC = "basic ";
    private static final String BEARER = "bearer ";
    /** Slows down password guessing. */
    private static final long FAILURE_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Null on an unsecured node. */
    private final Access access;

    private final String secret;
    /** Guarded by itself. */
    private final Sessions sessions;

    private final SessionCookie cookie;

    private RestAuthorizer(Access access, String secret, Sessions sessions, SessionCookie cookie) {
        this.access = access;
        this.secret = secret;
        this.sessions = sessions;
        this.cookie = cookie;
    }

    /**
     * @param access      null without a broker
     * @param run         the directory for the running process's files
     * @param isEncrypted whether clients connect over TLS only
     * @param idle        the idle timeout of a browser session
     */
    public static RestAuthorizer of(Access access, Path run, boolean isEncrypted, Duration idle) throws IOException {
        Path file = run.resolve(SECRET_FILE);
        Files.deleteIfExists(file);
        if (access == null || !access.isClosed()) {
            return UNSECURED;
        }
        SecureRandom source = new SecureRandom();
        byte[] random = new byte[32];
        source.nextBytes(random);
        String secret = HexFormat.of().formatHex(random);
        FileAttribute<?>[] ownerOnly =
                FileSystems.getDefault().supportedFileAttributeViews().contains("posix")
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0];
        Files.createDirectories(run);
        Files.writeString(Files.createFile(file, ownerOnly), secret);
        return new RestAuthorizer(
                access,
                secret,
                new Sessions(idle.toNanos(), source),
                new SessionCookie(
                        "millrace-"
                                + Integer.toHexString(
                                        run.toAbsolutePath().normalize().hashCode()),
                        isEncrypted));
    }

    public boolean isSecured() {
        return access != null;
    }

    /** Whether the TLS peer is another node of the cluster. */
    public boolean isNode(SSLSession session) {
        return access != null && access.isNode(session);
    }

    /** Audits another node's request and never denies it: that node has authorized it. See {@link #authorize}. */
    public void auditNodeRequest(Permission permission, String method, List<String> path, String host) {
        if (permission.operation() != null) {
            allows(NODE, host, permission, method, path);
        }
    }

    /** Whether the principal has an ACL for the permission, which must name an operation. */
    public boolean allows(String principal, String host, Permission permission, String method, List<String> path) {
        return access.allows(principal, host, Access.Wish.ofCluster(permission.operation()), request(method, path));
    }

    private static String request(String method, List<String> path) {
        return method + " /" + String.join("/", path);
    }

    /** Returns the operation as Kafka's tools spell it, such as DescribeConfigs. */
    private static String displayName(Permission permission) {
        return Stream.of(permission.operation().split("_"))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }

    /**
     * @param method  GET for HEAD
     * @param path    decoded segments
     * @param headers names in lower case
     * @param host    the client's address
     * @return the principal; empty on an unsecured node
     * @throws HttpError if authentication or authorization fails
     */
    public Optional<String> authorize(
            Permission permission, String method, List<String> path, Map<String, String> headers, String host) {
        if (access == null) {
            return Optional.empty();
        }
        if (permission == Permission.NONE) {
            return Optional.of(ANONYMOUS);
        }
        String principal = authenticate(method, headers, host);
        String request = request(method, path);
        if (permission == Permission.AUTHENTICATED
                ? principal.equals(ANONYMOUS)
                : !allows(principal, host, permission, method, path)) {
            throw principal.equals(ANONYMOUS)
                    ? new HttpError(
                            401, request + " requires authentication; send a user name and password (HTTP Basic)")
                    : new HttpError(
                            403,
                            principal + " may not " + request + "; it requires the " + displayName(permission)
                                    + " permission on the cluster");
        }
        return Optional.of(principal);
    }

    private String authenticate(String method, Map<String, String> headers, String host) {
        String authorization = headers.get("authorization");
        if (authorization == null) {
            Optional<String> user = user(headers);
            // CSRF protection: browsers send the origin of a modifying request, and the listener has checked it.
            if (user.isPresent()
                    && !method.equals("GET")
                    && !headers.containsKey("origin")
                    && !"same-origin".equals(headers.get("sec-fetch-site"))) {
                throw new HttpError(
                        403,
                        "the session cookie is valid only for the web console, and this request has no Origin header;"
                                + " send a user name and password (HTTP Basic)");
            }
            return user.map(name -> USER + name).orElse(ANONYMOUS);
        }
        if (startsWith(authorization, BEARER)) {
            String token = authorization.substring(BEARER.length()).strip();
            return MessageDigest.isEqual(
                            token.getBytes(StandardCharsets.UTF_8), secret.getBytes(StandardCharsets.UTF_8))
                    ? OPERATOR
                    : access.logInByToken(token, host).orElseThrow(() -> unauthorized("the token is not valid"));
        }
        if (!startsWith(authorization, BASIC)) {
            throw unauthorized(
                    "unsupported authentication scheme; send a user name and password (HTTP Basic) or a token"
                            + " (Bearer)");
        }
        String[] credentials =
                decode(authorization.substring(BASIC.length()).strip()).split(":", 2);
        Optional<String> principal =
                credentials.length < 2 ? Optional.empty() : access.logIn(credentials[0], credentials[1], host);
        return principal.orElseThrow(() -> unauthorized("wrong user name or password"));
    }

    /** Returns the session's user, unless the password has changed since the login. */
    Optional<String> user(Map<String, String> headers) {
        return access == null
                ? Optional.empty()
                : cookie.read(headers)
                        .flatMap(this::session)
                        .filter(session -> session.stamp().equals(access.stamp(session.user())))
                        .map(Session::user);
    }

    private Optional<Session> session(String sessionSecret) {
        synchronized (sessions) {
            return sessions.find(sessionSecret, System.nanoTime());
        }
    }

    /**
     * @return the headers that set the session cookie
     * @throws HttpError if the password is wrong
     */
    Map<String, String> beginSession(String user, String password, String host) {
        String stamp = access.stamp(user);
        if (access.logIn(user, password, host).isEmpty()) {
            throw unauthorized("wrong user name or password");
        }
        synchronized (sessions) {
            return cookie.set(sessions.begin(user, stamp, System.nanoTime()));
        }
    }

    /** @return the headers that clear the session cookie */
    Map<String, String> endSession(Map<String, String> headers) {
        if (access == null) {
            return Map.of();
        }
        synchronized (sessions) {
            cookie.read(headers).ifPresent(sessions::end);
        }
        return cookie.clear();
    }

    private static boolean startsWith(String authorization, String scheme) {
        return authorization.regionMatches(true, 0, scheme, 0, scheme.length());
    }

    private static String decode(String base64) {
        try {
            return new String(Base64.getDecoder().decode(base64), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw unauthorized("malformed Authorization header; HTTP Basic needs '" + BASIC.strip()
                    + "', a space, and NAME:PASSWORD in Base64");
        }
    }

    private static HttpError unauthorized(String reason) {
        LockSupport.parkNanos(FAILURE_DELAY_NANOS);
        return new HttpError(401, reason);
    }
}
