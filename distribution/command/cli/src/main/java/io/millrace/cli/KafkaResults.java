package io.millrace.cli;

import io.millrace.launcher.NearestName;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.ExecutionException;
import javax.security.auth.login.LoginException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/** Waits for the results of Kafka requests and translates failures into errors for the user. */
final class KafkaResults {

    private static final int MAX_EDIT_DISTANCE = 2;

    private KafkaResults() {}

    static <T> T await(KafkaFuture<T> future) throws IOException, InterruptedException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw toIOException(e.getCause());
        }
    }

    static IOException toIOException(Throwable failure) {
        if (failure instanceof IOException ioException) {
            return ioException;
        }
        for (Throwable nested = failure; nested != null; nested = nested.getCause()) {
            if (nested instanceof LoginException) {
                return new IOException(
                        "login failed (" + firstLine(nested).strip()
                                + "); check sasl.jaas.config. Kerberos needs a reachable KDC, and a current keytab or a"
                                + " ticket from kinit",
                        nested);
            }
        }
        // A client's constructor wraps the real failure in a generic KafkaException.
        Throwable cause = failure instanceof KafkaException && failure.getCause() instanceof KafkaException inner
                ? inner
                : failure;
        if (cause instanceof TimeoutException) {
            return new IOException(
                    "request timed out (" + firstLine(cause)
                            + "); if the cluster requires TLS or authentication, use --ca and --user, or"
                            + " --client-config",
                    cause);
        }
        if (cause instanceof SslAuthenticationException && cause.getCause() != null) {
            String reason = firstLine(cause.getCause());
            String fix = reason.contains("certificate_required")
                    ? "; add the ssl.keystore.* settings of a client certificate to tls/admin.properties, or to"
                            + " the file of --client-config"
                    : "";
            return new IOException(firstLine(cause) + ": " + reason + fix, cause);
        }
        return new IOException(firstLine(cause), cause);
    }

    static boolean isGroupNotFound(IOException failure) {
        return failure.getCause() instanceof GroupIdNotFoundException;
    }

    private static String firstLine(Throwable failure) {
        return failure.getMessage() == null
                ? failure.getClass().getSimpleName()
                : failure.getMessage().lines().findFirst().orElse("");
    }

    /** @param kind the resource type, such as {@code topic} */
    static IOException notFound(String kind, String name, Collection<String> existing) {
        String nearest = NearestName.of(name, existing);
        return new IOException(kind + " " + name + " does not exist"
                + (nearest != null && NearestName.distance(name, nearest) <= MAX_EDIT_DISTANCE
                        ? "; did you mean " + nearest + "?"
                        : "; 'millrace " + kind + " list' shows the existing " + kind + "s"));
    }
}
