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

/** The principal and address of a client, with its authorization checks. Thread-safe. */
public final class Caller {

    /** Kafka's name for the cluster resource in ACLs. */
    public static final String CLUSTER = "kafka-cluster";
    /** The caller when ACLs are not enforced. */
    public static final Caller UNRESTRICTED = new Caller(KafkaPrincipal.ANONYMOUS, "", null);

    private final KafkaPrincipal principal;
    private final String name;
    private final String host;
    private final Authorizer authorizer;

    /**
     * @param host the client's address
     * @param authorizer null if ACLs are not enforced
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

    /** Returns the principal as ACLs name it, such as {@code User:ann}. */
    public String name() {
        return name;
    }

    public String host() {
        return host;
    }

    /** Whether this is another node of the cluster. No client can log in as one. */
    public boolean isNode() {
        return name.startsWith("Platform:node-");
    }

    /** Whether ACLs are enforced for this caller. */
    public boolean isRestricted() {
        return authorizer != null;
    }

    /** Whether the operation is allowed. Writes nothing to the audit log. */
    public boolean may(AclOperation operation, ResourceType type, String resource) {
        return authorizer == null || authorizer.allows(this, operation, type, resource);
    }

    /** Whether the operation may be allowed on some resource of the type. */
    public boolean mayAny(AclOperation operation, ResourceType type) {
        return authorizer == null || authorizer.allowsAny(this, operation, type);
    }

    /**
     * Authorizes the operation and records the result in the audit log.
     *
     * @param request the name of the request that needs it
     * @throws ApiException Kafka's authorization exception for the resource type, if the operation is denied
     */
    public void check(AclOperation operation, ResourceType type, String resource, String request) {
        if (authorizer == null) {
            return;
        }
        boolean allowed = authorizer.allows(this, operation, type, resource);
        Audit.log(this, allowed, operation, type, resource, request);
        if (!allowed) {
            throw authorizationException(operation, type, resource);
        }
    }

    /**
     * Records a change in the audit log, in more detail than its authorization check does.
     *
     * @param action the change, such as the ACL that was added
     */
    public void audit(String action, String request) {
        if (authorizer != null) {
            Audit.log(name, host, true, action, request);
        }
    }

    private ApiException authorizationException(AclOperation operation, ResourceType type, String resource) {
        String message =
                name + " may not " + Audit.displayName(operation) + " " + Audit.displayName(type) + " " + resource;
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
