package io.millrace.remote.group;

import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;

/** Formats errors from a Kafka cluster as one line that includes the fix. */
public final class AccessErrors {

    private AccessErrors() {}

    /** @param permission the permission to name if access is denied, such as {@code READ on group orders} */
    public static String describe(Throwable failure, String permission) {
        return switch (failure) {
            case AuthorizationException _ ->
                "this node's Kafka user lacks the permission " + permission + "; add it with kafka-acls";
            case AuthenticationException e ->
                "authentication with the Kafka cluster failed: " + e.getMessage()
                        + "; correct security.protocol, sasl.* and ssl.*";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
