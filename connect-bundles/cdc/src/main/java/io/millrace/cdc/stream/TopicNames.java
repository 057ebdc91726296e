package io.millrace.cdc.stream;

import io.debezium.schema.SchemaTopicNamingStrategy;
import io.debezium.spi.schema.DataCollectionId;
import java.util.Properties;

/**
 * Debezium's topic naming with a cache of the last result, because the name is requested for every row. Debezium
 * instantiates it from {@code topic.naming.strategy}.
 */
public final class TopicNames extends SchemaTopicNamingStrategy {

    private record Named(DataCollectionId table, String topic) {}

    // Not initialized yet while the superclass constructor runs.
    private volatile Named latest;

    public TopicNames(Properties settings) {
        super(settings);
    }

    @Override
    public String dataChangeTopic(DataCollectionId table) {
        Named named = latest;
        if (named == null || named.table != table) {
            named = new Named(table, super.dataChangeTopic(table));
            latest = named;
        }
        return named.topic;
    }
}
