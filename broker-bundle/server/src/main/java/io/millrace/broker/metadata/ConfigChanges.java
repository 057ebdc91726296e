package io.millrace.broker.metadata;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.quota.QuotaAlteration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.Topic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Alters dynamic configurations and client quotas. Thread-safe; blocks until a change is durable and applied on this
 * node.
 */
public final class ConfigChanges {

    private static final Logger LOG = LoggerFactory.getLogger(ConfigChanges.class);

    private final MetadataWriter writer;
    private final MetadataPublisher publisher;
    private final String self;

    /** @param self this node's id, which names its own broker configuration */
    ConfigChanges(MetadataWriter writer, MetadataPublisher publisher, String self) {
        this.writer = writer;
        this.publisher = publisher;
        this.self = self;
    }

    /**
     * Alters and applies the configuration of a topic, a node (the empty name means all nodes), a group or a client
     * metrics subscription.
     *
     * @param change maps the current settings to the new ones
     * @param validateOnly whether to validate without changing anything
     * @throws org.apache.kafka.common.errors.ApiException naming the rejected setting; nothing has changed then
     */
    public void alter(ConfigResource resource, UnaryOperator<Map<String, String>> change, boolean validateOnly) {
        writer.change(image -> {
            if (resource.type() == ConfigResource.Type.TOPIC) {
                alterTopic(image, resource.name(), change, validateOnly);
            } else {
                alterResource(image, resource, change, validateOnly);
            }
            return null;
        });
    }

    private void alterTopic(
            ClusterImage image, String name, UnaryOperator<Map<String, String>> change, boolean validateOnly) {
        if (name.isEmpty()) {
            throw new InvalidRequestException("Default topic resources are not allowed: name the topic");
        }
        Topic.validate(name);
        TopicImage topic = image.topic(name)
                .orElseThrow(() -> new UnknownTopicOrPartitionException("topic " + name + " does not exist"));
        Map<String, String> config = publisher.defaults().check(change.apply(topic.config()));
        MetadataVersion.checkTopicConfig(image, config);
        TieredTopics.check(image, publisher.settings(), name, topic.config(), config);
        if (validateOnly || config.equals(topic.config())) {
            return;
        }
        List<MetadataRecord> records =
                new ArrayList<>(TieredTopics.onChange(image, topic.id(), topic.config(), config));
        records.add(new MetadataRecord.TopicConfigured(topic.id(), config));
        writer.commit(image, records);
        LOG.info("topic {} configuration changed to {}", name, config);
    }

    private void alterResource(
            ClusterImage image,
            ConfigResource resource,
            UnaryOperator<Map<String, String>> change,
            boolean validateOnly) {
        ConfigRules.checkName(resource, self, image.nodes());
        Map<String, String> before = image.resources().of(resource.type(), resource.name());
        Map<String, String> requested = change.apply(before);
        Map<String, String> config;
        try {
            config = ConfigRules.check(resource, before, requested, publisher.settings());
            if (resource.type() == ConfigResource.Type.BROKER) {
                NodeSettings next = publisher.settingsFor(image.resources().with(resource, config));
                TopicDefaults.of(next).check(Map.of());
                if (!next.topicDefaults().equals(publisher.settings().topicDefaults())) {
                    TieredTopics.checkDefaults(image, next);
                }
                publisher.check(next);
            }
        } catch (InvalidConfigurationException e) {
            throw ConfigRules.refusal(resource, e);
        }
        if (validateOnly || config.equals(before)) {
            return;
        }
        writer.commit(image, List.of(new MetadataRecord.ResourceConfigured(resource, config)));
        LOG.info(
                "{} {} configuration changed; it now sets {}",
                resource.type(),
                resource.name().isEmpty() ? "default" : resource.name(),
                config.keySet());
    }

    /**
     * Sets and removes quotas of one entity.
     *
     * @throws InvalidRequestException if the alteration is invalid
     */
    public void alterQuotas(QuotaAlteration alteration, boolean validateOnly) {
        writer.change(image -> {
            Map<String, Double> values = alteration.applied(image.quotas());
            if (!validateOnly) {
                writer.commit(
                        image,
                        List.of(new MetadataRecord.QuotasSet(alteration.entity().entries(), values)));
                LOG.info("quotas of {} changed to {}", alteration.entity(), values);
            }
            return null;
        });
    }
}
