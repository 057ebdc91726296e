package io.millrace.cli;

import io.millrace.launcher.NearestName;
import java.io.IOException;
import java.util.Collection;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TimeoutException;

/** Waits for what a Kafka cluster answers, and tells failures as people can use them. */
final class Answers {

    private static final int MISTAKES = 2;

    private Answers() {}

    static <T> T of(KafkaFuture<T> answer) throws IOException, InterruptedException {
        try {
            return answer.get();
        } catch (ExecutionException failed) {
            throw told(failed.getCause());
        }
    }

    static IOException told(Throwable failure) {
        if (failure instanceof IOException told) {
            return told;
        }
        // Of the two the client's own constructor throws the outer one, which says nothing.
        Throwable cause = failure instanceof KafkaException && failure.getCause() instanceof KafkaException inner ? inner : failure;
        if (cause instanceof TimeoutException) {
            return new IOException("no answer in time (" + firstLine(cause) + "); if the cluster requires TLS or a login, give --ca and --user, or --client-config", cause);
        }
        if (cause instanceof SslAuthenticationException && cause.getCause() != null) {
            return new IOException(firstLine(cause) + ": " + firstLine(cause.getCause()), cause);
        }
        return new IOException(firstLine(cause), cause);
    }

    static boolean isNoGroup(IOException failure) {
        return failure.getCause() instanceof GroupIdNotFoundException;
    }

    private static String firstLine(Throwable failure) {
        return failure.getMessage() == null ? failure.getClass().getSimpleName() : failure.getMessage().lines().findFirst().orElse("");
    }

    /** @param kind such as topic */
    static IOException absent(String kind, String name, Collection<String> known) {
        String nearest = NearestName.of(name, known);
        return new IOException("there is no " + kind + " " + name + (nearest != null && NearestName.distance(name, nearest) <= MISTAKES
                ? "; is " + nearest + " meant?" : "; 'millrace " + kind + " list' shows those that there are"));
    }
}
