package io.millrace.schemas.connect;

import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Date;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Time;
import org.apache.kafka.connect.data.Timestamp;

/** A row with every Connect type, and with names that are no identifiers. */
final class EveryType {

    static final Schema POINT = SchemaBuilder.struct()
            .name("my-db.geo.Point")
            .optional()
            .field("x", Schema.FLOAT64_SCHEMA)
            .build();
    static final Schema ROW = SchemaBuilder.struct()
            .name("my-db.public.orders.Value")
            .version(2)
            .field("tiny", Schema.INT8_SCHEMA)
            .field("small", SchemaBuilder.int16().defaultValue((short) 7).build())
            .field(
                    "order total",
                    Decimal.builder(2)
                            .parameter("connect.decimal.precision", "9")
                            .optional()
                            .defaultValue(new BigDecimal("-1.50"))
                            .build())
            .field("order_total", Decimal.builder(-2).build())
            .field("day", Date.SCHEMA)
            .field("time", Time.SCHEMA)
            .field("at", Timestamp.SCHEMA)
            .field(
                    "micros",
                    SchemaBuilder.int64()
                            .name("io.debezium.time.MicroTimestamp")
                            .version(1)
                            .doc("since 1970")
                            .build())
            .field("ratio", Schema.FLOAT32_SCHEMA)
            .field("blob", Schema.BYTES_SCHEMA)
            .field(
                    "tags",
                    SchemaBuilder.array(Schema.OPTIONAL_STRING_SCHEMA)
                            .defaultValue(List.of("new"))
                            .build())
            .field(
                    "flags",
                    SchemaBuilder.map(Schema.STRING_SCHEMA, Schema.BOOLEAN_SCHEMA)
                            .build())
            .field("counts", SchemaBuilder.map(Schema.INT32_SCHEMA, POINT).build())
            .field("from", POINT)
            .field("to", POINT)
            .build();

    private EveryType() {}

    /** @param x the coordinate of its points */
    static Struct row(double x) {
        Struct point = new Struct(POINT).put("x", x);
        return new Struct(ROW)
                .put("tiny", (byte) -128)
                .put("small", (short) 300)
                .put("order total", null)
                .put("order_total", new BigDecimal("1.2E+3"))
                .put("day", new java.util.Date(-86_400_000))
                .put("time", new java.util.Date(1000))
                .put("at", new java.util.Date(1))
                .put("micros", Long.MIN_VALUE)
                .put("ratio", 0.1f)
                .put("blob", new byte[] {0, -1})
                .put("tags", Arrays.asList("ä", null))
                .put("flags", Map.of("a", true))
                .put("counts", Map.of(1, point))
                .put("from", point);
    }
}
