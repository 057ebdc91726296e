package io.millrace.broker.login;

import org.apache.kafka.common.security.auth.KafkaPrincipal;

/** The principal of an in-process client that acts for a remote caller, such as an HTTP client. */
public final class RemotePrincipal extends KafkaPrincipal {

    private final String host;

    RemotePrincipal(String type, String name, String host) {
        super(type, name);
        this.host = host;
    }

    public String host() {
        return host;
    }

    /** Returns a principal that equals the same user's principal as a Kafka client. This subclass does not. */
    public KafkaPrincipal plain() {
        return new KafkaPrincipal(getPrincipalType(), getName());
    }
}
