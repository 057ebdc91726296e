package io.millrace.cli;

import io.millrace.cli.record.Position;
import io.millrace.cli.record.RecordFormatter;
import io.millrace.cli.record.SerdeType;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.common.KafkaException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "consume",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Print the records of topics, from the beginning to the current end offset.",
            "Each record is one line: the key and a tab (if it has a key), then the value. On a terminal, control"
                    + " characters are escaped.",
            "Keys and values with a schema id are printed as JSON, unless --json, --key-as or --value-as is given."
        })
final class Consume implements Callable<Integer> {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", arity = "0..*")
    private List<String> parameters;

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "Alternative to the positional parameter.")
    private List<String> topicOptions;

    @Option(
            names = {"--from", "--offset"},
            paramLabel = "POSITION",
            defaultValue = "beginning",
            description = "Where to start: " + Position.FORMATS + " (default: ${DEFAULT-VALUE}).")
    private String from;

    @Option(
            names = "--from-beginning",
            description = "The default; accepted for compatibility with kafka-console-consumer.")
    private boolean fromBeginning;

    @Option(
            names = {"-g", "--group"},
            paramLabel = "GROUP",
            description =
                    "Start at this group's committed offsets, if any, and commit the printed records. The group must"
                            + " have no active members.")
    private String group;

    @Option(
            names = "--queue",
            paramLabel = "GROUP",
            description =
                    "Join this share group, which gives each record to one member, and accept the printed records."
                            + " Exits when no record has arrived for 2 s.")
    private String queue;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description = "With --queue: run this shell command for each record, with the value on standard input, and"
                    + " extend the lock meanwhile. Exit code 0 accepts the record, 65 rejects it, and any other"
                    + " releases it.")
    private String exec;

    @Option(
            names = "--isolation-level",
            paramLabel = "LEVEL",
            description = "read_committed (default), or read_uncommitted to include open and aborted transactions.")
    private String isolation;

    @Option(names = "--last", paramLabel = "N", description = "Only the last N records across all partitions.")
    private Integer last;

    @Option(
            names = {"-f", "--follow"},
            description = "Wait for new records until Ctrl-C. Also waits for topics that do not exist yet.")
    private boolean follow;

    @Option(
            names = {"-n", "--count", "--max-messages"},
            paramLabel = "N",
            description = "Exit after N records.")
    private Long count;

    @Option(
            names = {"-k", "--key"},
            description = "Only records with this key, in the format set by --key-as.")
    private String key;

    @Option(
            names = {"-p", "--partition"},
            description = "Only this partition.")
    private Integer partition;

    @Option(
            names = "--format",
            paramLabel = "TEXT",
            description = "Output format of a record: " + RecordFormatter.PLACEHOLDERS + ".")
    private String format;

    @Option(
            names = "--key-as",
            paramLabel = "TYPE",
            defaultValue = "text",
            description = "How to deserialize keys: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). "
                    + "converter uses the converter of the topic's connectors, such as Avro.")
    private SerdeType keyType;

    @Option(
            names = "--value-as",
            paramLabel = "TYPE",
            defaultValue = "text",
            description = "How to deserialize values; see --key-as.")
    private SerdeType valueType;

    @Mixin
    private KafkaTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> topics = KafkaToolSyntax.names(spec.commandLine(), "topic", parameters, topicOptions);
        Position position = Groups.position(spec.commandLine(), from);
        if (count != null && count < 1 || last != null && last < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--count and --last must be at least 1");
        }
        if (last != null && !(position instanceof Position.Beginning)) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--last and --from are mutually exclusive");
        }
        if (fromBeginning && (last != null || !(position instanceof Position.Beginning))) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--from-beginning cannot be combined with --from or --last");
        }
        if (group != null && last != null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--group and --last are mutually exclusive");
        }
        if (isolation != null && !isolation.matches("read_(un)?committed")) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--isolation-level must be read_committed or read_uncommitted");
        }
        if (output.isJson() && format != null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--json and --format are mutually exclusive");
        }
        for (String option : List.of(
                "--from", "--from-beginning", "--group", "--isolation-level", "--last", "--key", "--partition")) {
            if (queue != null && spec.commandLine().getParseResult().hasMatchedOption(option)) {
                throw new CommandLine.ParameterException(
                        spec.commandLine(),
                        "--queue cannot be combined with " + option
                                + ": the share group decides which records it delivers");
            }
        }
        if (exec != null && (queue == null || exec.isBlank())) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--exec needs a command, and --queue GROUP");
        }
        boolean valueOnly = exec != null && format == null && !output.isJson();
        RecordFormatter formatter;
        KeyFilter keys;
        try {
            formatter = new RecordFormatter(
                    valueOnly ? "%v" : format, keyType, valueType, exec == null && Terminal.isOutputTerminal());
            keys = new KeyFilter(
                    key,
                    keyType,
                    keyType == SerdeType.CONVERTER ? new TopicConverters(target.converterNode(), true, false) : null);
        } catch (IllegalArgumentException e) {
            throw new CommandLine.ParameterException(spec.commandLine(), e.getMessage(), e);
        }
        boolean usesConverter = keyType == SerdeType.CONVERTER || valueType == SerdeType.CONVERTER;
        TopicConverters converters = usesConverter
                ? new TopicConverters(
                        target.converterNode(), keyType == SerdeType.CONVERTER, valueType == SerdeType.CONVERTER)
                : null;
        RecordPrinter printer = new RecordPrinter(
                formatter,
                output.isJson(),
                count == null ? Long.MAX_VALUE : count,
                converters,
                new SchemaDecoding(target, decodesSchemas("--key-as"), decodesSchemas("--value-as")));
        Map<String, Object> settings = target.settings();
        if (queue != null) {
            QueueReader.Handler handler = exec == null
                    ? new QueueReader.Printing(printer)
                    : new QueueWorker(
                            exec,
                            record -> valueOnly ? withoutLineFeed(printer.format(record)) : printer.format(record),
                            count == null ? Long.MAX_VALUE : count);
            new QueueReader(settings, topics, queue, handler).read(exec != null || count != null, follow);
            return 0;
        }
        if (isolation != null) {
            settings.put("isolation.level", isolation);
        }
        try (RecordReader reader = new RecordReader(settings, topics, partition, keys, group, printer, follow)) {
            if (last != null) {
                reader.printLast(last);
            } else {
                reader.seek(position);
            }
            reader.read(follow);
        } catch (KafkaException e) {
            throw KafkaResults.toIOException(e);
        }
        return 0;
    }

    private static byte[] withoutLineFeed(byte[] line) {
        return Arrays.copyOf(line, line.length - 1);
    }

    /** The JSON output must stay lossless, because 'produce --json' copies topics with it. */
    private boolean decodesSchemas(String typeOption) {
        return !output.isJson() && !spec.commandLine().getParseResult().hasMatchedOption(typeOption);
    }
}
