package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A new node of the assembled distribution, on loopback ports that the system chooses. */
final class Node implements AutoCloseable {

    private static final String COMMAND =
            Path.of(System.getProperty("millrace.home"), "bin", "millrace").toString();
    private static final Pattern READY = Pattern.compile("Kafka protocol on (\\S+), REST on (http://\\S+),");
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    private final Path directory;
    private final Path log;
    private final Process process;

    Node(Path directory, Path log) throws IOException {
        this.directory = directory;
        this.log = log;
        ProcessBuilder builder = command(List.of(
                "start",
                "--data",
                directory.resolve("data").toString(),
                "--listen",
                "127.0.0.1:0",
                "--http",
                "127.0.0.1:0",
                "--set",
                "group.initial.rebalance.delay.ms=0",
                // Some tests configure their brokers to accept timestamps in the future.
                "--set",
                "log.message.timestamp.after.max.ms=" + Long.MAX_VALUE,
                // Others turn retention off, because their records have timestamps of 1970.
                "--set",
                "log.retention.hours=-1"));
        process = builder.redirectOutput(log.toFile()).start();
    }

    private ProcessBuilder command(List<String> arguments) {
        ProcessBuilder builder =
                new ProcessBuilder(COMMAND).directory(directory.toFile()).redirectErrorStream(true);
        builder.command().addAll(arguments);
        builder.environment().put("XDG_STATE_HOME", directory.toString());
        builder.environment().put("MILLRACE_OPTS", "-XX:TieredStopAtLevel=1 -Djava.io.tmpdir=" + directory);
        return builder;
    }

    /** Waits until the node is ready. */
    String bootstrapServers() throws Exception {
        return ready().group(1);
    }

    /** Waits until the node is ready. */
    String restUrl() throws Exception {
        return ready().group(2);
    }

    private Matcher ready() throws Exception {
        Matcher ready = READY.matcher("");
        await(() -> ready.reset(readLog()).find());
        return ready;
    }

    /** Waits for a file that the job writes, and fails if the job fails before. */
    void awaitFile(Path file, String job) throws Exception {
        await(() -> Files.exists(file) || readLog().contains("job " + job + " failed"));
        assertThat(file).as("job %s has failed; see %s", job, log).exists();
    }

    private String readLog() throws IOException {
        return Files.readString(log, StandardCharsets.ISO_8859_1);
    }

    private void await(Callable<Boolean> condition) throws Exception {
        while (!condition.call()) {
            assertThat(process.waitFor(POLL_INTERVAL))
                    .as("the node has exited; see %s", log)
                    .isFalse();
        }
    }

    /** Runs {@code millrace job run} for a jar, on Millrace's engine only. */
    void runJob(Path jar, String name, Class<?> main, List<String> programArguments) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                "job",
                "run",
                jar.toString(),
                "--name",
                name,
                "--main",
                main.getName(),
                "--url",
                restUrl(),
                "engine=millrace",
                "--"));
        arguments.addAll(programArguments);
        Process client = command(arguments).start();
        String output = new String(client.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        // The exit code is 1 if the first test is slow to start its topology.
        client.waitFor();
        assertThat(output).contains("installed " + name);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
