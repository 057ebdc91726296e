package io.millrace.groups;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.millrace.testing.Suite;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the test classes of {@code classes.txt}. Only the tests in {@code differences.txt} may fail; any other that does
 * is run once more, alone. In each class that runs, the listed tests must still fail unless they vary, and the stated
 * number of other tests must pass. These two checks are off with {@code only}, {@code nodes} or {@code kafka}.
 *
 * <ul>
 *   <li>{@code -Dupstream.classes=PATTERN} selects classes, each of which costs a process.
 *   <li>{@code -Dupstream.only=PATTERN} selects tests by {@code Class#method}.
 *   <li>{@code -Dupstream.nodes=0} gives each test as many nodes as it declares instead of three.
 *   <li>{@code -Dupstream.kafka=DIRECTORY} runs against Kafka, from the jars in that directory.
 *   <li>{@code -Dupstream.forks=N} runs N classes at a time. Most tests spend their time waiting.
 * </ul>
 */
@Tag(Suite.COMPAT)
@Timeout(10_800)
class KafkaGroupTestsIT {

    private static final Path OUTPUT = Path.of("target", "kafka-results").toAbsolutePath();
    private static final Duration CLASS_TIMEOUT = Duration.ofMinutes(60);

    private static final Pattern CLASSES = Pattern.compile(System.getProperty("upstream.classes", ""));
    private static final String PASSED = "PASSED";
    private static final String FAILED = "FAILED";
    private static final boolean PINNED =
            Stream.of("only", "nodes", "kafka").allMatch(option -> System.getProperty("upstream." + option) == null);

    /** @param test {@code Class#method}, or only a class if that failed as a whole */
    private record Result(String outcome, String test, String detail) {

        boolean isUnexplained(List<String> known) {
            return outcome.equals(FAILED) && !known.contains(test);
        }
    }

    @TempDir
    private Path directory;

    @Test
    void nodesPassKafkasTestsOfGroups() throws Exception {
        Files.createDirectories(OUTPUT);
        Map<String, Future<List<Result>>> runs = new LinkedHashMap<>();
        Map<String, Long> expectedPasses = new TreeMap<>();
        try (ExecutorService forks = Executors.newFixedThreadPool(Integer.getInteger("upstream.forks", 3))) {
            for (String[] line : lines("classes.txt")) {
                String testClass = classOf(line[1]);
                if (CLASSES.matcher(testClass).find()) {
                    runs.put(testClass, forks.submit(() -> run(line[1], testClass)));
                    expectedPasses.put(testClass.substring(testClass.lastIndexOf('.') + 1), Long.valueOf(line[0]));
                }
            }
        }
        List<String[]> differences = lines("differences.txt");
        List<String> known = differences.stream().map(line -> line[0]).toList();
        Map<String, String> outcomes = new HashMap<>();
        List<Result> unexplained = new ArrayList<>();
        for (Map.Entry<String, Future<List<Result>>> run : runs.entrySet()) {
            List<Result> results = repeatFailures(run.getKey(), run.getValue().get(), known);
            // A test with several invocations has the worst of their outcomes.
            results.forEach(result -> outcomes.merge(
                    result.test(),
                    result.outcome(),
                    (one, other) -> one.equals(PASSED) || other.equals(FAILED) ? other : one));
            results.stream().filter(result -> result.isUnexplained(known)).forEach(unexplained::add);
        }
        System.out.println(outcomes.values().stream().collect(groupingBy(outcome -> outcome, counting())));

        assertThat(outcomes).containsValue(PASSED);
        assertThat(unexplained)
                .as("failures that differences.txt does not explain; the logs are in %s", OUTPUT)
                .isEmpty();
        if (PINNED) {
            assertSoftly(softly -> {
                for (String[] line : differences) {
                    if (expectedPasses.containsKey(classOf(line[0])) && !line[1].equals("varies:")) {
                        softly.assertThat(outcomes.get(line[0]))
                                .as("%s, which differences.txt lists", line[0])
                                .isEqualTo(FAILED);
                    }
                }
                outcomes.keySet().removeAll(known);
                expectedPasses.forEach((testClass, expected) -> softly.assertThat(passes(testClass, outcomes))
                        .as("the passes of %s, which classes.txt states", testClass)
                        .isEqualTo(expected));
            });
        }
    }

    private static long passes(String testClass, Map<String, String> outcomes) {
        return outcomes.entrySet().stream()
                .filter(test -> classOf(test.getKey()).equals(testClass))
                .filter(test -> test.getValue().equals(PASSED))
                .count();
    }

    /** Many of Kafka's tests have limits of a few seconds, which they can miss while other classes start nodes. */
    private List<Result> repeatFailures(String testClass, List<Result> results, List<String> known)
            throws IOException, InterruptedException {
        Set<String> failed = results.stream()
                .filter(result -> result.isUnexplained(known) && result.test().contains("#"))
                .map(Result::test)
                .collect(toSet());
        if (failed.isEmpty()) {
            return results;
        }
        System.out.println("running again: " + failed);
        String methods = failed.stream().map(test -> test.split("#")[1]).collect(joining("|", "^(", ")$"));
        List<Result> merged = new ArrayList<>(run(testClass + "#" + methods, testClass + ".again"));
        Set<String> repeated = merged.stream().map(Result::test).collect(toSet());
        results.stream().filter(result -> !repeated.contains(result.test())).forEach(merged::add);
        return merged;
    }

    private static String classOf(String selection) {
        return selection.split("#")[0];
    }

    /** @param name of the files for the results and the log */
    private List<Result> run(String selection, String name) throws IOException, InterruptedException {
        Path results = Files.writeString(OUTPUT.resolve(name + ".txt"), "");
        List<String> command = new ArrayList<>(List.of(
                Runner.JAVA,
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Djava.io.tmpdir=" + directory,
                "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn",
                "-cp",
                System.getProperty("java.class.path") + File.pathSeparator + Path.of("target", "kafka-tests", "*")));
        System.getProperties().stringPropertyNames().stream()
                .filter(key -> key.startsWith("upstream.") || key.equals("millrace.home"))
                .forEach(key -> command.add("-D" + key + "=" + System.getProperty(key)));
        command.addAll(List.of(Runner.class.getName(), results.toString(), selection));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(OUTPUT.resolve(name + ".log").toFile())
                .start();
        try {
            boolean finished = process.waitFor(CLASS_TIMEOUT) && process.exitValue() == 0;
            List<Result> all = new ArrayList<>();
            for (String line : Files.readAllLines(results)) {
                String[] fields = line.split("\t", 3);
                all.add(new Result(fields[0], fields[1], fields[2]));
            }
            if (!finished) {
                all.add(new Result(FAILED, name, "did not finish"));
            }
            return all;
        } finally {
            process.destroy();
        }
    }

    /** Returns the words of each line. */
    private static List<String[]> lines(String resource) throws IOException {
        return Files.readAllLines(Path.of("src", "test", "resources", resource)).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.strip().split(" "))
                .toList();
    }
}
