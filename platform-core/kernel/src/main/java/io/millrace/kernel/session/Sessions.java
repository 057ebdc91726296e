package io.millrace.kernel.session;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Browser sessions, looked up by their secret. A session expires after the idle timeout or after 12 hours. The least
 * recently used one is evicted when its user, or the node, has too many. Times are {@link System#nanoTime} values. Not
 * thread-safe.
 */
public final class Sessions {

    static final int MAX_SESSIONS = 1_000;
    static final int MAX_SESSIONS_PER_USER = 20;
    static final long MAX_AGE_NANOS = TimeUnit.HOURS.toNanos(12);
    private static final int SECRET_BYTES = 32;

    /**
     * One user's session in one browser.
     *
     * @param user  the user name, without the principal type
     * @param stamp the user's credential version at login; the session is invalid once it changes
     */
    public record Session(String user, String stamp, long createdAt, long lastUsedAt) {}

    private final long idleTimeoutNanos;
    private final RandomGenerator random;
    /** Keyed by the secret's hash, to prevent timing attacks on the lookup. Least recently used first. */
    private final Map<String, Session> sessions = new LinkedHashMap<>(16, 0.75f, true);

    /** @param random must be cryptographically secure */
    public Sessions(long idleTimeoutNanos, RandomGenerator random) {
        this.idleTimeoutNanos = idleTimeoutNanos;
        this.random = random;
    }

    /** @return the new session's secret, which is a valid cookie value */
    public String begin(String user, String stamp, long now) {
        sessions.values().removeIf(session -> isExpired(session, now));
        List<String> userSessions = new ArrayList<>();
        sessions.forEach((id, session) -> {
            if (session.user().equals(user)) {
                userSessions.add(id);
            }
        });
        if (userSessions.size() >= MAX_SESSIONS_PER_USER) {
            sessions.remove(userSessions.getFirst());
        } else if (sessions.size() >= MAX_SESSIONS) {
            sessions.remove(sessions.keySet().iterator().next());
        }
        byte[] bytes = new byte[SECRET_BYTES];
        random.nextBytes(bytes);
        String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
        sessions.put(id(secret), new Session(user, stamp, now, now));
        return secret;
    }

    /** Looks up a session and resets its idle timer. */
    public Optional<Session> find(String secret, long now) {
        String id = id(secret);
        Session session = sessions.get(id);
        if (session == null || isExpired(session, now)) {
            sessions.remove(id);
            return Optional.empty();
        }
        sessions.put(id, new Session(session.user(), session.stamp(), session.createdAt(), now));
        return Optional.of(session);
    }

    public void end(String secret) {
        sessions.remove(id(secret));
    }

    int count() {
        return sessions.size();
    }

    private boolean isExpired(Session session, long now) {
        return now - session.lastUsedAt() > idleTimeoutNanos || now - session.createdAt() > MAX_AGE_NANOS;
    }

    private static String id(String secret) {
        try {
            return Base64.getEncoder()
                    .encodeToString(
                            MessageDigest.getInstance("SHA-256").digest(secret.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }
}
