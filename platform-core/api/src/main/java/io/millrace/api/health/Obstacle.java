package io.millrace.api.health;

/**
 * The reason why a probe fails.
 *
 * @param summary safe for unauthenticated callers: it names no topic, host or user
 * @param detail the full reason for an operator, with names and the fix
 */
public record Obstacle(String summary, String detail) {

    /** Creates an obstacle whose reason contains no names. */
    public static Obstacle of(String reason) {
        return new Obstacle(reason, reason);
    }
}
