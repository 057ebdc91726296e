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
 * Authorizes one caller's use of converters. Converters run with the node's privileges and the connectors'
 * credentials, and the broker never sees those calls, so they are checked here. Thread-safe.
 */
record ConverterAuthorizer(BundleContext context, Identity caller) {

    /** These values name no file, variable or address. */
    private static final Set<String> BOOLEANS = Set.of("true", "false");

    /** @param operation {@code READ} or {@code WRITE} */
    void checkTopic(String operation, String topic) {
        if (!allows(new Wish(operation, "TOPIC", topic), "use a converter")) {
            throw new HttpError(
                    403,
                    caller.principal() + " may not use converters on topic " + topic + "; it requires the "
                            + (operation.equals("READ") ? "Read" : "Write") + " permission on the topic");
        }
    }

    /** Like connector settings, these reach the node's files, environment and network, so they need the same ACL. */
    void checkSettings(Map<String, String> settings) {
        if (!BOOLEANS.containsAll(settings.values())
                && !allows(Wish.ofCluster("ALTER_CONFIGS"), "configure a converter")) {
            throw new HttpError(
                    403,
                    caller.principal() + " may not give a converter settings other than true and false; it requires"
                            + " the AlterConfigs permission on the cluster. Without settings, the converter"
                            + " uses those of a connector or of the node");
        }
    }

    private boolean allows(Wish action, String request) {
        ServiceReference<Access> reference = context.getServiceReference(Access.class);
        Access access = reference == null ? null : context.getService(reference);
        // Only authenticated users have a host, and an external Kafka cluster has none.
        return access == null
                ? caller.host().isEmpty()
                : access.allows(caller.principal(), caller.host(), action, request);
    }
}
