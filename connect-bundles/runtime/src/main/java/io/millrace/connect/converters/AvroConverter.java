package io.millrace.connect.converters;

import io.millrace.api.schema.SchemaRegistry;
import org.apache.kafka.connect.storage.Converter;

/** Stands in for Confluent's Avro converter. */
public final class AvroConverter extends RegistryConverter {

    @Override
    Converter newDelegate(SchemaRegistry registry) {
        return registry.newAvroConverter(Converter.class);
    }
}
