package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ElectionNotNeededException;
import org.apache.kafka.common.errors.EligibleLeadersNotAvailableException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** An unclean leader election, through Kafka's admin API. */
@Command(
        name = "elect",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Run an unclean leader election: the live replica with the longest log becomes the leader of each offline"
                    + " partition.",
            "Acknowledged records that are missing on that replica are lost. Without --unclean, only lists the offline"
                    + " partitions."
        })
final class ClusterElect implements Callable<Integer> {

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "Only these topics (default: all).")
    private List<String> topics = List.of();

    @Option(names = "--unclean", description = "Run the election and accept possible data loss.")
    private boolean unclean;

    @Mixin
    private KafkaTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (Admin admin = target.admin()) {
            Set<TopicPartition> offline = offline(admin);
            if (offline.isEmpty()) {
                System.err.println("every partition has a leader");
                return 0;
            }
            if (!unclean) {
                offline.forEach(partition -> report(partition, false, "has no leader"));
                System.err.println("nothing was changed; add --unclean to elect leaders and accept possible data loss");
                return 0;
            }
            Map<TopicPartition, Optional<Throwable>> results = KafkaResults.await(
                    admin.electLeaders(ElectionType.UNCLEAN, offline).partitions());
            boolean allElected = true;
            for (TopicPartition partition : offline) {
                Optional<Throwable> failure =
                        results.get(partition).filter(cause -> !(cause instanceof ElectionNotNeededException));
                allElected &= failure.isEmpty();
                report(
                        partition,
                        failure.isEmpty(),
                        failure.map(ClusterElect::reason).orElse("has a leader"));
            }
            return allElected ? 0 : 1;
        }
    }

    private static String reason(Throwable failure) {
        return failure instanceof EligibleLeadersNotAvailableException
                ? "has no live replica; start one, or delete the topic"
                : "has no leader: " + failure.getMessage();
    }

    private void report(TopicPartition partition, boolean elected, String text) {
        output.printResult(
                partition + " " + text,
                row("topic", partition.topic(), "partition", partition.partition(), "elected", elected));
    }

    private Set<TopicPartition> offline(Admin admin) throws IOException, InterruptedException {
        Set<String> existing = KafkaResults.await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        for (String topic : topics) {
            if (!existing.contains(topic)) {
                throw KafkaResults.notFound("topic", topic, existing);
            }
        }
        Set<TopicPartition> offline = new LinkedHashSet<>();
        KafkaResults.await(admin.describeTopics(topics.isEmpty() ? existing : Set.copyOf(topics))
                        .allTopicNames())
                .values()
                .stream()
                .sorted(Comparator.comparing(TopicDescription::name))
                .forEach(topic -> topic.partitions().stream()
                        .filter(partition ->
                                partition.leader() == null || partition.leader().id() < 0)
                        .forEach(partition -> offline.add(new TopicPartition(topic.name(), partition.partition()))));
        return offline;
    }
}
