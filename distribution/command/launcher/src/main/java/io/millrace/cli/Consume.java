package io.millrace.cli;

import io.millrace.cli.record.Form;
import io.millrace.cli.record.Position;
import io.millrace.cli.record.RecordText;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "consume", sortOptions = false, mixinStandardHelpOptions = true,
        description = {"Print the records of topics, from the beginning to the end that they have.",
            "A record is a line: its value, after its key and a tabulator if it has one. On a terminal, control characters are shown as escapes."})
final class Consume implements Callable<Integer> {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Parameters(paramLabel = "TOPIC", arity = "0..*")
    private List<String> parameters;

    @Option(names = {"-t", "--topic"}, paramLabel = "TOPIC", description = "The same as the parameter.")
    private List<String> topicOptions;

    @Option(names = {"--from", "--offset"}, paramLabel = "WHERE", defaultValue = "beginning", description = Position.WORDS + " (default: ${DEFAULT-VALUE}).")
    private String from;

    @Option(names = "--from-beginning", description = "The default, as kafka-console-consumer spells it.")
    private boolean fromBeginning;

    @Option(names = {"-g", "--group"}, paramLabel = "GROUP", description = "Start at this group's offsets, where it has any, and commit what is printed. The group must have no members.")
    private String group;

    @Option(names = "--isolation-level", paramLabel = "LEVEL", description = "read_committed (default), or read_uncommitted to see open and aborted transactions too.")
    private String isolation;

    @Option(names = "--last", paramLabel = "N", description = "Only the last N, of all partitions together.")
    private Integer last;

    @Option(names = {"-f", "--follow"}, description = "Wait for more, until Ctrl-C, and for topics that are not there yet.")
    private boolean follow;

    @Option(names = {"-n", "--count", "--max-messages"}, paramLabel = "N", description = "End after N records.")
    private Long count;

    @Option(names = {"-k", "--key"}, description = "Only records with this key, written in the form of --key-as.")
    private String key;

    @Option(names = {"-p", "--partition"}, description = "Only this partition.")
    private Integer partition;

    @Option(names = "--format", paramLabel = "TEXT", description = "What to print of a record: " + RecordText.SIGNS + ".")
    private String format;

    @Option(names = "--key-as", paramLabel = "FORM", defaultValue = "text", description = "What keys are: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). "
            + "converter: what the topic's connectors read them with, such as one for Avro.")
    private Form keyForm;

    @Option(names = "--value-as", paramLabel = "FORM", defaultValue = "text", description = "What values are, likewise.")
    private Form valueForm;

    @Mixin
    private KafkaTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        List<String> topics = KafkaSpelling.names(spec.commandLine(), "topic", parameters, topicOptions);
        Position position = Groups.position(spec.commandLine(), from);
        if (count != null && count < 1 || last != null && last < 1) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--count and --last need a number above 0");
        }
        if (last != null && !(position instanceof Position.Beginning)) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--last and --from exclude each other");
        }
        if (fromBeginning && (last != null || !(position instanceof Position.Beginning))) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--from-beginning excludes --from and --last");
        }
        if (group != null && last != null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--group and --last exclude each other");
        }
        if (isolation != null && !isolation.matches("read_(un)?committed")) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--isolation-level is read_committed or read_uncommitted");
        }
        if (output.isJson() && format != null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "--json and --format exclude each other");
        }
        RecordText text;
        KeyFilter keys;
        try {
            text = new RecordText(format, keyForm, valueForm, Terminal.showsOutput());
            keys = new KeyFilter(key, keyForm, keyForm == Form.CONVERTER ? new TopicConverters(target.node(), true, false) : null);
        } catch (IllegalArgumentException wrong) {
            throw new CommandLine.ParameterException(spec.commandLine(), wrong.getMessage(), wrong);
        }
        boolean converted = keyForm == Form.CONVERTER || valueForm == Form.CONVERTER;
        TopicConverters converters = converted ? new TopicConverters(target.node(), keyForm == Form.CONVERTER, valueForm == Form.CONVERTER) : null;
        RecordLines lines = new RecordLines(text, output.isJson(), count == null ? Long.MAX_VALUE : count, converters);
        Map<String, Object> settings = target.settings();
        if (isolation != null) {
            settings.put("isolation.level", isolation);
        }
        try (Reader reader = new Reader(settings, topics, partition, keys, group, lines, follow)) {
            if (last != null) {
                reader.last(last);
            } else {
                reader.seek(position);
            }
            reader.read(follow);
        }
        return 0;
    }
}
