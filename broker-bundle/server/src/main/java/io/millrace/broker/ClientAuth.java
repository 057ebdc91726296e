package io.millrace.broker;

import static io.millrace.broker.ClientListener.CLIENT_AUTH;

import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a listener asks its clients for certificates. Plain {@code ssl.client.auth} also applies to a
 * SASL_SSL listener. One release exempted such listeners, as Kafka does (KIP-684); a data directory that it ran on
 * keeps the exemption for as long as a listener depends on it.
 */
final class ClientAuth {

    private static final Logger LOG = LoggerFactory.getLogger(ClientAuth.class);
    private static final String NONE = "none";

    private ClientAuth() {}

    /** Whether the listener is one on which the releases differ. */
    static boolean isAmbiguous(BrokerConfig config, ClientListener listener) {
        return listener.protocol() == SecurityProtocol.SASL_SSL
                && !config.values().containsKey(listener.key(CLIENT_AUTH))
                && !config.get(CLIENT_AUTH).equals(NONE);
    }

    /** Returns required, requested or none, and warns if the settings alone do not decide it. */
    static String of(BrokerConfig config, ClientListener listener) {
        String configured = listener.setting(config, CLIENT_AUTH);
        if (!isAmbiguous(config, listener)) {
            return configured;
        }
        boolean isExempt = SecuredMarker.exemptsSaslListeners(config.data());
        LOG.warn(
                "{}={} {} listener {}, {}; set {} to {} to ask its clients for a certificate, or to none to admit them"
                        + " with SASL alone",
                CLIENT_AUTH,
                configured,
                isExempt ? "does not apply to" : "also applies to",
                listener,
                isExempt ? "because an earlier release ran this data directory without it" : "unlike in Kafka",
                listener.key(CLIENT_AUTH),
                configured);
        return isExempt ? NONE : configured;
    }
}
