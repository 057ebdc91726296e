package io.millrace.broker;

import static io.millrace.broker.RestartableCluster.await;
import static io.millrace.broker.RestartableCluster.leader;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ElectLeadersResult;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** As in Kafka, a request that comes too late finds the election not needed, which the tools do not count as an error. */
@Timeout(180)
class ConcurrentElectionsTest {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 20;
    private static final int CLIENTS = 4;

    @TempDir
    private Path directory;

    @Test
    void anElectionThatSomebodyElseHasJustHeldIsNotNeeded() throws Exception {
        try (RestartableCluster cluster = new RestartableCluster(directory, 3, Map.of());
                Admin admin = cluster.admin()) {
            Set<TopicPartition> partitions = createWithOtherPreferredLeader(admin);

            List<Admin> clients = Stream.generate(cluster::admin).limit(CLIENTS).toList();
            List<Throwable> errors = new ArrayList<>();
            try {
                List<ElectLeadersResult> results = clients.stream()
                        .map(client -> client.electLeaders(ElectionType.PREFERRED, partitions))
                        .toList();
                for (ElectLeadersResult result : results) {
                    result.partitions().get().values().forEach(error -> error.ifPresent(errors::add));
                }
            } finally {
                clients.forEach(Admin::close);
            }

            assertThat(errors)
                    .hasSizeGreaterThanOrEqualTo((CLIENTS - 1) * PARTITIONS)
                    .hasOnlyElementsOfType(ElectionNotNeededException.class);
            awaitAll(admin, partition -> leader(partition) == 2);
        }
    }

    private static Set<TopicPartition> createWithOtherPreferredLeader(Admin admin) throws Exception {
        Map<Integer, List<Integer>> replicas =
                IntStream.range(0, PARTITIONS).boxed().collect(toMap(index -> index, _ -> List.of(1, 2, 3)));
        admin.createTopics(List.of(new NewTopic(TOPIC, replicas))).all().get();
        Map<TopicPartition, Optional<NewPartitionReassignment>> reordered = replicas.keySet().stream()
                .collect(toMap(
                        index -> new TopicPartition(TOPIC, index),
                        _ -> Optional.of(new NewPartitionReassignment(List.of(2, 3, 1)))));
        admin.alterPartitionReassignments(reordered).all().get();
        awaitAll(
                admin,
                partition -> partition.replicas().getFirst().id() == 2
                        && partition.isr().size() == 3);
        return reordered.keySet();
    }

    private static void awaitAll(Admin admin, Predicate<TopicPartitionInfo> condition) throws Exception {
        await(() -> {
            try {
                return admin.describeTopics(List.of(TOPIC)).allTopicNames().get().get(TOPIC).partitions().stream()
                        .allMatch(condition);
            } catch (ExecutionException _) {
                // The node that answered does not know the topic yet.
                return false;
            }
        });
    }
}
