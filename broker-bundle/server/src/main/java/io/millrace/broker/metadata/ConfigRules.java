package io.millrace.broker.metadata;

import io.millrace.broker.config.BrokerKeys;
import io.millrace.broker.config.ClientMetricsKeys;
import io.millrace.broker.config.ConfigKey;
import io.millrace.broker.config.GroupKeys;
import io.millrace.broker.config.NodeSettings;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What may be set on resources that are no topics. */
final class ConfigRules {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigRules.class);
    private static final int LONGEST_NAME = 8192;

    private ConfigRules() {
    }

    /** @throws InvalidRequestException if there can be no such resource, with Kafka's reasons */
    static void checkName(ConfigResource resource, String self, ClusterNodes nodes) {
        String name = resource.name();
        switch (resource.type()) {
            case BROKER -> {
                if (!name.isEmpty() && !name.equals(self) && nodes.all().stream().noneMatch(node -> name.equals(Integer.toString(node.id())))) {
                    throw new InvalidRequestException("Unexpected broker id, expected " + self + " or an empty string for all nodes, but received " + name);
                }
            }
            case GROUP -> {
                if (name.isEmpty()) {
                    throw new InvalidRequestException("Default group resources are not allowed: name the group");
                }
            }
            case CLIENT_METRICS -> {
                if (name.isEmpty()) {
                    throw new InvalidRequestException("Subscription name can't be empty");
                }
            }
            default -> throw new InvalidRequestException("Unexpected resource type " + resource.type());
        }
        if (name.length() > LONGEST_NAME) {
            throw new InvalidRequestException("the resource name has " + name.length() + " characters; at most " + LONGEST_NAME + " are allowed");
        }
    }

    /**
     * @param before what is set, which was checked when it was
     * @return the new configuration as it is to be stored
     */
    static Map<String, String> check(ConfigResource resource, Map<String, String> before, Map<String, String> after, NodeSettings settings) {
        Map<String, String> checked = new HashMap<>();
        after.forEach((name, value) -> checked.put(name, value.equals(before.get(name))
                || (resource.type() == ConfigResource.Type.GROUP && name.equals(GroupKeys.COPY_PRINCIPAL)) ? value : key(resource.type(), name).check(value)));
        switch (resource.type()) {
            case GROUP -> GroupKeys.checkTogether(checked, settings);
            case CLIENT_METRICS -> ClientMetricsKeys.checkTogether(checked);
            case BROKER -> checkLevel(resource, before, checked);
            default -> { }
        }
        return checked;
    }

    /** Kafka takes values that a node cannot have for an invalid request, those of other resources for an invalid configuration. */
    static ApiException refusal(ConfigResource resource, InvalidConfigurationException refused) {
        return resource.type() == ConfigResource.Type.BROKER ? new InvalidRequestException(refused.getMessage(), refused) : refused;
    }

    private static void checkLevel(ConfigResource nodes, Map<String, String> before, Map<String, String> config) {
        String minIsr = config.get(Replication.MIN_ISR);
        if (!nodes.isDefault() && minIsr != null && !minIsr.equals(before.get(Replication.MIN_ISR))) {
            LOG.warn("{}={} has no effect on node {} alone, because all nodes must agree on it; use --entity-default, or set it on topics",
                    Replication.MIN_ISR, minIsr, nodes.name());
        }
        if (nodes.isDefault()) {
            config.keySet().stream().filter(BrokerKeys::isOfOneNode).findFirst().ifPresent(name -> {
                throw new InvalidConfigurationException(name + " cannot be set for all nodes, because their directories differ; set it per node");
            });
        }
    }

    private static ConfigKey key(ConfigResource.Type type, String name) {
        return switch (type) {
            case BROKER -> BrokerKeys.dynamic(name);
            case GROUP -> GroupKeys.get(name);
            case CLIENT_METRICS -> ClientMetricsKeys.get(name);
            default -> throw new InvalidRequestException("Unexpected resource type " + type);
        };
    }
}
