package io.millrace.console.data;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Access.Wish;
import io.millrace.api.broker.Identity;
import io.millrace.api.http.HttpError;
import java.util.Map;
import java.util.Set;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;

/**
 * What one caller may do with converters. They run with the node's own rights and with the credentials of connectors,
 * and the broker never sees those calls, so they are authorized here. Thread-safe.
 */
record ConverterAuthorizer(BundleContext context, Identity caller) {

    /** These values name no file, variable or address. */
    private static final Set<String> BOOLEANS = Set.of("true", "false");

    /** @param operation {@code READ} or {@code WRITE} */
    void checkTopic(String operation, String topic) {
        if (!allows(new Wish(operation, "TOPIC", topic), "use a converter")) {
            throw new HttpError(403, caller.principal() + " may not use converters on topic " + topic
                    + "; that takes the right " + (operation.equals("READ") ? "Read" : "Write") + " on the topic");
        }
    }

    /** Settings reach the node's files, environment and network as those of a connector do, and take the same right. */
    void checkSettings(Map<String, String> settings) {
        if (!BOOLEANS.containsAll(settings.values())
                && !allows(Wish.ofCluster("ALTER_CONFIGS"), "configure a converter")) {
            throw new HttpError(403, caller.principal() + " may not give a converter settings other than true and"
                    + " false; that takes the right AlterConfigs on the cluster. Without settings, the converter has"
                    + " those of a connector or of the node");
        }
    }

    private boolean allows(Wish action, String request) {
        ServiceReference<Access> reference = context.getServiceReference(Access.class);
        Access access = reference == null ? null : context.getService(reference);
        // Only users who logged in have a host. On a foreign Kafka cluster there are none.
        return access == null ? caller.host().isEmpty() : access.allows(caller.principal(), caller.host(), action, request);
    }
}
