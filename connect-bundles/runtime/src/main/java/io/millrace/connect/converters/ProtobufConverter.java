package io.millrace.connect.converters;

import io.millrace.api.schema.SchemaRegistry;
import org.apache.kafka.connect.storage.Converter;

/** Stands in for Confluent's Protobuf converter. */
public final class ProtobufConverter extends RegistryConverter {

    @Override
    Converter newDelegate(SchemaRegistry registry) {
        return registry.newProtobufConverter(Converter.class);
    }
}
