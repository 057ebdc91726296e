package io.millrace.broker.group.modern;

import io.millrace.broker.config.ConfigKey;
import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.GroupNodeKeys;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ResourceConfigs;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.coordinator.group.GroupConfigManager;
import org.apache.kafka.coordinator.group.GroupCoordinatorConfig;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfig;

/** Hands the node's and the groups' membership settings to Kafka's coordinator. */
final class KafkaSettings {

    private final NodeSettings node;
    private final GroupCoordinatorConfig coordinator;
    private final GroupConfigManager groups;
    private ResourceConfigs applied = ClusterImage.EMPTY.resources();

    KafkaSettings(NodeSettings node) {
        this.node = node;
        Map<String, String> values = new HashMap<>();
        GroupNodeKeys.membership().forEach(key -> values.put(key, node.value(key)));
        // ShareGroupConfig also reads keys that only the coordinator's definition has.
        ConfigDef definition = new ConfigDef(GroupCoordinatorConfig.CONFIG_DEF);
        ShareGroupConfig.CONFIG_DEF.configKeys().values().forEach(definition::define);
        AbstractConfig config = new AbstractConfig(definition, values, false);
        coordinator = new GroupCoordinatorConfig(config);
        groups = new GroupConfigManager(coordinator, new ShareGroupConfig(config));
    }

    GroupCoordinatorConfig coordinator() {
        return coordinator;
    }

    GroupConfigManager groups() {
        return groups;
    }

    /** Applies the group settings that have changed since the last call. */
    void follow(ResourceConfigs resources) {
        if (resources == applied) {
            return;
        }
        Set<String> ids = new HashSet<>(applied.names(ConfigResource.Type.GROUP));
        ids.addAll(resources.names(ConfigResource.Type.GROUP));
        for (String id : ids) {
            Map<String, String> set = resources.of(ConfigResource.Type.GROUP, id);
            if (!set.equals(applied.of(ConfigResource.Type.GROUP, id))) {
                groups.updateGroupConfig(id, membership(set));
            }
        }
        applied = resources;
    }

    private Properties membership(Map<String, String> set) {
        Properties properties = new Properties();
        for (ConfigKey key : GroupKeys.all()) {
            if (!set.isEmpty() && GroupNodeKeys.membership().contains(GroupKeys.nodeKey(key.name()))) {
                properties.put(key.name(), GroupKeys.value(key.name(), set, node));
            }
        }
        return properties;
    }
}
