package io.millrace.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import io.millrace.itest.support.Millrace;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a query as a Flink job, in a JVM of its own. Flink's settings are in {@code flink-peer/FlinkSession.java}. */
final class NexmarkOnFlink implements NexmarkEngine, AutoCloseable {

    static final Path PEER =
            Millrace.home().resolve("../../../tests/flink-peer").normalize();
    static final Path LIBS = PEER.resolve("target/libs");

    private final NexmarkTopics topics;
    private final Path log;
    private final Process process;
    private final Writer commands;
    private final BufferedReader answers;
    private NexmarkQuery running;
    private String name;

    NexmarkOnFlink(NexmarkTopics topics, Path directory, String jvmOptions) throws IOException {
        this.topics = topics;
        this.log = Files.createDirectories(directory).resolve("flink.log");
        List<String> line = new ArrayList<>();
        line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        line.addAll(List.of(jvmOptions.split(" ")));
        // The collector and the object layout are those of bin/millrace.
        line.addAll(List.of("-XX:+UseG1GC", "-XX:+UseCompactObjectHeaders"));
        line.addAll(List.of("-Djava.io.tmpdir=" + directory, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"));
        line.addAll(
                List.of("-cp", LIBS + "/*", PEER.resolve("FlinkSession.java").toString()));
        line.addAll(List.of(directory.toString(), Integer.toString(topics.partitions())));
        process = new ProcessBuilder(line).redirectError(log.toFile()).start();
        commands = process.outputWriter(UTF_8);
        answers = process.inputReader(UTF_8);
    }

    @Override
    public ProcessHandle process() {
        return process.toHandle();
    }

    @Override
    public void start(NexmarkQuery query, String output) throws Exception {
        running = query;
        name = output;
        topics.create(name);
        for (NexmarkEvents.Kind kind : query.inputs()) {
            // Flink parses every column that a Kafka table declares.
            String columns = kind.columns().stream()
                    .filter(column -> query.mentions(column.substring(0, column.indexOf(' '))))
                    .map(column -> column.replace(" text", " string") + " NOT NULL")
                    .collect(joining(", "));
            String watermark = query.eventTime() ? ", WATERMARK FOR ts AS ts - INTERVAL '4' SECOND" : "";
            execute("CREATE TABLE " + kind.table() + " (" + columns + watermark + ") " + with(sourceOptions(kind)));
        }
        String key = query.key().isEmpty() ? "" : "(PRIMARY KEY (" + String.join(", ", query.key()) + ") NOT ENFORCED)";
        execute("CREATE TABLE " + name + " " + key + " " + with(sinkOptions()) + " AS " + query.forFlink());
    }

    private Map<String, String> sourceOptions(NexmarkEvents.Kind kind) {
        return Map.of(
                "connector", "kafka",
                "topic", name + "_" + kind.table(),
                "format", "json",
                "scan.startup.mode", "earliest-offset",
                "properties.group.id", name,
                "properties.isolation.level", "read_committed",
                "properties.max.poll.records", "5000");
    }

    private Map<String, String> sinkOptions() {
        Map<String, String> options = new HashMap<>(Map.of(
                "topic", name,
                "value.format", "json",
                "sink.delivery-guarantee", "exactly-once",
                "sink.transactional-id-prefix", name,
                "properties.transaction.timeout.ms", "900000",
                "properties.batch.size", "500000",
                "properties.linger.ms", "100"));
        options.putAll(
                running.key().isEmpty()
                        ? Map.of("connector", "kafka")
                        // Like a view, it then writes only the last of many changes to a key.
                        : Map.of(
                                "connector", "upsert-kafka",
                                "key.format", "json",
                                "sink.buffer-flush.max-rows", "20000",
                                "sink.buffer-flush.interval", "1 s"));
        return options;
    }

    private String with(Map<String, String> options) {
        return options.entrySet().stream()
                .map(option -> ", '" + option.getKey() + "' = '" + option.getValue() + "'")
                .collect(joining("", "WITH ('properties.bootstrap.servers' = '" + topics.bootstrap() + "'", ")"));
    }

    /** Flink commits its offsets and its transaction after a checkpoint is complete. */
    @Override
    public void commit() throws Exception {
        for (int attempt = 0; attempt < 100; attempt++) {
            // A second checkpoint is needed only if the job was stalled, and not idle, at the first.
            if (attempt % 20 == 0) {
                execute("CHECKPOINT");
            }
            Thread.sleep(300);
            if (topics.isCommitted(name, running)) {
                return;
            }
        }
        throw new IOException("Flink has not committed all events\n" + Files.readString(log));
    }

    @Override
    public void stop() throws Exception {
        execute("CANCEL");
        topics.delete(name);
    }

    private void execute(String command) throws IOException {
        commands.write(command + "\n");
        commands.flush();
        if (!"OK".equals(answers.readLine())) {
            throw new IOException("Flink failed at " + command + "\n" + Files.readString(log));
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
