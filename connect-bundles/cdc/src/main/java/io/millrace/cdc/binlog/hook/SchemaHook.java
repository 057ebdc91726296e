package io.millrace.cdc.binlog.hook;

import io.debezium.bean.StandardBeanNames;
import io.debezium.bean.spi.BeanRegistry;
import io.debezium.bean.spi.BeanRegistryAware;
import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.binlog.BinlogConnectorConfig;
import io.debezium.connector.binlog.jdbc.BinlogFieldReader;
import io.debezium.processors.spi.PostProcessor;
import io.debezium.relational.RelationalDatabaseConnectorConfig;
import io.debezium.relational.RelationalDatabaseSchema;
import io.debezium.relational.TableId;
import io.debezium.relational.ValueConverterProvider;
import io.debezium.relational.ddl.DdlParser;
import io.millrace.cdc.binlog.CaptureLink;
import io.millrace.cdc.binlog.Internals;
import io.millrace.cdc.binlog.SqlStatement;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;

/**
 * Installs {@link TolerantParser}, {@link ExactReader} and {@link ExactValues}. It is a post processor because Debezium
 * injects its beans into post processors before it reads any table definition.
 */
public final class SchemaHook implements PostProcessor, BeanRegistryAware {

    @Override
    public void injectBeanRegistry(BeanRegistry beans) {
        RelationalDatabaseConnectorConfig config = beans.lookupByName(StandardBeanNames.CONNECTOR_CONFIG, RelationalDatabaseConnectorConfig.class);
        RelationalDatabaseSchema schema = beans.lookupByName(StandardBeanNames.DATABASE_SCHEMA, RelationalDatabaseSchema.class);
        CaptureLink link = link(config);
        try {
            Object builder = Internals.get(schema, "schemaBuilder");
            Internals.set(builder, "valueConverterProvider", new ExactValues((ValueConverterProvider) Internals.get(builder, "valueConverterProvider"), link));
            Internals.set(schema, "ddlParser", new TolerantParser((DdlParser) Internals.get(schema, "ddlParser"), config.getTableFilters().dataCollectionFilter()).proxy());
            Object connection = Internals.get(link.debeziumTask(), "connection");
            Internals.set(connection, "fieldReader", new ExactReader((BinlogConnectorConfig) config, (BinlogFieldReader) Internals.get(connection, "fieldReader")));
        } catch (ReflectiveOperationException | ClassCastException | IllegalArgumentException | LinkageError e) {
            link.warnings().add(Internals.unsupported("UUID, ENUM, YEAR and DATETIME values may be wrong", e));
        }
    }

    static CaptureLink link(CommonConnectorConfig config) {
        return CaptureLink.of(config.getConfig().getString("name", "capture"));
    }

    static TableId id(SqlStatement.Name table) {
        return new TableId(table.database(), null, table.table());
    }

    @Override
    public void configure(Map<String, ?> options) {
        // No settings.
    }

    @Override
    public void apply(Object key, Struct value) {
        // Records are not modified.
    }

    @Override
    public void close() {
        // No resources.
    }
}
