package io.millrace.cdc.type;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/**
 * A value in the form that its column's schema has, with the text that PostgreSQL prints of it, since the form does not say all. It lives from Debezium's
 * conversion to {@link ColumnHeaders}, which puts the text into the record's header.
 */
sealed interface Exact {

    String text();

    /** Whether the form says nothing of the value at all, so that null is nearer to it. */
    boolean empty();

    /** A list that lacks something, such as further dimensions. */
    final class Array extends ArrayList<Object> implements Exact {

        private static final long serialVersionUID = 1;

        private final String text;
        private final boolean empty;

        /** @param elements null if the form has none */
        Array(List<?> elements, String text) {
            super(elements == null ? List.of() : elements);
            this.text = text;
            this.empty = elements == null;
        }

        @Override
        public String text() {
            return text;
        }

        @Override
        public boolean empty() {
            return empty;
        }
    }

    /** NaN and the infinities of {@code numeric}. */
    final class Decimal extends BigDecimal implements Exact {

        private static final long serialVersionUID = 1;

        private final String text;

        Decimal(int scale, String text) {
            super(java.math.BigInteger.ZERO, scale);
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }

        @Override
        public boolean empty() {
            return true;
        }
    }

    /** A struct that says nothing: NaN and the infinities of {@code numeric} without a scale, a geometry or a sparse vector that the log does not have. */
    final class Blank extends Struct implements Exact {

        private final String text;

        Blank(Schema schema, String text) {
            super(schema);
            for (Field field : schema.fields()) {
                put(field, switch (field.schema().type()) {
                    case INT16 -> Short.valueOf((short) 0);
                    case INT32 -> Integer.valueOf(0);
                    case BYTES -> new byte[1];
                    case MAP -> Map.of();
                    default -> null;
                });
            }
            this.text = text;
        }

        @Override
        public String text() {
            return text;
        }

        @Override
        public boolean empty() {
            return true;
        }
    }
}
