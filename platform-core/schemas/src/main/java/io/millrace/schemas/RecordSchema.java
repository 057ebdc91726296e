package io.millrace.schemas;

import io.millrace.api.schema.JsonStyle;
import io.millrace.api.schema.RegisteredSchema;
import io.millrace.schemas.registry.Contract;
import java.util.Map;
import java.util.Optional;

/** A schema that refuses the records for which its rules would have to run, because only serializers run rules. */
final class RecordSchema implements RegisteredSchema {

    private final RegisteredSchema schema;
    private final Optional<String> ruleOnWrite;
    private final Optional<String> payloadRule;

    RecordSchema(RegisteredSchema schema, Contract contract) {
        this.schema = schema;
        this.ruleOnWrite = contract.ruleOnWrite();
        this.payloadRule = contract.payloadRuleOnRead();
    }

    @Override
    public int id() {
        return schema.id();
    }

    @Override
    public String type() {
        return schema.type();
    }

    @Override
    public byte[] toJson(byte[] serialized, JsonStyle style) {
        refuse(payloadRule, "read the record with a deserializer");
        return schema.toJson(serialized, style);
    }

    @Override
    public Map<String, String> fieldTypes(byte[] serialized) {
        return schema.fieldTypes(serialized);
    }

    @Override
    public byte[] fromJson(byte[] json, JsonStyle style) {
        refuse(ruleOnWrite, "write the record with a serializer");
        return schema.fromJson(json, style);
    }

    private static void refuse(Optional<String> rule, String fix) {
        if (rule.isPresent()) {
            throw new IllegalArgumentException(
                    "the schema has " + rule.get() + ", and Millrace runs no rules; " + fix + " that does");
        }
    }
}
