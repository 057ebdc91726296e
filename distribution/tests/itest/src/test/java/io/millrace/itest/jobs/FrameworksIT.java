package io.millrace.itest.jobs;

import static io.millrace.itest.jobs.CountingAppJob.TIMEOUT;
import static io.millrace.itest.jobs.CountingAppJob.await;
import static io.millrace.itest.jobs.CountingAppJob.call;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The programs in {@code src/test/frameworks}, each under {@code java -jar} on Apache Kafka and under {@code millrace
 * job run}. A build is kept in {@code target}, or in {@code -Dmillrace.earlier.cache}, until its sources change.
 */
@Tag(Suite.COMPAT)
class FrameworksIT {

    private static final Path SOURCES = Path.of("src/test/frameworks");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static KafkaPeer kafka;
    private static Millrace node;

    /** What users see of a program. */
    private record Outcome(List<String> results, String query, String health) {}

    @BeforeAll
    static void start() throws Exception {
        kafka = KafkaPeer.format(directory.resolve("kafka"));
        kafka.start();
        node = Millrace.start(directory.resolve("data"));
        node.await("the job runtime", TIMEOUT, () -> node.answers("/jobs"));
    }

    @AfterAll
    static void stop() throws Exception {
        try (var _ = kafka;
                var _ = node) {
            // Closes those that have started.
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        quarkus   | quarkus     | -Dquarkus.package.jar.type=fast-jar | quarkus-app/quarkus-run.jar
        uber-jar  | quarkus     | -Dquarkus.package.jar.type=uber-jar | quarkus-1.0-runner.jar
        micronaut | micronaut   | -Dpackaging=jar                     | micronaut-1.0.jar
        boot-4    | spring-boot | -P!boot-3                           | spring-boot-1.0.jar
        boot-3    | spring-boot | -Pboot-3                            | spring-boot-1.0.jar
        """)
    void aProgramDoesWhatItDoesOnKafka(String name, String project, String option, String file) throws Exception {
        Path jar = build(name, project, option).resolve(file);

        int port = Millrace.freePort();
        Map<String, String> variables = Map.of(
                "BROKERS",
                kafka.bootstrap(),
                "HTTP_PORT",
                Integer.toString(port),
                "PAYMENTS_TOPIC",
                name,
                "PAYMENTS_CURRENCY",
                "EUR");
        for (String bootstrap : List.of(kafka.bootstrap(), node.bootstrap())) {
            new CountingAppJob(directory, name)
                    .produce(
                            ClientSettings.of(bootstrap),
                            payment("ann", 5),
                            payment("bob", 30),
                            payment("ann", 0),
                            payment("ann", 7));
        }

        ProcessBuilder java = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1",
                        "-Djava.io.tmpdir=" + directory,
                        "-jar",
                        jar.toString())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(name + ".out").toFile());
        java.environment().putAll(variables);
        Process stock = java.start();
        Outcome expected;
        try {
            expected = observe(kafka.bootstrap(), name, port);
        } finally {
            stock.destroyForcibly().waitFor();
        }
        assertThat(expected).isEqualTo(new Outcome(List.of("5 EUR", "30 EUR", "12 EUR"), "12", "UP"));

        Path source = file.contains("/") ? jar.getParent() : jar;
        List<String> command =
                new ArrayList<>(List.of("job", "run", "--url", node.url(), source.toString(), "--name", name));
        variables.forEach((variable, value) -> command.addAll(List.of("--env", variable + "=" + value)));
        Result run = Millrace.command(TIMEOUT, command.toArray(String[]::new));
        assertThat(run.exitCode()).as(run.output()).isZero();
        assertThat(observe(node.bootstrap(), name, port)).isEqualTo(expected);
        assertThat(node.output()).doesNotContain("unable to reason about state stores");

        // Its classes are loaded anew, and its server takes the port again.
        node.send("POST", "/jobs/" + name + "/restart", null);
        assertThat(observe(node.bootstrap(), name, port)).isEqualTo(expected);
        node.send("DELETE", "/jobs/" + name, null);
    }

    private static String payment(String account, int cents) {
        // With the current time, because retention would delete older records.
        return "id " + Instant.now().getEpochSecond() + " {\"account\": \"" + account + "\", \"cents\": " + cents + "}";
    }

    private static Outcome observe(String bootstrap, String topic, int port) throws Exception {
        // Each call fails until the program can serve it.
        String query = await(() -> call(port, "/totals/ann"), "12"::equals);
        String health = await(() -> call(port, "/health"), _ -> true);
        return new Outcome(
                CommittedValues.await(bootstrap, topic + "-totals", 3),
                query,
                new ObjectMapper().readTree(health).path("status").asText());
    }

    /** Returns the build's output directory. */
    private static Path build(String name, String project, String option) throws Exception {
        List<Path> files;
        try (Stream<Path> own = Files.list(SOURCES.resolve(project))) {
            files = Stream.concat(own, Stream.of(SOURCES.resolve("Payments.java")))
                    .toList();
        }
        int hash = option.hashCode();
        for (Path file : files) {
            hash += Files.readString(file).hashCode();
        }
        Path root = Path.of(
                        System.getProperty("millrace.earlier.cache", "target"),
                        "frameworks",
                        name + "-" + Integer.toHexString(hash))
                .toAbsolutePath();
        if (!Files.exists(root.resolve("built"))) {
            for (Path file : files) {
                String folder = file.toString().endsWith(".java") ? "src/main/java/sample" : "src/main/resources";
                Path into = Files.createDirectories(file.endsWith("pom.xml") ? root : root.resolve(folder));
                Files.copy(file, into.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
            }
            Result maven = Result.of(
                    Duration.ofMinutes(15),
                    List.of("../../../mvnw", "-B", "-q", "--file=" + root.resolve("pom.xml"), option, "package"),
                    Map.of());
            assertThat(maven.exitCode()).as(maven.output()).isZero();
            Files.createFile(root.resolve("built"));
        }
        return root.resolve("target");
    }
}
