package io.millrace.admin;

import static io.millrace.admin.Failures.await;

import java.util.Collection;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/** Describes topics. */
public record TopicAdmin(Admin admin) {

    public TopicDescription describe(String name) throws InterruptedException {
        return await(admin.describeTopics(List.of(name)).topicNameValues().get(name));
    }

    public Config config(String name) throws InterruptedException {
        ConfigResource resource = new ConfigResource(ConfigResource.Type.TOPIC, name);
        return await(admin.describeConfigs(List.of(resource)).values().get(resource));
    }

    /** Returns the partitions that have a leader. Offsets of the others cannot be looked up. */
    public static List<TopicPartition> onlinePartitions(Collection<TopicDescription> topics) {
        return topics.stream()
                .flatMap(topic -> topic.partitions().stream()
                        .filter(partition -> partition.leader() != null
                                && !partition.leader().isEmpty())
                        .map(partition -> new TopicPartition(topic.name(), partition.partition())))
                .toList();
    }
}
