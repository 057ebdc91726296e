package io.millrace.schemas.format;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.api.schema.WireFormat;
import java.util.Map;

/** A parsed schema with its id, which is all that it takes to read and write records. */
public record IdentifiedSchema(int id, ParsedSchema schema) implements RegisteredSchema {

    @Override
    public String type() {
        return schema.type().name();
    }

    @Override
    public byte[] toJson(byte[] serialized, JsonStyle style) {
        return Json.bytes(schema.decode(WireFormat.payload(serialized), style));
    }

    @Override
    public Map<String, String> fieldTypes(byte[] serialized) {
        return schema.fieldTypes(WireFormat.payload(serialized));
    }

    @Override
    public byte[] fromJson(byte[] json, JsonStyle style) {
        return WireFormat.frame(id, schema.encode(Json.parse(json), style));
    }
}
