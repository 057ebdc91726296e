package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import io.millrace.admin.Failures;
import io.millrace.admin.GroupAdmin;
import io.millrace.admin.GroupAdmin.Progress;
import io.millrace.admin.GroupView;
import io.millrace.admin.Offsets;
import io.millrace.admin.TopicAdmin;
import io.millrace.cli.record.Position;
import java.io.IOException;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.GroupType;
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
        subcommands = GroupConfig.class,
        description = "List, describe, configure or delete groups, or reset their offsets.")
final class Groups implements Runnable {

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
            description = "List groups. LAG is the total over all partitions of the group.")
    int list(@Mixin KafkaTarget target, @Mixin Output output) throws IOException, InterruptedException {
        return target.withAdmin(admin -> {
            GroupAdmin groups = new GroupAdmin(admin, Failures.THROW);
            Map<String, GroupType> types = groups.list();
            Map<String, Map<TopicPartition, Progress>> progress = groups.progress(types);
            Map<TopicPartition, Long> ends = endOffsets(
                    admin,
                    progress.values().stream()
                            .flatMap(offsets -> offsets.keySet().stream())
                            .distinct()
                            .toList());
            Map<String, GroupView> views = groups.describe(types);
            List<Map<String, Object>> rows = new ArrayList<>();
            for (String name : types.keySet()) {
                GroupView group = views.get(name);
                Map<TopicPartition, Progress> offsets = progress.get(name);
                long lag = offsets.entrySet().stream()
                        .mapToLong(offset -> offset.getValue().lagTo(ends.getOrDefault(offset.getKey(), 0L)))
                        .sum();
                rows.add(row(
                        "name",
                        name,
                        "state",
                        group.state().toString(),
                        "members",
                        group.members().size(),
                        "topics",
                        new TreeSet<>(offsets.keySet().stream()
                                .map(TopicPartition::topic)
                                .toList()),
                        "lag",
                        lag,
                        "type",
                        typeName(group)));
            }
            return output.printTable(rows, "name", "state", "members", "lag", "type");
        });
    }

    private static String typeName(GroupView group) {
        return group.type().toString().toLowerCase(Locale.ROOT);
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
        List<TopicPartition> online = TopicAdmin.onlinePartitions(
                KafkaResults.await(admin.describeTopics(topics).allTopicNames()).values());
        return Offsets.of(admin, Failures.THROW)
                .end(online.stream().filter(partitions::contains).toList());
    }

    private static IOException notFound(Admin admin, String name) throws InterruptedException {
        return KafkaResults.notFound(
                "group", name, new GroupAdmin(admin, Failures.THROW).list().keySet());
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
        return target.withAdmin(admin -> {
            GroupAdmin groups = new GroupAdmin(admin, Failures.THROW);
            GroupView group = groups.find(name).orElse(null);
            if (group == null) {
                throw notFound(admin, name);
            }
            Map<TopicPartition, Progress> committed = groups.progress(name, group.type());
            Map<TopicPartition, List<GroupView.Member>> owners = group.owners();
            owners.keySet().forEach(partition -> committed.putIfAbsent(partition, null));
            Map<TopicPartition, Long> ends = endOffsets(admin, committed.keySet());
            List<Map<String, Object>> rows = new ArrayList<>();
            committed.forEach((partition, offset) -> rows.add(row(
                    "topic",
                    partition.topic(),
                    "partition",
                    partition.partition(),
                    "offset",
                    offset == null ? null : offset.offset(),
                    "end",
                    ends.get(partition),
                    "lag",
                    offset == null ? null : offset.lagTo(ends.get(partition)),
                    "client",
                    joined(owners.get(partition), GroupView.Member::clientId),
                    "host",
                    joined(owners.get(partition), member -> member.host().replaceFirst("^/", "")))));
            if (output.isJson()) {
                return output.printJson(row(
                        "name",
                        name,
                        "state",
                        group.state().toString(),
                        "members",
                        group.members().size(),
                        "partitions",
                        rows,
                        "type",
                        typeName(group)));
            }
            System.out.println(name + ": " + group.state() + ", members: "
                    + group.members().size() + ", type: " + typeName(group));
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
        });
    }

    private static String joined(List<GroupView.Member> members, Function<GroupView.Member, String> field) {
        return members == null
                ? null
                : members.stream().map(field).distinct().sorted().collect(Collectors.joining(","));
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
        return target.withAdmin(admin -> {
            GroupAdmin groups = new GroupAdmin(admin, Failures.THROW);
            Optional<GroupView> group = groups.find(name);
            GroupType type = group.map(GroupView::type).orElse(GroupType.CLASSIC);
            int members = group.map(found -> found.members().size()).orElse(0);
            if (members > 0 && !dryRun) {
                throw new IOException("group " + name + " has " + members
                        + (members == 1 ? " active member; stop it" : " active members; stop them") + " first");
            }
            Map<TopicPartition, Progress> committed = groups.progress(name, type);
            if (topics == null && committed.isEmpty()) {
                throw groups.list().containsKey(name)
                        ? new IOException(
                                "group " + name + " has no committed offsets; specify the topics with --topic")
                        : notFound(admin, name);
            }
            Collection<TopicPartition> partitions = new TreeSet<>(Offsets.ORDER);
            partitions.addAll(topics == null ? committed.keySet() : partitions(admin, topics));
            Offsets lookup = Offsets.of(admin, Failures.THROW);
            Map<TopicPartition, Long> offsets = position.resolve(lookup, partitions);
            ResetTarget.check(position, offsets, lookup.end(partitions), Instant.now())
                    .forEach(warning -> System.err.println("warning: " + warning));
            if (!dryRun) {
                groups.reset(name, type, offsets);
            }
            List<Map<String, Object>> rows = new ArrayList<>();
            for (TopicPartition partition : partitions) {
                Progress before = committed.get(partition);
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
        });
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
        return target.withAdmin(admin -> {
            for (String name : names) {
                try {
                    KafkaResults.await(admin.deleteConsumerGroups(List.of(name)).all());
                } catch (IOException e) {
                    throw KafkaResults.isGroupNotFound(e) ? notFound(admin, name) : e;
                }
                output.printResult("deleted " + name, row("name", name, "deleted", true));
            }
            return 0;
        });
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
            Collection<TopicPartition> online =
                    TopicAdmin.onlinePartitions(List.of(Topics.describeExisting(admin, parts[0])));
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
}
