package io.millrace.broker.access;

import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.DelegationTokenAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** Who asks for something, from where, and what they may have. Thread-safe. */
public final class Caller {

    /** Kafka's name of the cluster as something that there are rules about. */
    public static final String CLUSTER = "kafka-cluster";
    /** Whoever it is, where there are no rules. */
    public static final Caller ANYBODY = new Caller(KafkaPrincipal.ANONYMOUS, "", null);

    private final KafkaPrincipal principal;
    private final String name;
    private final String host;
    private final Authorizer authorizer;

    /**
     * @param host       the client's address
     * @param authorizer null if everybody may do everything
     */
    public Caller(KafkaPrincipal principal, String host, Authorizer authorizer) {
        this.principal = principal;
        this.name = principal.toString();
        this.host = host;
        this.authorizer = authorizer;
    }

    public KafkaPrincipal principal() {
        return principal;
    }

    /** As access rules have it, such as {@code User:ann}. */
    public String name() {
        return name;
    }

    public String host() {
        return host;
    }

    /** Whether there are rules for it. */
    public boolean isLimited() {
        return authorizer != null;
    }

    /** Asks without wanting to do it; nobody is told. */
    public boolean may(AclOperation wish, ResourceType type, String resource) {
        return authorizer == null || authorizer.allows(this, wish, type, resource);
    }

    /** Whether there may be a resource of the type for which that is allowed. */
    public boolean mayAny(AclOperation wish, ResourceType type) {
        return authorizer == null || authorizer.allowsAny(this, wish, type);
    }

    /**
     * Goes into the log of what was allowed and refused.
     *
     * @param request what it is wanted for
     * @throws ApiException of the class that Kafka has for resources of the type, if it is not allowed
     */
    public void check(AclOperation wish, ResourceType type, String resource, String request) {
        if (authorizer == null) {
            return;
        }
        boolean allowed = authorizer.allows(this, wish, type, resource);
        Audit.tell(this, allowed, wish, type, resource, request);
        if (!allowed) {
            throw refusal(wish, type, resource);
        }
    }

    /**
     * Something was changed by that right, where it needs more words than the right has.
     *
     * @param what such as the access rule that was added
     */
    public void did(String what, String request) {
        if (authorizer != null) {
            Audit.tell(name, host, true, what, request);
        }
    }

    private ApiException refusal(AclOperation wish, ResourceType type, String resource) {
        String message = name + " may not " + Audit.word(wish) + " " + Audit.word(type) + " " + resource;
        return switch (type) {
            case TOPIC -> new TopicAuthorizationException(message);
            case GROUP -> new GroupAuthorizationException(message);
            case TRANSACTIONAL_ID -> new TransactionalIdAuthorizationException(message);
            case USER, DELEGATION_TOKEN -> new DelegationTokenAuthorizationException(message);
            default -> new ClusterAuthorizationException(message);
        };
    }

    @Override
    public String toString() {
        return name + " from " + host;
    }
}
