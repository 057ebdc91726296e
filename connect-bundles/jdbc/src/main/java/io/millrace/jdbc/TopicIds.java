package io.millrace.jdbc;

import io.millrace.api.broker.Broker;
import org.apache.kafka.connect.errors.RetriableException;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/** Looks up topics on the cluster that this connector runs against. */
final class TopicIds {

    private TopicIds() {}

    /**
     * Returns an id that distinguishes the topic from a recreated one. Outside Millrace, returns the name.
     *
     * @throws RetriableException if the id is unavailable; using the name instead would make all records look new
     */
    static String id(String topic) {
        Bundle bundle = FrameworkUtil.getBundle(TopicIds.class);
        if (bundle == null) {
            return topic;
        }
        BundleContext context = bundle.getBundleContext();
        ServiceReference<Broker> reference = context == null ? null : context.getServiceReference(Broker.class);
        Broker broker = reference == null ? null : context.getService(reference);
        if (broker == null) {
            throw new RetriableException("the broker is not ready to report the id of topic " + topic);
        }
        try {
            return broker.topicId(topic)
                    .orElseThrow(() -> new RetriableException("topic " + topic + " no longer exists"));
        } finally {
            context.ungetService(reference);
        }
    }
}
