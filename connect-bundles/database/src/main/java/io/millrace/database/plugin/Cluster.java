package io.millrace.database.plugin;

import io.millrace.api.broker.Broker;
import java.util.Map;
import java.util.function.Function;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/** The Kafka cluster that this connector runs beside. Outside of the platform all of it is empty. */
public final class Cluster {

    private Cluster() {}

    public static String id() {
        return ask(Broker::clusterId, "");
    }

    /** Where clients in this process connect. */
    public static String bootstrapServers() {
        return ask(Broker::bootstrapServers, "");
    }

    /** The address and login of a Kafka client that works for the connector. May hold a secret. */
    public static Map<String, String> clientSettings(String connector) {
        return ask(broker -> broker.clientSettings("Connector:" + connector), Map.of());
    }

private static <T> T ask(Function<Broker, T> question, T absent) { return ask(Broker.class, question, absent); }

/** Asks a service of the node. */
public static <S, T> T ask(Class<S> type, Function<S, T> question, T absent) {
        Bundle bundle = FrameworkUtil.getBundle(Cluster.class);
        BundleContext context = bundle == null ? null : bundle.getBundleContext();
        ServiceReference<S> reference = context == null ? null : context.getServiceReference(type);
        if (reference == null) {
            return absent;
        }
        S service = context.getService(reference);
        try {
            return service == null ? absent : question.apply(service);
        } finally {
            context.ungetService(reference);
        }
    }
}
