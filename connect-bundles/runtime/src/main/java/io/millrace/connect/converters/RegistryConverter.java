package io.millrace.connect.converters;

import io.millrace.api.schema.SchemaRegistry;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaAndValue;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.storage.Converter;
import org.osgi.framework.FrameworkUtil;
import org.osgi.util.tracker.ServiceTracker;

/** A stand-in for one of Confluent's converters. The schema registry's bundle has the libraries, and does the work. */
public abstract sealed class RegistryConverter implements Converter
        permits AvroConverter, ProtobufConverter, JsonSchemaConverter {

    /** The class name of each stand-in, by that of Confluent's converter. */
    public static final Map<String, String> STAND_INS = Map.of(
            "io.confluent.connect.avro.AvroConverter", AvroConverter.class.getName(),
            "io.confluent.connect.protobuf.ProtobufConverter", ProtobufConverter.class.getName(),
            "io.confluent.connect.json.JsonSchemaConverter", JsonSchemaConverter.class.getName());
    /** Without this setting the converter uses the built-in registry. */
    public static final String URL_SETTING = "schema.registry.url";

    /** The registry's bundle starts after this one, possibly after the first tasks. */
    private static final Duration START_TIMEOUT = Duration.ofMinutes(1);

    private Converter delegate;

    abstract Converter newDelegate(SchemaRegistry registry);

    @Override
    public void configure(Map<String, ?> settings, boolean isKey) {
        delegate = newDelegate(registry());
        delegate.configure(settings, isKey);
    }

    private static SchemaRegistry registry() {
        ServiceTracker<SchemaRegistry, SchemaRegistry> tracker = new ServiceTracker<>(
                FrameworkUtil.getBundle(RegistryConverter.class).getBundleContext(), SchemaRegistry.class, null);
        tracker.open();
        try {
            SchemaRegistry registry = tracker.waitForService(START_TIMEOUT.toMillis());
            if (registry == null) {
                throw new ConnectException("the converter needs the schema registry, which has not started");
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

    @Override
    public byte[] fromConnectData(String topic, Headers headers, Schema schema, Object value) {
        return delegate.fromConnectData(topic, headers, schema, value);
    }

    @Override
    public SchemaAndValue toConnectData(String topic, Headers headers, byte[] bytes) {
        return delegate.toConnectData(topic, headers, bytes);
    }
}
