package io.millrace.cdc.type;

import io.debezium.config.CommonConnectorConfig.BinaryHandlingMode;
import io.debezium.config.Configuration;
import io.debezium.connector.postgresql.PgOid;
import io.debezium.connector.postgresql.PostgresConnectorConfig;
import io.debezium.connector.postgresql.PostgresValueConverter;
import io.debezium.connector.postgresql.TypeRegistry;
import io.debezium.connector.postgresql.UnchangedToastedReplicationMessageColumn;
import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.relational.Column;
import io.debezium.relational.ColumnEditor;
import io.debezium.spi.converter.CustomConverter;
import io.debezium.spi.converter.RelationalColumn;
import io.millrace.database.type.ColumnType;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.sql.SQLXML;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.errors.DataException;
import org.postgresql.util.PGobject;

/**
 * Converts the columns with which Debezium loses something: those of types that it does not know come as the text that PostgreSQL prints, others in a
 * {@link ColumnForm}. Debezium makes it by its name in {@code converters}.
 */
public final class ColumnConverter implements CustomConverter<SchemaBuilder, RelationalColumn> {

    /** Debezium hands a converter nothing but options of its own: this is the task's whole configuration while it starts. */
    private static final ScopedValue<Map<String, String>> TASK = ScopedValue.newInstance();

    private static final String NAME = "millrace";

    private PostgresConnectorConfig config;
    private PostgresConnection database;
    private TypeRegistry types;
    private PostgresValueConverter debezium;
    private TextColumns textColumns;

    /** Sets this converter behind those that the user has, which win. */
    public static void addTo(Map<String, String> properties) {
        String others = properties.get("converters");
        properties.put("converters", others == null || others.isBlank() ? NAME : others + "," + NAME);
        properties.put(NAME + ".type", ColumnConverter.class.getName());
    }

    /** Starts a task of Debezium's that has this converter. */
    public static void start(Map<String, String> properties, Runnable task) {
        ScopedValue.where(TASK, properties).run(task);
    }

    /** Polls a task of Debezium's that has this converter: after a lost connection it starts again in the midst of that, and makes another one. */
    public static <T> T polling(Map<String, String> properties, ScopedValue.CallableOp<T, InterruptedException> poll) throws InterruptedException {
        return ScopedValue.where(TASK, properties).call(poll);
    }

    @Override
    public void configure(Properties options) {
        if (TASK.isBound()) {
            config = new PostgresConnectorConfig(Configuration.from(TASK.get()));
            database = new PostgresConnection(config.getJdbcConfig(), "Millrace types");
            types = new TypeRegistry(database);
            debezium = PostgresValueConverter.of(config, database.getDatabaseCharset(), types);
            textColumns = new TextColumns(database);
            database.close();
        }
    }

    @Override
    public void converterFor(RelationalColumn given, ConverterRegistration<SchemaBuilder> registration) {
        if (config == null) {
            return;
        }
        if (textColumns.contain(given)) {
            // Of a deleted row the log has the key alone, also where other columns may not be NULL.
            String absent = given.isOptional() ? null : "";
            registration.register(SchemaBuilder.string(), value -> value == null ? absent : value == given.defaultValue() ? value.toString() : text(value));
        } else {
            registerForm(given, registration);
        }
        // It opens again by itself when the catalogue has to be asked, and there is no word of when it is not needed any more.
        database.close();
    }

    private void registerForm(RelationalColumn given, ConverterRegistration<SchemaBuilder> registration) {
        boolean hex = given.nativeType() == PgOid.BYTEA && config.binaryHandlingMode() == BinaryHandlingMode.HEX;
        if (lacksPlaceholder(given) || given.nativeType() == PgOid.DATE || given.nativeType() == PgOid.TIMESTAMP
                || given.nativeType() == PgOid.NUMERIC || types.get(given.nativeType()).isArrayType()) {
            Column column = column(given);
            SchemaBuilder schema = ReleasedForms.schema(debezium.schemaBuilder(column));
            registration.register(hex ? schema.name(ColumnType.HEX.schemaName()) : schema, new ColumnForm(debezium, column, schema, given.defaultValue(), config.getUnavailableValuePlaceholder()));
        }
    }

    /** Whether the server may keep values apart from their row, and Debezium does not always tell such a one that was not changed from NULL. */
    private boolean lacksPlaceholder(RelationalColumn given) {
        return switch (given.nativeType()) {
            case PgOid.BYTEA -> config.binaryHandlingMode() != BinaryHandlingMode.BYTES;
            case PgOid.BIT -> given.length().orElse(1) > Long.SIZE;
            default -> List.of(types.vectorOid(), types.halfVectorOid(), types.sparseVectorOid(), types.geometryOid(), types.geographyOid()).contains(given.nativeType());
        };
    }

    private static Column column(RelationalColumn given) {
        ColumnEditor column = Column.editor().name(given.name()).jdbcType(given.jdbcType()).nativeType(given.nativeType())
                .type(given.typeName(), given.typeExpression()).optional(given.isOptional());
        given.length().ifPresent(column::length);
        given.scale().ifPresent(column::scale);
        return column.create();
    }

    private String placeholder() {
        return new String(config.getUnavailableValuePlaceholder(), StandardCharsets.UTF_8);
    }

    private Object text(Object value) {
        if (UnchangedToastedReplicationMessageColumn.isUnchangedToastedValue(value)) {
            return placeholder();
        }
        try {
            return switch (value) {
                case PGobject object -> object.getValue();
                case SQLXML xml -> xml.getString();
                default -> value.toString();
            };
        } catch (SQLException e) {
            throw new DataException("cannot read a value as text: " + e.getMessage(), e);
        }
    }
}
