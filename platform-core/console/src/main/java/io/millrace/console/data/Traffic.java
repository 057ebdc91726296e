package io.millrace.console.data;

import io.millrace.api.cluster.Cluster;
import io.millrace.api.metrics.Distribution;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;

/** Reads this process's traffic counters. Thread-safe. */
final class Traffic {

    private static final String RECORDS_IN = "kafka_server_brokertopicmetrics_messagesin_total";

    private final BundleContext context;

    Traffic(BundleContext context) {
        this.context = context;
    }

    /** Returns the incoming records per topic since startup; empty in a cluster, where each node sees only a part. */
    Map<String, Long> recordsIn() {
        ServiceReference<Cluster> cluster = context.getServiceReference(Cluster.class);
        if (cluster == null || context.getService(cluster).isShared()) {
            return Map.of();
        }
        Map<String, Long> records = new HashMap<>();
        collect(new NoOpMeters() {
            @Override
            public void counter(Meter meter, Tags tags, LongSupplier total) {
                if (meter.name().equals(RECORDS_IN) && tags.pairs().size() == 2) {
                    records.put(tags.pairs().get(1), total.getAsLong());
                }
            }
        });
        return records;
    }

    /** Returns the node-wide counters, which have no tags, by name. */
    Map<String, Long> totals(Set<String> names) {
        Map<String, Long> totals = new HashMap<>();
        collect(new NoOpMeters() {
            @Override
            public void counter(Meter meter, Tags tags, LongSupplier total) {
                if (tags.pairs().isEmpty() && names.contains(meter.name())) {
                    totals.put(meter.name(), total.getAsLong());
                }
            }
        });
        return totals;
    }

    private void collect(Meters meters) {
        try {
            for (ServiceReference<MeterSource> reference : context.getServiceReferences(MeterSource.class, null)) {
                MeterSource source = context.getService(reference);
                if (source != null) {
                    source.tell(meters);
                }
            }
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Ignores every metric. */
    private static class NoOpMeters implements Meters {

        @Override
        public void counter(Meter meter, Tags tags, LongSupplier total) {}

        @Override
        public void gauge(Meter meter, Tags tags, DoubleSupplier value) {}

        @Override
        public void distribution(Meter meter, Tags tags, Distribution values) {}

        @Override
        public void state(Meter meter, Tags tags, Supplier<String> state) {}
    }
}
