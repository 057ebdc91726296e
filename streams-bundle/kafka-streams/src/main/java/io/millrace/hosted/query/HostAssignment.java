package io.millrace.hosted.query;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.internals.StreamsMetadataImpl;

/**
 * Answers Kafka Streams' metadata calls for a topology on Millrace's engine, which has no standby tasks. Pure.
 *
 * @param partitionCounts returns a topic's partition count
 * @param hosts           the partition numbers that each {@code application.server} runs, of all sub-topologies
 */
public record HostAssignment(
        InternalTopologyBuilder topology, ToIntFunction<String> partitionCounts, Map<HostInfo, Set<Integer>> hosts) {

    public List<StreamsMetadata> all() {
        return hosts.keySet().stream()
                .sorted(Comparator.comparing(HostInfo::host).thenComparingInt(HostInfo::port))
                .map(this::describe)
                .toList();
    }

    private StreamsMetadata describe(HostInfo host) {
        Set<TopicPartition> partitions = topology.fullSourceTopicNames().stream()
                .flatMap(topic -> hosts.get(host).stream()
                        .filter(partition -> partition < partitionCounts.applyAsInt(topic))
                        .map(partition -> new TopicPartition(topic, partition)))
                .collect(Collectors.toSet());
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        Set<String> stores = topology.allStateStoreNames().stream()
                .filter(store -> !Collections.disjoint(topics, topology.sourceTopicsForStore(store)))
                .collect(Collectors.toSet());
        return new StreamsMetadataImpl(host, stores, partitions, Set.of(), Set.of());
    }

    public List<StreamsMetadata> forStore(String store) {
        return all().stream()
                .filter(host -> host.stateStoreNames().contains(store))
                .toList();
    }

    /** Returns null for an unknown store, as Kafka Streams does. */
    public <K> KeyQueryMetadata forKey(String store, K key, StreamPartitioner<? super K, ?> partitioner) {
        if (hosts.values().stream().allMatch(Set::isEmpty)) {
            return KeyQueryMetadata.NOT_AVAILABLE;
        }
        Collection<String> sources = topology.sourceTopicsForStore(store);
        if (sources.isEmpty()) {
            return null;
        }
        String widest = Collections.max(sources, Comparator.comparingInt(partitionCounts));
        Set<Integer> partitions = partitioner
                .partitions(widest, key, null, partitionCounts.applyAsInt(widest))
                .orElse(Set.of());
        if (partitions.size() != 1) {
            throw new IllegalArgumentException(
                    "the partitioner must return one partition for a key, but returned " + partitions);
        }
        int partition = partitions.iterator().next();
        HostInfo active = hosts.keySet().stream()
                .filter(host -> hosts.get(host).contains(partition))
                .findFirst()
                .orElse(HostInfo.unavailable());
        return new KeyQueryMetadata(active, Set.of(), partition);
    }
}
