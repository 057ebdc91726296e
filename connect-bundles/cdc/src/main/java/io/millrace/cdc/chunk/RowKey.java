package io.millrace.cdc.chunk;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;

/**
 * A row's key without column names and types. It lets a change supersede its row in a chunk even if the table was
 * altered between the two.
 */
final class RowKey {

    private static final String VALUES = "values";
    private static final Schema SCHEMA = SchemaBuilder.struct()
            .field(VALUES, SchemaBuilder.array(Schema.STRING_SCHEMA).build())
            .build();

    private RowKey() {}

    /** @return null if the row has no key */
    static Struct of(Object key) {
        if (!(key instanceof Struct columns)) {
            return null;
        }
        return columns.schema() == SCHEMA ? columns : new Struct(SCHEMA).put(VALUES, texts(columns));
    }

    private static List<String> texts(Struct columns) {
        return columns.schema().fields().stream()
                .map(column -> text(columns.get(column)))
                .toList();
    }

    private static String text(Object value) {
        return switch (value) {
            case ByteBuffer bytes -> text(Utils.toArray(bytes));
            case byte[] bytes -> HexFormat.of().formatHex(bytes);
            case BigDecimal number -> number.stripTrailingZeros().toPlainString();
            case Date time -> Long.toString(time.getTime());
            case Struct parts -> texts(parts).toString();
            // Prefix the length, so that an element with a comma differs from two elements.
            case List<?> elements ->
                elements.stream()
                        .map(RowKey::text)
                        .map(element -> element.length() + ":" + element)
                        .toList()
                        .toString();
            case null, default -> String.valueOf(value);
        };
    }
}
