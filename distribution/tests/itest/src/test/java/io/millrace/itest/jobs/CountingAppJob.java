package io.millrace.itest.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.programs.CountingApp;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Pause;
import io.millrace.itest.support.PluginFile;
import io.millrace.itest.support.Result;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * {@link CountingApp} as a user runs it with {@code millrace job run}.
 *
 * @param name of the jar, the job and the input topic; the application id is {@code NAME-app}
 */
record CountingAppJob(Path directory, String name) {

    static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** @param target the options that select the node, and further options and settings */
    Result run(String release, String version, List<String> target) throws IOException, InterruptedException {
        Path properties = properties(name + "-app", "bootstrap.servers=unused.invalid:9092\nsecurity.protocol=SSL");
        List<String> command =
                new ArrayList<>(List.of("job", "run", jar(release, version).toString()));
        command.addAll(target);
        // Relative, as a user would type it.
        command.addAll(List.of("--", "./" + Path.of("").toAbsolutePath().relativize(properties)));
        return Millrace.command(TIMEOUT, command.toArray(String[]::new));
    }

    private Path properties(String applicationId, String connection) throws IOException {
        return Files.write(
                directory.resolve(applicationId + ".properties"),
                List.of(
                        connection,
                        "application.id=" + applicationId,
                        "default.key.serde=org.apache.kafka.common.serialization.Serdes$StringSerde",
                        "state.dir=" + directory.resolve("state"),
                        "input=" + name,
                        "events=" + directory.resolve(name + "-events")));
    }

    /** Starts the same program in a JVM of its own, with Kafka Streams itself. The caller destroys the process. */
    Process startWithoutMillrace(String bootstrap, int port) throws IOException {
        Path home = Millrace.home();
        String classPath = Stream.of("system/45-kafka-streams", "system/35-kafka", "system/25-osgi", "lib")
                .map(jars -> home.resolve(jars) + "/*")
                .collect(Collectors.joining(File.pathSeparator, jar("plain", "0.1.0") + File.pathSeparator, ""));
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-Dport=" + port,
                        "-cp",
                        classPath,
                        CountingApp.class.getName(),
                        properties(name + "-plain", "bootstrap.servers=" + bootstrap)
                                .toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + "-plain.out").toFile())
                .start();
    }

    void start(List<String> target) throws Exception {
        // A node that has just joined may not have started its job runtime yet.
        Result result =
                await(() -> run("first", "1.0.0", target), run -> !run.output().contains("main() yet"));
        assertThat(result.output()).contains(name + " is RUNNING");
        assertThat(result.exitCode()).isZero();
    }

    private Path jar(String release, String version) {
        return PluginFile.of(CountingApp.class)
                .text(CountingApp.RELEASE, release)
                .writeTo(directory.resolve(name + "-" + version + ".jar"));
    }

    /** @param records each is {@code KEY SECOND} or {@code KEY SECOND VALUE} */
    void produce(Map<String, Object> client, String... records) throws Exception {
        try (var producer = new KafkaProducer<>(client, new StringSerializer(), new StringSerializer())) {
            for (String record : records) {
                String[] fields = record.split(" ", 3);
                long timestamp = Long.parseLong(fields[1]) * 1000;
                producer.send(new ProducerRecord<>(
                                name, null, timestamp, fields[0], fields.length > 2 ? fields[2] : ""))
                        .get();
            }
        }
    }

    /** Returns what the instance with that port has recorded, over all its runs. */
    List<String> events(int port) throws IOException {
        return Files.readAllLines(directory.resolve(name + "-events-" + port));
    }

    /** Calls the program's own HTTP server. */
    static String call(int port, String path) throws IOException {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    void awaitCount(Millrace node, String key, long expected) throws Exception {
        await(
                () -> node.get("/jobs/" + name + "/stores/counts?key=" + key),
                found -> found.path("value").asLong() == expected);
    }

    JsonNode awaitState(Millrace node, String state) throws Exception {
        return await(
                () -> node.get("/jobs/" + name),
                job -> job.path("state").asText().equals(state));
    }

    /** Polls until the result is as expected. An I/O error counts as not yet. */
    static <T> T await(Callable<T> probe, Predicate<T> isExpected) throws Exception {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        Object last = null;
        while (System.nanoTime() - deadline < 0) {
            try {
                T result = probe.call();
                if (isExpected.test(result)) {
                    return result;
                }
                last = result;
            } catch (IOException e) {
                last = e;
            }
            Pause.aMoment();
        }
        throw new AssertionError("after " + TIMEOUT + ", the result is still " + last);
    }
}
