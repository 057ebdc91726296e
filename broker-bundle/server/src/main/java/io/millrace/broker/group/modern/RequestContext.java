package io.millrace.broker.group.modern;

import java.net.InetAddress;
import java.util.function.Predicate;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;

/**
 * The origin of a request, in the form that Kafka's coordinator takes.
 *
 * @param mayDescribe whether the client may describe a topic, which limits what its regular expression matches
 */
public record RequestContext(
        RequestHeader header, KafkaPrincipal principal, InetAddress clientAddress, Predicate<String> mayDescribe)
        implements AuthorizableRequestContext {

    @Override
    public int requestType() {
        return header.apiKey().id;
    }

    @Override
    public int requestVersion() {
        return header.apiVersion();
    }

    @Override
    public String clientId() {
        return header.clientId() == null ? "" : header.clientId();
    }

    @Override
    public int correlationId() {
        return header.correlationId();
    }

    @Override
    public String listenerName() {
        throw new UnsupportedOperationException("group membership does not depend on the listener");
    }

    @Override
    public SecurityProtocol securityProtocol() {
        throw new UnsupportedOperationException("group membership does not depend on the security protocol");
    }
}
