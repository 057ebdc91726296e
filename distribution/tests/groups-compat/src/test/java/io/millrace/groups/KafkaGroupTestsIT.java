package io.millrace.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the test classes of {@code classes.txt}. Only the tests in {@code differences.txt} may fail.
 *
 * <ul>
 *   <li>{@code -Dupstream.only=PATTERN} selects tests by {@code Class#method}.
 *   <li>{@code -Dupstream.nodes=0} gives each test as many nodes as it declares instead of three.
 *   <li>{@code -Dupstream.kafka=DIRECTORY} runs against Kafka, from the jars in that directory.
 *   <li>{@code -Dupstream.forks=N} runs N classes at a time. Most tests spend their time waiting.
 * </ul>
 */
@Tag(Suite.COMPAT)
@Timeout(7_200)
class KafkaGroupTestsIT {

    private static final Path OUTPUT = Path.of("target", "kafka-results").toAbsolutePath();
    private static final Duration CLASS_TIMEOUT = Duration.ofMinutes(30);

    @TempDir
    private Path directory;

    @Test
    void nodesPassKafkasTestsOfGroups() throws Exception {
        Files.createDirectories(OUTPUT);
        List<String> results = new ArrayList<>();
        try (ExecutorService forks = Executors.newFixedThreadPool(Integer.getInteger("upstream.forks", 3))) {
            List<Future<List<String>>> runs = new ArrayList<>();
            for (String testClass : lines("classes.txt")) {
                runs.add(forks.submit(() -> run(testClass)));
            }
            for (Future<List<String>> run : runs) {
                results.addAll(run.get());
            }
        }
        System.out.println(
                results.stream().collect(Collectors.groupingBy(line -> line.split("\t")[0], Collectors.counting())));
        List<String> known = lines("differences.txt").stream()
                .map(line -> line.split(" ")[0])
                .toList();

        assertThat(results).anyMatch(line -> line.startsWith("PASSED"));
        assertThat(results.stream().filter(line -> line.startsWith("FAILED") && !known.contains(line.split("\t")[1])))
                .as("failures that differences.txt does not explain; the logs are in %s", OUTPUT)
                .isEmpty();
    }

    private List<String> run(String testClass) throws IOException, InterruptedException {
        Path results = Files.writeString(OUTPUT.resolve(testClass + ".txt"), "");
        List<String> command = new ArrayList<>(List.of(
                Runner.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + Path.of("target", "kafka-tests", "*")));
        System.getProperties().stringPropertyNames().stream()
                .filter(name -> name.startsWith("upstream.") || name.equals("millrace.home"))
                .forEach(name -> command.add("-D" + name + "=" + System.getProperty(name)));
        command.addAll(List.of(Runner.class.getName(), results.toString(), testClass));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(OUTPUT.resolve(testClass + ".log").toFile())
                .start();
        try {
            boolean finished = process.waitFor(CLASS_TIMEOUT) && process.exitValue() == 0;
            List<String> lines = new ArrayList<>(Files.readAllLines(results));
            if (!finished) {
                lines.add("FAILED\t" + testClass + "\tdid not finish");
            }
            return lines;
        } finally {
            process.destroy();
        }
    }

    private static List<String> lines(String resource) throws IOException {
        return Files.readAllLines(Path.of("src", "test", "resources", resource)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .toList();
    }
}
