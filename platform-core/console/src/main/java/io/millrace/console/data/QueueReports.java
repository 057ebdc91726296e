package io.millrace.console.data;

import io.millrace.admin.Failures;
import io.millrace.admin.GroupAdmin;
import io.millrace.admin.GroupView;
import io.millrace.admin.Offsets;
import io.millrace.api.broker.SharePartitions.Partition;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.caller.KafkaClients;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListGroupsOptions;
import org.apache.kafka.common.GroupType;
import org.apache.kafka.common.TopicPartition;

/**
 * Describes the share groups of the whole cluster. It uses Kafka's admin client, so it also works on an external cluster.
 * For one thread at a time.
 */
public final class QueueReports implements AutoCloseable {

    /** @param start the sum of a group's start offsets */
    private record Position(long start, long finished) {}

    private final KafkaClients clients;
    private final QueuePartitions partitions;
    private final Map<String, Position> positions = new HashMap<>();

    public QueueReports(KafkaClients clients, QueuePartitions partitions) {
        this.clients = clients;
        this.partitions = partitions;
    }

    public List<PipelineObject> read() throws InterruptedException {
        Admin admin = clients.admin();
        Map<String, GroupType> groups = GroupAdmin.types(KafkaClients.await(
                admin.listGroups(ListGroupsOptions.forShareGroups()).all()));
        positions.keySet().retainAll(groups.keySet());
        if (groups.isEmpty()) {
            return List.of();
        }
        GroupAdmin available = new GroupAdmin(admin, Failures.OMIT);
        Map<String, GroupView> views = available.describe(groups);
        Map<String, String> deadLetterTopics = Queues.deadLetterTopics(admin, groups.keySet());
        Map<String, List<Partition>> loaded =
                partitions.all().stream().collect(Collectors.groupingBy(Partition::group));
        Instant time = Instant.now();
        Map<String, Map<TopicPartition, GroupAdmin.Progress>> offsets = available.progress(groups);
        Map<TopicPartition, Long> ends = Offsets.of(admin, Failures.OMIT)
                .end(offsets.values().stream()
                        .flatMap(each -> each.keySet().stream())
                        .collect(Collectors.toSet()));
        return groups.keySet().stream()
                .map(id -> {
                    Optional<GroupView> view = Optional.ofNullable(views.get(id));
                    List<Partition> own = loaded.getOrDefault(id, List.of());
                    return new PipelineObject(
                            new Ref(Kind.QUEUE, id),
                            view.map(QueueReports::consumers).orElse(""),
                            view.map(group -> group.state().name()).orElse("UNKNOWN"),
                            inputs(offsets.get(id).keySet(), view),
                            Stream.ofNullable(deadLetterTopics.get(id))
                                    .filter(topic -> !topic.isEmpty())
                                    .map(topic -> new Ref(Kind.TOPIC, topic))
                                    .toList(),
                            List.of(),
                            progress(id, offsets.get(id), ends, own),
                            problem(id, own),
                            time);
                })
                .toList();
    }

    private static String consumers(GroupView group) {
        int count = group.members().size();
        return count == 0 ? "no consumers" : count == 1 ? "1 consumer" : count + " consumers";
    }

    private static List<Ref> inputs(Set<TopicPartition> started, Optional<GroupView> view) {
        return Stream.concat(started.stream(), view.stream().flatMap(group -> group.owners().keySet().stream()))
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .map(topic -> new Ref(Kind.TOPIC, topic))
                .toList();
    }

    private Progress progress(
            String id,
            Map<TopicPartition, GroupAdmin.Progress> offsets,
            Map<TopicPartition, Long> ends,
            List<Partition> loaded) {
        if (offsets.isEmpty()
                || !ends.keySet().containsAll(offsets.keySet())
                || offsets.values().stream().anyMatch(offset -> offset.lag().isEmpty())) {
            return Progress.UNKNOWN;
        }
        long lag = offsets.values().stream()
                .mapToLong(offset -> offset.lag().orElseThrow())
                .sum();
        long end = offsets.keySet().stream().mapToLong(ends::get).sum();
        long start =
                offsets.values().stream().mapToLong(GroupAdmin.Progress::offset).sum();
        // The lag and the ends are not read at the same moment. Only a reset of the offsets may lower the position.
        Position position = positions.merge(
                id,
                new Position(start, end - lag),
                (before, now) ->
                        now.start < before.start ? now : new Position(start, Math.max(before.finished, now.finished)));
        // A record that waits for its delivery time is not late.
        boolean onlyWaiting =
                lag <= loaded.stream().mapToLong(Partition::waiting).sum();
        return new Progress(position.finished, lag, onlyWaiting ? Optional.of(Duration.ZERO) : Optional.empty());
    }

    private static Optional<Problem> problem(String id, List<Partition> loaded) {
        return loaded.stream()
                .filter(partition -> !partition.problems().isEmpty())
                .max(Comparator.comparing(Partition::heldUp))
                .map(partition -> Problem.parse(
                        partition.heldUp(),
                        partition.problems().getFirst(),
                        "correct that, or name another dead-letter topic with millrace group config " + id));
    }

    @Override
    public void close() {
        clients.close();
    }
}
