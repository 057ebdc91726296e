package io.millrace.connect.converters;

import io.millrace.api.schema.SchemaRegistry;
import org.apache.kafka.connect.storage.Converter;

/** Stands in for Confluent's JSON Schema converter. */
public final class JsonSchemaConverter extends RegistryConverter {

    @Override
    Converter newDelegate(SchemaRegistry registry) {
        return registry.newJsonSchemaConverter(Converter.class);
    }
}
