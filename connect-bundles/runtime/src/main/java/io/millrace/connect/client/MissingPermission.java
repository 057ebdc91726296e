package io.millrace.connect.client;

import java.util.function.Supplier;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.connect.errors.ConnectException;

/** Names the missing ACL in an authorization failure. Kafka's own messages omit the operation and the resource. */
public final class MissingPermission {

    private MissingPermission() {}

    /**
     * @param sink          whether the failed task is a sink task
     * @param transactional supplies the transactional id of a source task that has one
     * @return the failure, wrapped in an exception that names the permission if a missing one caused it
     */
    public static Throwable explain(Throwable failure, boolean sink, Supplier<String> transactional) {
        for (Throwable cause = failure; cause != null && cause != cause.getCause(); cause = cause.getCause()) {
            String permission = switch (cause) {
                case TransactionalIdAuthorizationException _ -> "WRITE on transactional id " + transactional.get();
                case TopicAuthorizationException topics
                when !topics.unauthorizedTopics().isEmpty() ->
                    (sink ? "READ" : "WRITE") + " on topic " + String.join(", ", topics.unauthorizedTopics());
                case GroupAuthorizationException group
                when group.groupId() != null -> "READ on group " + group.groupId();
                default -> "";
            };
            if (!permission.isEmpty()) {
                return new ConnectException(
                        "this task's Kafka user lacks the permission " + permission + "; add it with kafka-acls",
                        failure);
            }
            if (cause instanceof AuthorizationException) {
                return failure;
            }
        }
        return failure;
    }
}
