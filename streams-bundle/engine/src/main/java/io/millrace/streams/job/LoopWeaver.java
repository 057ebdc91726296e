package io.millrace.streams.job;

import io.millrace.streams.heap.LoopInstrumenter;
import org.osgi.framework.Bundle;
import org.osgi.framework.hooks.weaving.WeavingHook;
import org.osgi.framework.hooks.weaving.WovenClass;

/** Applies the {@link LoopInstrumenter} to the classes of plugins that provide jobs, as they are loaded. */
final class LoopWeaver implements WeavingHook {

    private static final String PLUGIN_LOCATION = "millrace-plugin:";
    private static final String TOPOLOGIES = "META-INF/services/org.apache.kafka.streams.Topology";
    private static final String STREAM_JOBS = "META-INF/services/io.millrace.streams.StreamJob";

    @Override
    public void weave(WovenClass type) {
        Bundle bundle = type.getBundleWiring().getBundle();
        if (bundle.getLocation().startsWith(PLUGIN_LOCATION)
                && (bundle.getEntry(TOPOLOGIES) != null || bundle.getEntry(STREAM_JOBS) != null)) {
            LoopInstrumenter.instrument(type.getBytes()).ifPresent(bytes -> {
                type.setBytes(bytes);
                type.getDynamicImports().add(LoopInstrumenter.class.getPackageName());
            });
        }
    }
}
