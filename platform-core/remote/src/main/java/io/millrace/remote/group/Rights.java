package io.millrace.remote.group;

import org.apache.kafka.common.errors.AuthenticationException;
import org.apache.kafka.common.errors.AuthorizationException;

/** Formats errors from a Kafka cluster as one line that includes the fix. */
public final class Rights {

    private Rights() {}

    /** @param permission the permission to name if access is denied, such as {@code READ on group orders} */
    public static String told(Throwable failure, String needed) {
        return switch (failure) {
            case AuthorizationException _ -> "this node's Kafka user lacks the permission " + needed + "; add it with kafka-acls";
            case AuthenticationException refused -> "authentication with the Kafka cluster failed: " + refused.getMessage()
                    + "; correct security.protocol, sasl.* and ssl.*";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
