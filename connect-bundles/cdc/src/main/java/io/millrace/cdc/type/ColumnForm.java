package io.millrace.cdc.type;

import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.data.SpecialValueDecimal;
import io.debezium.data.VariableScaleDecimal;
import io.debezium.data.vector.SparseDoubleVector;
import io.debezium.relational.Column;
import io.debezium.relational.ValueConverter;
import io.debezium.spi.converter.CustomConverter.Converter;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.util.Calendar;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Set;
import org.apache.kafka.connect.data.ConnectSchema;
import org.apache.kafka.connect.data.Decimal;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.postgresql.PGStatement;

/** A column's values in Debezium's form, as {@link Exact} where that leaves something out. */
final class ColumnForm implements Converter {

    /** Of these Debezium's list has milliseconds at most, no years before Christ, and no zeros at the end of a fraction. */
    private static final Set<Integer> LOSSY_ARRAYS = Set.of(PgOid.DATE_ARRAY, PgOid.TIME_ARRAY, PgOid.TIMETZ_ARRAY, PgOid.TIMESTAMP_ARRAY, PgOid.TIMESTAMPTZ_ARRAY,
            PgOid.NUMERIC_ARRAY);

    /** These may have NaN and infinities, which JSON has not. */
    private static final Set<Integer> FLOAT_ARRAYS = Set.of(PgOid.FLOAT4_ARRAY, PgOid.FLOAT8_ARRAY);

    private final PostgresValueConverter debezium;
    private final Column column;
    private final SchemaBuilder builder;
    private final Object defaultValue;
    private final byte[] placeholderBytes;
    private final String placeholder;
    private final boolean array;
    private Schema schema;
    private ValueConverter form;

    /**
     * @param defaultValue in Debezium's form already
     * @param placeholder  of a value that the log does not have
     */
    ColumnForm(PostgresValueConverter debezium, Column column, SchemaBuilder builder, Object defaultValue, byte[] placeholder) {
        this.debezium = debezium;
        this.column = column;
        this.builder = builder;
        this.defaultValue = defaultValue;
        this.placeholderBytes = placeholder;
        this.placeholder = new String(placeholder, StandardCharsets.UTF_8);
        // A list with a name is a vector, not an array of the server's.
        this.array = builder.type() == Schema.Type.ARRAY && builder.name() == null;
    }

    @Override
    public Object convert(Object value) {
        if (value == null && column.isOptional()) {
            return null;
        }
        if (defaultValue != null && (value == null || value == defaultValue)) {
            return defaultValue;
        }
        if (form == null) {
            // Debezium goes on building the schema after the registration: comment, default, and whether it may be null.
            schema = builder.build();
            form = ReleasedForms.converter(schema, debezium.converter(column, new Field(column.name(), 0, schema)));
        }
        if (value == null) {
            // Of a deleted row the log has the key alone. Debezium has a zero for each column that may not be NULL; that of a sparse vector does not fit its schema.
            return SparseDoubleVector.LOGICAL_NAME.equals(schema.name()) ? new Exact.Blank(schema, placeholder) : form.convert(null);
        }
        if (UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value)) {
            return unchanged(value);
        }
        return array ? list(value) : switch (value) {
            case SpecialValueDecimal decimal -> decimal(decimal);
            case java.sql.Date date -> form.convert(date(date));
            default -> form.convert(value);
        };
    }

    /** Debezium has a form of its placeholder for some types only, and for others null, which would pass for NULL. */
    private Object unchanged(Object value) {
        if (schema.type() == Schema.Type.ARRAY) {
            List<?> known;
            try {
                known = (List<?>) form.convert(value);
                ConnectSchema.validateValue(schema, known);
            } catch (RuntimeException noForm) {
                known = null;
            }
            return new Exact.Array(known, placeholder);
        }
        return switch (schema.type()) {
            case STRING -> placeholder;
            case BYTES -> Decimal.LOGICAL_NAME.equals(schema.name()) ? new Exact.Decimal(Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD)), placeholder)
                    : placeholderBytes;
            case STRUCT -> new Exact.Blank(schema, placeholder);
            default -> form.convert(value);
        };
    }

    /** A list has one dimension, and for some types no NULL. */
    private Object list(Object value) {
        String text = value.toString();
        List<?> elements = null;
        if (!text.startsWith("{{") && !text.startsWith("[")) {
            try {
                elements = (List<?>) form.convert(value);
                ConnectSchema.validateValue(schema, elements);
            } catch (RuntimeException noRoom) {
                elements = null;
            }
        }
        boolean complete = elements != null && !LOSSY_ARRAYS.contains(column.nativeType())
                && !(FLOAT_ARRAYS.contains(column.nativeType()) && (text.contains("NaN") || text.contains("Inf")));
        return complete ? elements : new Exact.Array(elements, text);
    }

    /** With all digits that the column has: Debezium leaves out zeros at the end. */
    private Object decimal(SpecialValueDecimal value) {
        boolean scaled = VariableScaleDecimal.LOGICAL_NAME.equals(schema.name());
        if (!scaled && !Decimal.LOGICAL_NAME.equals(schema.name())) {
            return form.convert(value);
        }
        if (value.getDecimalValue().isPresent()) {
            return scaled ? VariableScaleDecimal.fromLogical(schema, value) : form.convert(value);
        }
        String text = Double.toString(value.toDouble());
        return scaled ? new Exact.Blank(schema, text) : new Exact.Decimal(Integer.parseInt(schema.parameters().get(Decimal.SCALE_FIELD)), text);
    }

    /** A snapshot has dates of the driver, which say their year without its era. */
    private static LocalDate date(java.sql.Date date) {
        if (date.getTime() == PGStatement.DATE_POSITIVE_INFINITY) {
            return PostgresValueConverter.POSITIVE_INFINITY_LOCAL_DATE;
        }
        if (date.getTime() == PGStatement.DATE_NEGATIVE_INFINITY) {
            return PostgresValueConverter.NEGATIVE_INFINITY_LOCAL_DATE;
        }
        Calendar calendar = new GregorianCalendar();
        calendar.setTime(date);
        int year = calendar.get(Calendar.YEAR);
        return LocalDate.of(calendar.get(Calendar.ERA) == GregorianCalendar.BC ? 1 - year : year, calendar.get(Calendar.MONTH) + 1,
                calendar.get(Calendar.DAY_OF_MONTH));
    }
}
