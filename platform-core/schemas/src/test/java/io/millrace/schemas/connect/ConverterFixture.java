package io.millrace.schemas.connect;

import io.millrace.api.schema.SchemaId;
import io.millrace.api.schema.WireFormat;
import io.millrace.schemas.format.Json;
import io.millrace.schemas.format.ParsedSchema;
import io.millrace.schemas.format.SchemaType;
import io.millrace.schemas.registry.Contract;
import io.millrace.schemas.registry.Registration;
import io.millrace.schemas.registry.SchemaParser;
import io.millrace.schemas.registry.SchemaSource;
import io.millrace.schemas.store.InMemoryTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.SchemaAndValue;

/** Converters of one format that share a registry. */
final class ConverterFixture {

    private final LocalSchemaClient registry =
            new LocalSchemaClient(new InMemoryTopic().startNode(), new SchemaParser());
    private final SchemaType type;
    private int subjects;

    ConverterFixture(SchemaType type) {
        this.type = type;
    }

    /** @param settings each {@code NAME=VALUE} */
    RegistryConverter converter(String... settings) {
        Map<String, String> values = new HashMap<>();
        for (String setting : settings) {
            values.put(setting.split("=")[0], setting.split("=")[1]);
        }
        RegistryConverter converter = new RegistryConverter(type, () -> registry);
        converter.configure(values, false);
        return converter;
    }

    /** Single quotes stand for double quotes. */
    int register(String schema) {
        return registry.register(Registration.of(
                        "subject-" + subjects++, new SchemaSource(type, schema.replace('\'', '"'), List.of())))
                .id();
    }

    /** @param contract the members {@code metadata} and {@code ruleSet} */
    int register(String subject, String schema, String contract) {
        return registry.register(Registration.of(
                        subject,
                        new SchemaSource(
                                type,
                                schema.replace('\'', '"'),
                                List.of(),
                                Contract.fromJson(Json.parse(contract.replace('\'', '"'))))))
                .id();
    }

    ParsedSchema schema(int id) {
        return registry.byId(SchemaId.of(id), "").orElseThrow().schema();
    }

    SchemaAndValue read(int id, byte[] payload, String... settings) {
        return converter(settings).toConnectData("t", WireFormat.frame(id, payload));
    }
}
