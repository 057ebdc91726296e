package io.millrace.broker.mirror.control;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;

/**
 * Which clients use some topics of a source at one moment.
 *
 * @param ends the high watermarks
 * @param transactions describes the open transactions
 * @param members describes the groups whose members consume the topics
 */
record SourceActivity(
        SourceState state, Map<TopicPartition, Long> ends, Set<String> transactions, Set<String> members) {

    /** Blocks. @throws SourceConnection.Unavailable if a partition does not respond */
    static SourceActivity read(Site source, SourceState state, List<TopicPartition> partitions) {
        Map<TopicPartition, Long> ends = source.ends(partitions, Site.TIMEOUT_MS);
        Map<TopicPartition, Long> stable =
                source.offsets(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED, Site.TIMEOUT_MS);
        Map<String, String> owners = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            if (!ends.containsKey(partition) || !stable.containsKey(partition)) {
                throw new SourceConnection.Unavailable("partition " + partition + " is unavailable at the source");
            }
            if (stable.get(partition) < ends.get(partition)) {
                owners.merge(
                        partition.topic(), owners(source, partition), (first, next) -> first.isEmpty() ? next : first);
            }
        }
        Set<String> transactions = new TreeSet<>();
        owners.forEach((topic, names) -> transactions.add("topic " + topic + " has an open transaction" + names));
        Set<String> topics = partitions.stream().map(TopicPartition::topic).collect(Collectors.toSet());
        Set<String> members = new TreeSet<>();
        source.admin()
                .describeConsumerGroups(state.liveGroups())
                .describedGroups()
                .forEach((group, description) -> {
                    if (consumed(state, group, description).stream().anyMatch(it -> topics.contains(it.topic()))) {
                        members.add("group " + group + " has members");
                    }
                });
        return new SourceActivity(state, ends, transactions, members);
    }

    /** Falls back on the committed offsets while there is no assignment, or for another type of group. */
    private static Collection<TopicPartition> consumed(
            SourceState state, String group, KafkaFuture<ConsumerGroupDescription> future) {
        try {
            ConsumerGroupDescription description = Site.await(future);
            if (description.groupState() == GroupState.STABLE || description.groupState() == GroupState.EMPTY) {
                return description.members().stream()
                        .flatMap(member -> member.assignment().topicPartitions().stream())
                        .toList();
            }
        } catch (KafkaException _) {
            // The offsets have to do.
        }
        return state.offsets().getOrDefault(group, Map.of()).keySet();
    }

    /** Returns an empty text if the source's user may not see the transactional ids. */
    private static String owners(Site source, TopicPartition partition) {
        try {
            List<Long> producers = Site.await(
                            source.admin().describeProducers(List.of(partition)).partitionResult(partition))
                    .activeProducers()
                    .stream()
                    .filter(producer -> producer.currentTransactionStartOffset().isPresent())
                    .map(ProducerState::producerId)
                    .toList();
            ListTransactionsOptions filter = new ListTransactionsOptions().filterProducerIds(producers);
            String names = Site.await(source.admin().listTransactions(filter).all()).stream()
                    .filter(transaction -> producers.contains(transaction.producerId()))
                    .map(TransactionListing::transactionalId)
                    .sorted()
                    .collect(Collectors.joining(", "));
            return names.isEmpty() ? "" : " of " + names;
        } catch (KafkaException _) {
            return "";
        }
    }

    /** Describes the clients that are active now, or were since an earlier moment. Pure. */
    Set<String> clientsSince(SourceActivity earlier) {
        Set<String> clients = new TreeSet<>(transactions);
        clients.addAll(members);
        ends.forEach((partition, end) -> {
            if (!end.equals(earlier.ends.get(partition))) {
                clients.add("topic " + partition.topic() + " is being written");
            }
        });
        state.offsets().forEach((group, offsets) -> {
            Map<TopicPartition, OffsetAndMetadata> before =
                    earlier.state.offsets().getOrDefault(group, Map.of());
            if (!members.contains("group " + group + " has members")
                    && offsets.keySet().stream()
                            .anyMatch(it -> ends.containsKey(it) && !Objects.equals(offsets.get(it), before.get(it)))) {
                clients.add("group " + group + " commits offsets");
            }
        });
        return clients;
    }
}
