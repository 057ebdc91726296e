package io.millrace.broker.request;

import io.millrace.broker.access.Caller;
import io.millrace.broker.quota.ClientQuotas;
import io.millrace.broker.quota.Limit;
import io.millrace.broker.quota.QuotaType;
import java.net.InetAddress;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;

/**
 * One decoded request.
 *
 * @param header   key, version, correlation and client id
 * @param request  of the class that belongs to the API; record payloads are slices of the request's buffer, which the call owns
 * @param client   the peer's address
 * @param endpoint where it came in
 * @param caller   who asks
 * @param disconnect tells when the client's connection has ended
 */
public record Call(RequestHeader header, AbstractRequest request, InetAddress client, Endpoint endpoint, Caller caller, Disconnect disconnect) {

    /** Of a client without a connection. */
    public Call(RequestHeader header, AbstractRequest request, InetAddress client, Endpoint endpoint, Caller caller) {
        this(header, request, client, endpoint, caller, Disconnect.NEVER);
    }

    /** Of a client that may do everything. */
    public Call(RequestHeader header, AbstractRequest request, InetAddress client, Endpoint endpoint) {
        this(header, request, client, endpoint, Caller.UNRESTRICTED);
    }

    public Call with(Disconnect ofConnection) {
        return new Call(header, request, client, endpoint, caller, ofConnection);
    }

    public short version() {
        return header.apiVersion();
    }

    /** Name of the principal. */
    public String user() {
        return caller.principal().getName();
    }

    /** @throws org.apache.kafka.common.errors.ApiException unless the client may do that */
    public void check(AclOperation wish, ResourceType type, String resource) {
        caller.check(wish, type, resource, header.apiKey().name);
    }

    /** As {@link #check}, of the cluster as a whole. */
    public void checkCluster(AclOperation wish) {
        check(wish, ResourceType.CLUSTER, Caller.CLUSTER);
    }

    /** For the log of what was allowed. @param what such as the access rule that was added */
    public void did(String what) {
        caller.audit(what, header.apiKey().name);
    }

    /** Whether the client may do that, for what it is told. */
    public boolean may(AclOperation wish, ResourceType type, String resource) {
        return caller.may(wish, type, resource);
    }

    /** Never null. */
    public String clientId() {
        return header.clientId() == null ? "" : header.clientId();
    }

    /** This node, as the client reaches it. */
    public Node node() {
        return endpoint.node();
    }

    /** @return which of the quotas decides for the client, or null if nothing limits it */
    public Limit limit(QuotaType type, ClientQuotas quotas) {
        // Those of the platform itself are kept out of limits for everybody; a user whom it lets in by HTTP is one of these.
        boolean isUser = caller.principal().getPrincipalType().equals(KafkaPrincipal.USER_TYPE) && !caller.principal().equals(KafkaPrincipal.ANONYMOUS);
        return endpoint.isInternal() && !isUser ? quotas.limitByName(type, user(), clientId()) : quotas.limit(type, user(), clientId());
    }

    @SuppressWarnings("unchecked")
    public <R extends AbstractRequest> R as(Class<R> type) {
        return (R) request;
    }
}
