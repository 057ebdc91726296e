package io.millrace.schemas.avro;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.DecimalNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.schemas.format.Json;
import java.util.Comparator;
import java.util.stream.Stream;

/** A schema without the order of its members and aliases, empty documentation, and the spelling of numeric defaults. */
final class AvroNormalForm {

    private AvroNormalForm() {}

    /** @param text as Avro prints it */
    static JsonNode of(String text) {
        JsonNode schema = Json.parse(text);
        normalize(schema);
        return schema;
    }

    private static void normalize(JsonNode json) {
        if (json.isArray()) {
            json.forEach(AvroNormalForm::normalize);
        } else if (json instanceof ObjectNode typeOrField) {
            Stream.of("type", "fields", "items", "values").map(json::path).forEach(AvroNormalForm::normalize);
            if (json.get("aliases") instanceof ArrayNode aliases) {
                typeOrField
                        .putArray("aliases")
                        .addAll(aliases.valueStream()
                                .sorted(Comparator.comparing(JsonNode::asText))
                                .toList());
            }
            if ("".equals(json.path("doc").textValue())) {
                typeOrField.remove("doc");
            }
            if (json.has("default")) {
                typeOrField.set("default", withDecimals(json.get("default")));
            }
        }
    }

    /** Decimal nodes are equal if their values are. */
    private static JsonNode withDecimals(JsonNode value) {
        if (value.isArray()) {
            return Json.array()
                    .addAll(value.valueStream()
                            .map(AvroNormalForm::withDecimals)
                            .toList());
        }
        value.properties().forEach(member -> member.setValue(withDecimals(member.getValue())));
        return value.isNumber() ? DecimalNode.valueOf(value.decimalValue()) : value;
    }
}
