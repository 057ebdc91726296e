package io.millrace.connect.converters;

import io.millrace.api.schema.SchemaRegistry;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.Converter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.util.tracker.ServiceTracker;

/** Stands in for Confluent's Avro converter. The schema registry's bundle, which has the Avro library, does the work. */
public final class AvroConverter implements Converter {

    public static final String CONFLUENT_NAME = "io.confluent.connect.avro.AvroConverter";
    /** Without this setting the converter uses the built-in registry. */
    public static final String URL_SETTING = "schema.registry.url";

    /** The registry's bundle starts after this one, possibly after the first tasks. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private Converter delegate;

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        delegate = registry().newAvroConverter(Converter.class);
        delegate.configure(settings, isKey);
    }

    private static SchemaRegistry registry() {
        ServiceTracker<SchemaRegistry, SchemaRegistry> tracker = new ServiceTracker<>(
                FrameworkUtil.getBundle(AvroConverter.class).getBundleContext(), SchemaRegistry.class, null);
        tracker.open();
        try {
            SchemaRegistry registry = tracker.waitForService(START_TIMEOUT.toMillis());
            if (registry == null) {
                throw new ConnectException("the Avro converter needs the schema registry, which has not started");
            }
            return registry;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ConnectException("interrupted while waiting for the schema registry", e);
        } finally {
            tracker.close();
        }
    }

    @Override
    public byte[] fromConnectData(String topic, Schema schema, Object value) {
        return delegate.fromConnectData(topic, schema, value);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, byte[] bytes) {
        return delegate.toConnectData(topic, bytes);
    }
}
