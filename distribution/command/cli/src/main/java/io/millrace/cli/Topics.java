package io.millrace.cli;

import io.millrace.admin.Failures;
import io.millrace.admin.Offsets;
import io.millrace.admin.TopicAdmin;
import io.millrace.launcher.Quantity;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "topic",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        description = "List, describe, create, alter or delete topics.")
final class Topics implements Runnable {

    private static final String SETTINGS =
            "A Kafka topic setting, such as retention.ms=7d, segment.bytes=64MiB or cleanup.policy=compact."
                    + " Repeatable.";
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
            description =
                    "List topics. RECORDS is end offset minus start offset, so it includes transaction markers and"
                            + " compacted records.")
    int list(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Option(
                            names = {"-a", "--internal", "--all"},
                            description = "Include the internal topics of the brokers and of Millrace.")
                    boolean internal,
            @Option(names = "--exclude-internal", hidden = true) boolean excludeInternal)
            throws IOException, InterruptedException {
        if (internal && excludeInternal) {
            throw new CommandLine.ParameterException(
                    command("list"), "--internal and --exclude-internal are mutually exclusive");
        }
        return target.withAdmin(admin -> {
            Set<String> names =
                    new HashSet<>(KafkaResults.await(admin.listTopics(new ListTopicsOptions().listInternal(internal))
                            .names()));
            names.removeAll(internal ? Set.of() : target.unmarkedInternalTopics());
            Map<String, TopicDescription> topics =
                    new TreeMap<>(KafkaResults.await(admin.describeTopics(names).allTopicNames()));
            List<TopicPartition> partitions = TopicAdmin.onlinePartitions(topics.values());
            // One tiered partition whose store is down must not hide the other topics.
            Map<TopicPartition, Long> beginning =
                    Offsets.of(admin, Failures.OMIT).beginning(partitions);
            Map<String, Long> records = new HashMap<>();
            Offsets.of(admin, Failures.THROW)
                    .end(partitions)
                    .forEach((partition, end) ->
                            records.merge(partition.topic(), end - beginning.getOrDefault(partition, 0L), Long::sum));
            partitions.stream()
                    .filter(partition -> !beginning.containsKey(partition))
                    .forEach(partition -> records.put(partition.topic(), null));
            List<Map<String, Object>> rows = new ArrayList<>();
            topics.forEach((name, topic) -> rows.add(row(
                    "name",
                    name,
                    "partitions",
                    topic.partitions().size(),
                    "replicas",
                    topic.partitions().getFirst().replicas().size(),
                    "records",
                    records.getOrDefault(name, 0L))));
            return output.printTable(
                    rows, Map.of("replicas", "REPLICATION FACTOR"), "name", "partitions", "replicas", "records");
        });
    }

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Create topics.")
    int create(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "TOPIC", arity = "0..*") List<String> parameters,
            @Option(names = "--topic", paramLabel = "TOPIC", description = PARAMETER_ALTERNATIVE) List<String> options,
            @Option(
                            names = {"-p", "--partitions"},
                            paramLabel = "N",
                            description = "Number of partitions (default: the cluster's num.partitions).")
                    Integer partitions,
            @Option(
                            names = {"-r", "--replicas", "--replication-factor"},
                            paramLabel = "N",
                            description = "Replication factor (default: the cluster's default.replication.factor).")
                    Short replicas,
            @Option(
                            names = {"--set", "--config"},
                            paramLabel = "KEY=VALUE",
                            description = SETTINGS)
                    Map<String, String> settings,
            @Option(names = "--if-not-exists", description = "Do not fail if a topic already exists.") boolean lenient)
            throws IOException, InterruptedException {
        List<String> names = KafkaToolSyntax.names(command("create"), "topic", parameters, options);
        Map<String, String> configs = withoutUnits(command("create"), settings);
        try (Admin admin = target.admin()) {
            for (String name : names) {
                NewTopic topic = new NewTopic(name, Optional.ofNullable(partitions), Optional.ofNullable(replicas))
                        .configs(configs);
                String prefix = "created ";
                try {
                    KafkaResults.await(admin.createTopics(List.of(topic)).all());
                } catch (IOException e) {
                    if (!(e.getCause() instanceof TopicExistsException)) {
                        throw e;
                    } else if (!lenient) {
                        throw new IOException("topic " + name + " already exists", e);
                    }
                    prefix = "already exists: ";
                }
                output.printResult(prefix + name, row("name", name, "created", prefix.startsWith("created")));
            }
        }
        return 0;
    }

    @Command(
            name = "describe",
            mixinStandardHelpOptions = true,
            description = "Show a topic's partitions and its non-default settings.")
    int describe(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "TOPIC", arity = "0..1") String parameter,
            @Option(names = "--topic", paramLabel = "TOPIC", description = PARAMETER_ALTERNATIVE) String option,
            @Option(names = "--all-settings", description = "Include settings with default values.") boolean all)
            throws IOException, InterruptedException {
        String name = KafkaToolSyntax.name(command("describe"), "topic", parameter, option);
        return target.withAdmin(admin -> {
            TopicDescription topic = describeExisting(admin, name);
            List<TopicPartition> online = TopicAdmin.onlinePartitions(List.of(topic));
            Config config = new TopicAdmin(admin).config(name);
            ConfigEntry tiering = config.get(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG);
            boolean isTiered = tiering != null && Boolean.parseBoolean(tiering.value());
            // A new leader does not know the start offset of a tiered partition while its store is down.
            Map<TopicPartition, Long> beginning =
                    Offsets.of(admin, isTiered ? Failures.OMIT : Failures.THROW).beginning(online);
            Map<TopicPartition, Long> end = Offsets.of(admin, Failures.THROW).end(online);
            List<Map<String, Object>> rows = new ArrayList<>();
            for (TopicPartitionInfo partition : topic.partitions()) {
                TopicPartition key = new TopicPartition(name, partition.partition());
                rows.add(row(
                        "partition",
                        partition.partition(),
                        "leader",
                        partition.leader() == null || partition.leader().isEmpty()
                                ? null
                                : partition.leader().id(),
                        "replicas",
                        ids(partition.replicas()),
                        "in_sync",
                        ids(partition.isr()),
                        "begin",
                        beginning.get(key),
                        "end",
                        end.get(key)));
            }
            Map<String, Object> settings = new TreeMap<>();
            config.entries().stream()
                    .filter(entry -> all || entry.source() == ConfigEntry.ConfigSource.DYNAMIC_TOPIC_CONFIG)
                    .forEach(entry -> settings.put(entry.name(), entry.value()));
            List<String> columns =
                    new ArrayList<>(List.of("partition", "leader", "replicas", "in_sync", "begin", "end"));
            Map<String, String> headers =
                    new HashMap<>(Map.of("in_sync", "ISR", "begin", "START OFFSET", "end", "END OFFSET"));
            if (isTiered && TierColumns.addTo(rows, topic, target, output.isJson())) {
                columns.addAll(TierColumns.FIELDS);
                headers.putAll(TierColumns.HEADERS);
            }
            if (output.isJson()) {
                return output.printJson(row("name", name, "partitions", rows, "settings", settings));
            }
            settings.forEach((key, value) -> System.out.println(key + "=" + value));
            return output.printTable(rows, headers, columns.toArray(String[]::new));
        });
    }

    @Command(
            name = "alter",
            mixinStandardHelpOptions = true,
            description = "Change a topic's settings or add partitions.")
    int alter(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "TOPIC", arity = "0..1") String parameter,
            @Option(names = "--topic", paramLabel = "TOPIC", description = PARAMETER_ALTERNATIVE) String option,
            @Option(
                            names = {"-p", "--partitions"},
                            paramLabel = "N",
                            description =
                                    "New number of partitions; it can only increase. Keys may then map to different"
                                            + " partitions.")
                    Integer partitions,
            @Option(
                            names = {"--set", "--config"},
                            paramLabel = "KEY=VALUE",
                            description = SETTINGS)
                    Map<String, String> settings,
            @Option(
                            names = {"--unset", "--delete-config"},
                            paramLabel = "KEY",
                            description = "Reset a setting to its default. Repeatable.")
                    List<String> unset)
            throws IOException, InterruptedException {
        String name = KafkaToolSyntax.name(command("alter"), "topic", parameter, option);
        Collection<AlterConfigOp> changes = new ArrayList<>();
        withoutUnits(command("alter"), settings)
                .forEach((key, value) ->
                        changes.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        Optional.ofNullable(unset)
                .orElse(List.of())
                .forEach(
                        key -> changes.add(new AlterConfigOp(new ConfigEntry(key, null), AlterConfigOp.OpType.DELETE)));
        if (changes.isEmpty() && partitions == null) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "nothing to change; specify --partitions, --set or --unset");
        }
        return target.withAdmin(admin -> {
            describeExisting(admin, name);
            if (changes.stream()
                    .anyMatch(change -> change.configEntry().name().equals("cleanup.policy")
                            && !"compact".equals(change.configEntry().value()))) {
                rejectInternal(target, List.of(name), "must stay compacted");
            }
            if (!changes.isEmpty()) {
                KafkaResults.await(admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, name), changes))
                        .all());
            }
            if (partitions != null) {
                KafkaResults.await(admin.createPartitions(Map.of(name, NewPartitions.increaseTo(partitions)))
                        .all());
            }
            return output.printResult("changed " + name, row("name", name, "changed", true));
        });
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete topics and all their records.")
    int delete(
            @Mixin KafkaTarget target,
            @Mixin Output output,
            @Parameters(paramLabel = "TOPIC", arity = "0..*") List<String> parameters,
            @Option(names = "--topic", paramLabel = "TOPIC", description = PARAMETER_ALTERNATIVE) List<String> options,
            @Option(names = "--if-exists", description = "Do not fail if a topic does not exist.") boolean lenient)
            throws IOException, InterruptedException {
        List<String> names = KafkaToolSyntax.names(command("delete"), "topic", parameters, options);
        try (Admin admin = target.admin()) {
            rejectInternal(target, names, "cannot be deleted");
            for (String name : names) {
                boolean deleted = true;
                try {
                    KafkaResults.await(admin.deleteTopics(List.of(name)).all());
                } catch (IOException e) {
                    deleted = false;
                    if (!(e.getCause() instanceof UnknownTopicOrPartitionException)) {
                        throw e;
                    } else if (!lenient) {
                        throw KafkaResults.notFound(
                                "topic",
                                name,
                                KafkaResults.await(admin.listTopics().names()));
                    }
                }
                output.printResult(
                        (deleted ? "deleted " : "does not exist: ") + name, row("name", name, "deleted", deleted));
            }
        }
        return 0;
    }

    private CommandLine command(String name) {
        return spec.subcommands().get(name);
    }

    private static void rejectInternal(KafkaTarget target, List<String> names, String rule) throws IOException {
        Optional<String> internal =
                target.unmarkedInternalTopics().stream().filter(names::contains).findFirst();
        if (internal.isPresent()) {
            throw new IOException("topic " + internal.get()
                    + " holds Millrace's internal state, such as connectors and their offsets, and " + rule);
        }
    }

    /** Converts values with units, such as 7d or 64MiB, to the plain numbers that brokers accept. */
    static Map<String, String> withoutUnits(CommandLine line, Map<String, String> settings) {
        Map<String, String> plain = new LinkedHashMap<>();
        Optional.ofNullable(settings).orElse(Map.of()).forEach((key, value) -> {
            String advice = Quantity.mend(key, value.strip());
            if (!advice.isEmpty()) {
                throw new CommandLine.ParameterException(
                        line, "the unit of " + key + "=" + value + " is ambiguous" + advice);
            }
            plain.put(key, Objects.requireNonNullElse(Quantity.in(key, value.strip()), value));
        });
        return plain;
    }

    static TopicDescription describeExisting(Admin admin, String name) throws IOException, InterruptedException {
        try {
            return new TopicAdmin(admin).describe(name);
        } catch (UnknownTopicOrPartitionException _) {
            throw KafkaResults.notFound(
                    "topic", name, KafkaResults.await(admin.listTopics().names()));
        }
    }

    private static List<Integer> ids(List<Node> nodes) {
        return nodes.stream().map(Node::id).toList();
    }

    /** @param fields alternating names and values */
    static Map<String, Object> row(Object... fields) {
        Map<String, Object> row = new LinkedHashMap<>();
        for (int i = 0; i < fields.length; i += 2) {
            row.put(fields[i].toString(), fields[i + 1]);
        }
        return row;
    }
}
