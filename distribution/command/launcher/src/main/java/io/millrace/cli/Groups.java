package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ConsumerGroupDescription;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.MemberDescription;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "group",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "List, describe or delete consumer groups, or reset their offsets.")
final class Groups implements Runnable {

    private static final Comparator<TopicPartition> ORDER =
            Comparator.comparing(TopicPartition::topic).thenComparing(TopicPartition::partition);

    private static final String PARAMETER_ALTERNATIVE = "Alternative to the positional parameter.";

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(
            name = "list",
            mixinStandardHelpOptions = true,
            description = "List consumer groups. LAG is the total over all partitions of the group.")
    int list(@Mixin KafkaTarget target, @Mixin Output output) throws IOException, InterruptedException {
        try (Admin admin = target.admin()) {
            List<String> names = groupIds(admin);
            Map<String, Map<TopicPartition, OffsetAndMetadata>> committed = names.isEmpty()
                    ? Map.of()
                    : KafkaResults.await(admin.listConsumerGroupOffsets(names.stream()
                                    .collect(Collectors.toMap(
                                            Function.identity(), _ -> new ListConsumerGroupOffsetsSpec())))
                            .all());
            Map<TopicPartition, Long> ends = endOffsets(
                    admin,
                    committed.values().stream()
                            .flatMap(offsets -> offsets.keySet().stream())
                            .distinct()
                            .toList());
            Map<String, ConsumerGroupDescription> groups =
                    KafkaResults.await(admin.describeConsumerGroups(names).all());
            List<Map<String, Object>> rows = new ArrayList<>();
            for (String name : names) {
                ConsumerGroupDescription group = groups.get(name);
                Map<TopicPartition, OffsetAndMetadata> offsets = committed.getOrDefault(name, Map.of());
                long lag = 0;
                for (Map.Entry<TopicPartition, OffsetAndMetadata> offset : offsets.entrySet()) {
                    lag += offset.getValue() == null
                            ? 0
                            : Math.max(
                                    0,
                                    ends.getOrDefault(offset.getKey(), 0L)
                                            - offset.getValue().offset());
                }
                rows.add(row(
                        "name",
                        name,
                        "state",
                        group.groupState().toString(),
                        "members",
                        group.members().size(),
                        "topics",
                        new TreeSet<>(offsets.keySet().stream()
                                .map(TopicPartition::topic)
                                .toList()),
                        "lag",
                        lag));
            }
            return output.printTable(rows, "name", "state", "members", "lag");
        }
    }

    /** Lists consumer groups only. Groups with other protocols, such as those of Connect workers, have no offsets. */
    private static List<String> groupIds(Admin admin) throws IOException, InterruptedException {
        return KafkaResults.await(admin.listGroups().all()).stream()
                .filter(group -> group.protocol().isEmpty() || group.protocol().equals("consumer"))
                .map(GroupListing::groupId)
                .sorted()
                .toList();
    }

    /** Returns the end offsets of those partitions that still exist and have a leader. */
    private static Map<TopicPartition, Long> endOffsets(Admin admin, Collection<TopicPartition> partitions)
            throws IOException, InterruptedException {
        Collection<String> existing = KafkaResults.await(
                admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        Collection<String> topics = partitions.stream()
                .map(TopicPartition::topic)
                .distinct()
                .filter(existing::contains)
                .toList();
        Collection<TopicPartition> online =
                KafkaResults.await(admin.describeTopics(topics).allTopicNames()).values().stream()
                        .flatMap(topic -> Offsets.onlinePartitions(topic).stream())
                        .filter(partitions::contains)
                        .toList();
        return Offsets.of(admin).end(online);
    }

    @Command(
            name = "describe",
            mixinStandardHelpOptions = true,
            description = "Show a group's committed offset, lag and consumer for each partition.")
    int describe(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "GROUP", arity = "0..1") String parameter,
            @Option(names = "--group", paramLabel = "GROUP", description = PARAMETER_ALTERNATIVE) String option)
            throws IOException, InterruptedException {
        String name = KafkaToolSyntax.name(spec.subcommands().get("describe"), "group", parameter, option);
        try (Admin admin = target.admin()) {
            ConsumerGroupDescription group = describeExisting(admin, name);
            Map<TopicPartition, OffsetAndMetadata> committed = new TreeMap<>(ORDER);
            committed.putAll(
                    KafkaResults.await(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata()));
            Map<TopicPartition, MemberDescription> owners = new HashMap<>();
            group.members()
                    .forEach(member ->
                            member.assignment().topicPartitions().forEach(partition -> owners.put(partition, member)));
            owners.keySet().forEach(partition -> committed.putIfAbsent(partition, null));
            Map<TopicPartition, Long> ends = endOffsets(admin, committed.keySet());
            List<Map<String, Object>> rows = new ArrayList<>();
            committed.forEach((partition, offset) -> {
                Long end = ends.get(partition);
                MemberDescription owner = owners.get(partition);
                rows.add(row(
                        "topic",
                        partition.topic(),
                        "partition",
                        partition.partition(),
                        "offset",
                        offset == null ? null : offset.offset(),
                        "end",
                        end,
                        "lag",
                        end == null || offset == null ? null : Math.max(0, end - offset.offset()),
                        "client",
                        owner == null ? null : owner.clientId(),
                        "host",
                        owner == null ? null : owner.host().replaceFirst("^/", "")));
            });
            if (output.isJson()) {
                return output.printJson(row(
                        "name",
                        name,
                        "state",
                        group.groupState().toString(),
                        "members",
                        group.members().size(),
                        "partitions",
                        rows));
            }
            System.out.println(name + ": " + group.groupState() + ", members: "
                    + group.members().size());
            return output.printTable(
                    rows,
                    Map.of("offset", "CURRENT OFFSET", "end", "END OFFSET", "client", "CLIENT ID"),
                    "topic",
                    "partition",
                    "offset",
                    "end",
                    "lag",
                    "client",
                    "host");
        }
    }

    @Command(
            name = "reset",
            mixinStandardHelpOptions = true,
            description =
                    "Reset a group's offsets. The group must have no active members. A group that does not exist is"
                            + " created with offsets for the given topics.")
    int reset(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "GROUP", arity = "0..1") String parameter,
            @Option(names = "--group", paramLabel = "GROUP", description = PARAMETER_ALTERNATIVE) String option,
            @Mixin ResetTarget to,
            @Option(
                            names = "--topic",
                            paramLabel = "TOPIC",
                            description = "Only this topic, or some of its partitions, as in orders:0,2 (default: all"
                                    + " partitions with committed offsets). Repeatable.")
                    List<String> topics,
            @Option(names = "--all-topics", hidden = true) boolean allTopics)
            throws IOException, InterruptedException {
        CommandLine line = spec.subcommands().get("reset");
        String name = KafkaToolSyntax.name(line, "group", parameter, option);
        if (allTopics && topics != null) {
            throw new CommandLine.ParameterException(line, "--all-topics and --topic are mutually exclusive");
        }
        Position position = to.position(line);
        boolean dryRun = to.isDryRun();
        try (Admin admin = target.admin()) {
            int members = memberCount(admin, name);
            if (members > 0 && !dryRun) {
                throw new IOException("group " + name + " has " + members
                        + (members == 1 ? " active member; stop it" : " active members; stop them") + " first");
            }
            Map<TopicPartition, OffsetAndMetadata> committed =
                    KafkaResults.await(admin.listConsumerGroupOffsets(name).partitionsToOffsetAndMetadata());
            if (topics == null && committed.isEmpty()) {
                throw groupIds(admin).contains(name)
                        ? new IOException(
                                "group " + name + " has no committed offsets; specify the topics with --topic")
                        : KafkaResults.notFound("group", name, groupIds(admin));
            }
            Collection<TopicPartition> partitions = new TreeSet<>(ORDER);
            partitions.addAll(topics == null ? committed.keySet() : partitions(admin, topics));
            Map<TopicPartition, Long> offsets = Offsets.of(admin).at(position, partitions);
            ResetTarget.check(position, offsets, Offsets.of(admin).end(partitions), Instant.now())
                    .forEach(warning -> System.err.println("warning: " + warning));
            if (!dryRun) {
                Map<TopicPartition, OffsetAndMetadata> changed = new HashMap<>();
                offsets.forEach((partition, offset) -> changed.put(partition, new OffsetAndMetadata(offset)));
                KafkaResults.await(
                        admin.alterConsumerGroupOffsets(name, changed).all());
            }
            List<Map<String, Object>> rows = new ArrayList<>();
            for (TopicPartition partition : partitions) {
                OffsetAndMetadata before = committed.get(partition);
                rows.add(row(
                        "topic",
                        partition.topic(),
                        "partition",
                        partition.partition(),
                        "before",
                        before == null ? null : before.offset(),
                        "offset",
                        offsets.get(partition)));
            }
            if (to.awaitsExecute()) {
                System.err.println("nothing was changed; as with kafka-consumer-groups, add --execute");
            }
            return output.printTable(
                    rows,
                    Map.of("before", "OLD OFFSET", "offset", "NEW OFFSET"),
                    "topic",
                    "partition",
                    "before",
                    "offset");
        }
    }

    @Command(
            name = "delete",
            mixinStandardHelpOptions = true,
            description = "Delete groups and their committed offsets.")
    int delete(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "GROUP", arity = "0..*") List<String> parameters,
            @Option(names = "--group", paramLabel = "GROUP", description = PARAMETER_ALTERNATIVE) List<String> options)
            throws IOException, InterruptedException {
        List<String> names = KafkaToolSyntax.names(spec.subcommands().get("delete"), "group", parameters, options);
        try (Admin admin = target.admin()) {
            for (String name : names) {
                try {
                    KafkaResults.await(admin.deleteConsumerGroups(List.of(name)).all());
                } catch (IOException e) {
                    throw KafkaResults.isGroupNotFound(e) ? KafkaResults.notFound("group", name, groupIds(admin)) : e;
                }
                output.printResult("deleted " + name, row("name", name, "deleted", true));
            }
        }
        return 0;
    }

    static Position position(CommandLine line, String text) {
        try {
            return Position.parse(text, Clock.system(ZoneId.systemDefault()));
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(line, e.getMessage(), e);
        }
    }

    private static Collection<TopicPartition> partitions(Admin admin, Collection<String> topics)
            throws IOException, InterruptedException {
        List<TopicPartition> partitions = new ArrayList<>();
        for (String topic : topics) {
            String[] parts = topic.split(":", 2);
            Collection<TopicPartition> online = Offsets.onlinePartitions(Topics.describeExisting(admin, parts[0]));
            if (parts.length == 1) {
                partitions.addAll(online);
                continue;
            }
            for (String number : parts[1].split(",", -1)) {
                partitions.add(online.stream()
                        .filter(partition ->
                                Integer.toString(partition.partition()).equals(number.strip()))
                        .findFirst()
                        .orElseThrow(() -> new IOException("topic " + parts[0] + " has no partition '" + number
                                + "' with a leader; 'millrace topic describe " + parts[0] + "' shows its partitions")));
            }
        }
        return partitions;
    }

    private static ConsumerGroupDescription describeExisting(Admin admin, String name)
            throws IOException, InterruptedException {
        try {
            return KafkaResults.await(
                            admin.describeConsumerGroups(List.of(name)).all())
                    .get(name);
        } catch (IOException e) {
            throw KafkaResults.isGroupNotFound(e) ? KafkaResults.notFound("group", name, groupIds(admin)) : e;
        }
    }

    private static int memberCount(Admin admin, String name) throws IOException, InterruptedException {
        try {
            return KafkaResults.await(
                            admin.describeConsumerGroups(List.of(name)).all())
                    .get(name)
                    .members()
                    .size();
        } catch (IOException e) {
            if (KafkaResults.isGroupNotFound(e)) {
                return 0;
            }
            throw e;
        }
    }
}
