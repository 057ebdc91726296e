package io.debezium.transforms;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.connector.ConnectRecord;

/**
 * The former name of {@link ToLogicalTopicRouter}. Replaces Debezium's class of this name, which honours the former
 * name of the cache size, but neither lists nor validates it.
 */
public class ByLogicalTableRouter<R extends ConnectRecord<R>> extends ToLogicalTopicRouter<R> {

    private static final String CACHE_SIZE = "logical.destination.cache.size";
    private static final String FORMER_CACHE_SIZE = "logical.table.cache.size";

    @Override
    public void configure(Map<String, ?> given) {
        Map<String, Object> settings = new HashMap<>(given);
        if (given.get(FORMER_CACHE_SIZE) != null) {
            settings.putIfAbsent(CACHE_SIZE, given.get(FORMER_CACHE_SIZE));
        }
        // The default of the new name differs, and existing topics have this one in their keys.
        settings.putIfAbsent("key.field.name", "__dbz__physicalTableIdentifier");
        super.configure(settings);
    }

    @Override
    public ConfigDef config() {
        ConfigDef settings = super.config();
        ConfigDef.ConfigKey size = settings.configKeys().get(CACHE_SIZE);
        return settings.define(
                FORMER_CACHE_SIZE, size.type, size.defaultValue, size.importance, "The former name of " + CACHE_SIZE);
    }
}
