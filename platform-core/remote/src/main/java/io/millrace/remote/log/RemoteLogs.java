package io.millrace.remote.log;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogReader;
import io.millrace.api.log.LogWriter;
import io.millrace.remote.settings.ClusterSettings;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** The partitions of the external cluster. None of them is stored in this process. */
public final class RemoteLogs implements LocalLogs, AutoCloseable {

    private final TopicMetadataCache topics;
    private final BrokerConnections connections;

    public RemoteLogs(ClusterSettings cluster, Admin admin) {
        this.topics = new TopicMetadataCache(admin);
        this.connections = new BrokerConnections(cluster);
    }

    @Override
    public Set<String> topics() {
        return topics.names();
    }

    @Override
    public OptionalInt partitions(String topic) {
        return topics.find(topic)
                .map(found -> OptionalInt.of(found.partitions().size()))
                .orElse(OptionalInt.empty());
    }

    @Override
    public Optional<String> topicId(String topic) {
        return topics.find(topic).map(found -> found.topicId().toString());
    }

    @Override
    public List<Integer> offlinePartitions(String topic) {
        return topics.find(topic).stream()
                .flatMap(found -> found.partitions().stream())
                .filter(partition ->
                        partition.leader() == null || partition.leader().isEmpty())
                .map(TopicPartitionInfo::partition)
                .toList();
    }

    @Override
    public void invalidateMetadata() {
        topics.invalidateAll();
    }

    @Override
    public void invalidateMetadata(String topic) {
        topics.invalidate(topic);
    }

    @Override
    public Optional<LogReader> reader(String topic, int partition) {
        return topics.find(topic)
                .filter(found -> partition < found.partitions().size())
                .map(_ -> new RemoteReader(topics, connections, new TopicPartition(topic, partition)));
    }

    @Override
    public Optional<LogWriter> writer(String clientId, String transactionalId) {
        return Optional.empty();
    }

    @Override
    public void close() {
        connections.close();
    }
}
