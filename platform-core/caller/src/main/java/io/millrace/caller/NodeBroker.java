package io.millrace.caller;

import io.millrace.api.broker.Access;
import io.millrace.api.broker.Broker;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.util.tracker.ServiceTracker;

/** This node's broker, or the external cluster that replaces it. Looked up on first use. Thread-safe. */
public final class NodeBroker implements AutoCloseable {

    private final BundleContext context;
    private ServiceTracker<Broker, Broker> brokers;

    public NodeBroker(BundleContext context) {
        this.context = context;
    }

    /** Returns null if there is no built-in broker. */
    public Access access() {
        ServiceReference<Access> reference = context.getServiceReference(Access.class);
        return reference == null ? null : context.getService(reference);
    }

    public synchronized KafkaClients clients(String principal) {
        if (brokers == null) {
            brokers = new ServiceTracker<>(context, Broker.class, null);
            brokers.open();
        }
        return new KafkaClients(brokers::getService, principal);
    }

    /** Requests in flight then report that the broker is stopping, instead of a closed client. */
    @Override
    public synchronized void close() {
        if (brokers != null) {
            brokers.close();
        }
    }
}
