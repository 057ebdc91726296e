package io.millrace.cli;

import io.millrace.api.text.TextFile;
import io.millrace.cli.record.InputRecord;
import io.millrace.cli.record.JsonRecords;
import io.millrace.cli.record.KeySeparator;
import io.millrace.cli.record.SerdeType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "produce",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Write records to a topic: the given values, or lines, JSON records or CSV rows from standard input.",
            "Exits when all records are acknowledged. To copy a topic: millrace consume A --json | millrace produce B"
                    + " --json"
        })
final class Produce implements Callable<Integer> {

    static final int MAX_RECORD_BYTES = 64 << 20;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Parameters(index = "0", paramLabel = "TOPIC", arity = "0..1")
    private String firstParameter;

    @Parameters(
            index = "1..*",
            paramLabel = "VALUE",
            arity = "0..*",
            description = "One record per value. Put -- before values that start with a dash.")
    private List<String> values = List.of();

    @Option(
            names = {"-t", "--topic"},
            paramLabel = "TOPIC",
            description = "The topic. With this option, all positional parameters are values.")
    private String topicOption;

    @Option(
            names = {"-k", "--key"},
            description = "Key for all records.")
    private String key;

    @Option(
            names = {"-K", "--key-separator"},
            paramLabel = "TEXT",
            description =
                    "Separates key and value in each value or line, such as : in customer-7:hello, or \\t for a tab.")
    private String separator;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Header for all records. Repeatable.")
    private List<String> headers = List.of();

    @Option(
            names = {"-f", "--file"},
            paramLabel = "FILE",
            description = "Write the whole file as one record. With --input or --csv, read it like standard input."
                    + " Repeatable.")
    private List<Path> files = List.of();

    @Option(
            names = "--tombstone",
            description = "Write a tombstone (null value) for --key, which deletes the key in a compacted topic.")
    private boolean tombstone;

    @Option(
            names = "--key-as",
            paramLabel = "TYPE",
            defaultValue = "text",
            description =
                    "How to serialize keys: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}). converter passes"
                            + " JSON to the converter of the topic's connectors, such as Avro, with the schema of the"
                            + " newest record.")
    private SerdeType keyType;

    @Option(
            names = "--value-as",
            paramLabel = "TYPE",
            defaultValue = "text",
            description = "How to serialize values; see --key-as.")
    private SerdeType valueType;

    @Option(
            names = "--schema",
            paramLabel = "SCHEMA",
            description =
                    "Serialize JSON values with a schema: latest or a version number of the subject TOPIC-value, or an"
                            + " .avsc, .proto or .json file to register there.")
    private String valueSchema;

    @Option(
            names = "--key-schema",
            paramLabel = "SCHEMA",
            description = "Like --schema, for keys and the subject TOPIC-key.")
    private String keySchema;

    @Option(
            names = {"-p", "--partition"},
            description = "Target partition (default: chosen by key).")
    private Integer partition;

    @Option(
            names = "--repartition",
            description = "JSON records: partition by key instead of keeping each record's partition.")
    private boolean repartition;

    @Mixin
    private ProduceInput input;

    @Mixin
    private KafkaTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        boolean isFirstAValue = topicOption != null && firstParameter != null;
        String topic =
                KafkaToolSyntax.name(spec.commandLine(), "topic", isFirstAValue ? null : firstParameter, topicOption);
        List<String> arguments = isFirstAValue
                ? Stream.concat(Stream.of(firstParameter), values.stream()).toList()
                : values;
        check(arguments);
        keyType = keySchema == null ? keyType : SerdeType.CONVERTER;
        valueType = valueSchema == null ? valueType : SerdeType.CONVERTER;
        boolean usesConverter = keyType == SerdeType.CONVERTER || valueType == SerdeType.CONVERTER;
        TopicConverters converters = usesConverter
                ? new TopicConverters(
                        target.converterNode(), keyType == SerdeType.CONVERTER, valueType == SerdeType.CONVERTER)
                : null;
        useSchema(converters, topic, "key", keySchema);
        useSchema(converters, topic, "value", valueSchema);
        Map<String, Object> client = target.settings();
        Map<String, Object> settings = new HashMap<>(Map.of(
                "max.request.size",
                Integer.toString(MAX_RECORD_BYTES + (1 << 20)),
                "buffer.memory",
                Integer.toString(4 * MAX_RECORD_BYTES)));
        settings.putAll(client);
        try (RecordWriter writer = new RecordWriter(
                        settings,
                        topic,
                        partition,
                        headers.stream().map(this::header).toList(),
                        output.isJson());
                Records records = new Records(
                        client, topic, writer, new RecordEncoder(writer, topic, keyType, valueType, converters))) {
            try {
                write(arguments, records);
            } catch (IllegalArgumentException e) {
                records.idle();
                throw new IOException(e.getMessage() + writer.writtenSuffix(), e);
            }
            records.idle();
            long written = writer.finish();
            if (!output.isJson()) {
                System.out.println("wrote " + written + (written == 1 ? " record to " : " records to ") + topic);
            }
        }
        return 0;
    }

    /** @param schema the value of the option; null if it is absent */
    private void useSchema(TopicConverters converters, String topic, String part, String schema) throws IOException {
        if (schema != null) {
            String versions = Schemas.path(topic + "-" + part) + "/versions";
            Object found = schema.matches("latest|\\d+")
                    ? target.node().get(versions + "/" + schema)
                    : target.node()
                            .sendJson(
                                    "POST",
                                    versions + "?anyContext=true",
                                    SchemaFile.of(Path.of(schema)).request());
            converters.useSchema(part, ((Map<?, ?>) found).get("id"));
        }
    }

    private void check(List<String> arguments) throws IOException {
        require(keySchema == null || keyType == SerdeType.TEXT, "--key-schema and --key-as are mutually exclusive");
        require(valueSchema == null || valueType == SerdeType.TEXT, "--schema and --value-as are mutually exclusive");
        input.check(spec.commandLine());
        ProduceInput.Format format = input.format();
        require(
                !tombstone || key != null && separator == null && arguments.isEmpty() && files.isEmpty(),
                "--tombstone requires --key and takes no value");
        require(key == null || separator == null, "--key and --key-separator are mutually exclusive");
        require(
                !input.isSpecified() || !tombstone && arguments.isEmpty() && (files.isEmpty() || format != null),
                "--input, --csv, --encoding and --keep-empty apply to standard input; to read a file, use --file with"
                        + " --input or --csv");
        require(
                format != ProduceInput.Format.CSV || separator == null && (key == null || !input.hasKeyColumn()),
                "CSV takes its keys from either --key-column or --key");
        require(
                format != ProduceInput.Format.JSON || key == null && separator == null,
                "JSON records have their own keys; remove --key and --key-separator");
        require(
                !repartition
                        || partition == null
                                && (format == ProduceInput.Format.JSON || format == null && output.isJson()),
                "--repartition applies only to JSON records and cannot be combined with --partition");
        require(partition == null || partition >= 0, "--partition must not be negative");
        for (Path file : files) {
            if (format == null ? !Files.isRegularFile(file) : !Files.exists(file) || Files.isDirectory(file)) {
                throw new IOException("file " + file + " does not exist or is not a regular file");
            }
            if (format == null && Files.size(file) > MAX_RECORD_BYTES) {
                throw new IOException(file + " is " + (Files.size(file) >> 20) + " MB; the maximum record size is "
                        + (MAX_RECORD_BYTES >> 20) + " MB");
            }
        }
    }

    private void require(boolean condition, String message) {
        if (!condition) {
            throw new CommandLine.ParameterException(spec.commandLine(), message);
        }
    }

    private void write(List<String> arguments, Records records) throws IOException, InterruptedException {
        JsonRecords json = new JsonRecords(keyType, valueType);
        if (tombstone) {
            records.row(new InputRecord("the tombstone", null, null));
        }
        for (Path file : files) {
            if (input.format() == null) {
                // Only the type text takes the bytes as they are. The others parse them.
                byte[] value =
                        valueType == SerdeType.TEXT ? Files.readAllBytes(file) : bytes(TextFile.readUnicode(file));
                records.row(new InputRecord(file.toString(), null, value));
                continue;
            }
            try (InputStream content = Files.newInputStream(file)) {
                input.read(content, json, false, records);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(file + ": " + e.getMessage(), e);
            }
        }
        for (int i = 0; i < arguments.size(); i++) {
            records.line("value " + (i + 1), bytes(arguments.get(i)));
        }
        if (!tombstone && files.isEmpty() && arguments.isEmpty()) {
            if (Terminal.isInputTerminal()) {
                System.err.println("Each line is a record; press Ctrl-D to finish.");
            }
            input.read(System.in, json, output.isJson() && key == null && separator == null, records);
        }
    }

    /** Applies the key and partition options to the input records. */
    private final class Records implements ProduceInput.Sink, AutoCloseable {

        private final Map<String, Object> client;
        private final String topic;
        private final RecordWriter writer;
        private final RecordEncoder encoder;
        private final KeySeparator splitter = separator == null ? null : new KeySeparator(separator);
        private TargetPartitions partitions;

        Records(Map<String, Object> client, String topic, RecordWriter writer, RecordEncoder encoder) {
            this.client = client;
            this.topic = topic;
            this.writer = writer;
            this.encoder = encoder;
        }

        @Override
        public void line(String label, byte[] line) throws IOException {
            row(splitter == null ? new InputRecord(label, null, line) : splitter.split(label, line));
        }

        @Override
        public void row(InputRecord record) throws IOException {
            encoder.write(key == null ? record : record.withContent(bytes(key), record.value(), List.of()));
        }

        @Override
        public void record(InputRecord record) throws IOException, InterruptedException {
            if (repartition || partition != null || record.partition() == null) {
                encoder.write(record.withoutPartition());
                return;
            }
            if (partitions == null) {
                partitions = new TargetPartitions(client, topic, writer);
            }
            partitions.require(record.label(), record.partition());
            encoder.write(record);
        }

        @Override
        public void idle() throws IOException {
            encoder.flush();
        }

        @Override
        public void close() {
            if (partitions != null) {
                partitions.close();
            }
        }
    }

    private Header header(String text) {
        int equals = text.indexOf('=');
        if (equals < 1) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "--header " + text + " has no name; use NAME=VALUE");
        }
        return new RecordHeader(text.substring(0, equals), bytes(text.substring(equals + 1)));
    }

    private static byte[] bytes(String text) {
        return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
    }
}
