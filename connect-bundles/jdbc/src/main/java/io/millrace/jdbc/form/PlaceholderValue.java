package io.millrace.jdbc.form;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.List;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** A placeholder for a required field whose schema cannot represent the value. The header carries the real value. */
final class PlaceholderValue {

    private PlaceholderValue() {}

    static Object of(Schema schema) {
        return switch (schema.type()) {
            case ARRAY -> List.of();
            case STRUCT -> new Struct(schema).put("scale", 0).put("value", new byte[1]);
            default ->
                new BigDecimal(
                        BigInteger.ZERO,
                        Decimal.LOGICAL_NAME.equals(schema.name())
                                ? Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD))
                                : 0);
        };
    }
}
