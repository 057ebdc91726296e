package io.millrace.broker.login;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The principal of a client in a node's process that works for a caller at another address, such as one over HTTP. */
public final class RemotePrincipal extends KafkaPrincipal {

    private final String host;

    RemotePrincipal(String type, String name, String host) {
        super(type, name);
        this.host = host;
    }

    public String host() {
        return host;
    }

    /** Equal to the principal that the same user has as a Kafka client, which this one is not. */
    public KafkaPrincipal plain() {
        return new KafkaPrincipal(getPrincipalType(), getName());
    }
}
