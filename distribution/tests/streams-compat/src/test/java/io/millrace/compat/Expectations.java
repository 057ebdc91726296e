package io.millrace.compat;

import static org.assertj.core.api.SoftAssertions.assertSoftly;

import io.millrace.compat.Result.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The committed results of one group of Kafka's tests. {@code GROUP-differences.txt} lists the tests that fail, under
 * their reasons, and {@code GROUP-excluded.txt} those that are not run. {@code GROUP-counts.txt} has the number of each
 * outcome, so that a test cannot stop running on Millrace's code unnoticed.
 */
record Expectations(String group) {

    private static final Path DIRECTORY = Path.of("src/test/resources");
    private static final String UPDATE = "upstream.update";
    private static final Path REPORTS = Path.of("target", "kafka-test-results").toAbsolutePath();
    /** A pattern for the simple names of the classes to run. If it is set, only unknown failures are reported. */
    private static final String ONLY = System.getProperty("upstream.only");

    private static final String ROW = "%-66s %7s %7s %12s %12s";

    Path log() throws IOException {
        return Files.createDirectories(REPORTS).resolve(group + ".log");
    }

    Path results() {
        return REPORTS.resolve(group + ".tsv");
    }

    /** Deletes earlier results, and returns the arguments with which {@link Runner} runs these classes. */
    List<String> runnerArguments(List<String> testClasses) throws IOException {
        Files.deleteIfExists(results());
        Path file = DIRECTORY.resolve(group + "-excluded.txt");
        Set<String> excluded = Files.exists(file) ? readTests(file) : Set.of();
        return Stream.concat(
                        Stream.of(results().toString(), String.join(",", excluded)),
                        testClasses.stream()
                                .filter(name -> isSelected(Result.simpleName(name))
                                        && !excluded.contains(Result.simpleName(name))))
                .toList();
    }

    private static boolean isSelected(String testClass) {
        return ONLY == null || testClass.matches(ONLY);
    }

    void verify() throws IOException {
        List<Result> results =
                Files.readAllLines(results()).stream().map(Result::parse).toList();
        Path log = log();
        Path differences = DIRECTORY.resolve(group + "-differences.txt");
        Path counts = DIRECTORY.resolve(group + "-counts.txt");
        if (Boolean.getBoolean(UPDATE) && ONLY == null) {
            Files.write(counts, count(results));
        }
        Set<String> known = readTests(differences);
        List<Result> failed = withOutcome(results, Outcome.FAILED);
        List<String> expectedCounts = Files.readAllLines(counts);
        assertSoftly(softly -> {
            softly.assertThat(failed.stream()
                            .filter(result -> !known.contains(result.name()))
                            .map(Result::toLine)
                            .toList())
                    .as("failures that are not in %s; see %s", differences, log)
                    .isEmpty();
            if (ONLY != null) {
                return;
            }
            softly.assertThat(known)
                    .as("the tests in %s must still fail", differences)
                    .isSubsetOf(failed.stream().map(Result::name).toList());
            softly.assertThat(count(results))
                    .as("%s; -D%s=true rewrites it", counts, UPDATE)
                    .containsExactlyElementsOf(expectedCounts);
        });
    }

    /** Each paragraph has a reason as a comment, then the tests that it explains. */
    private static Set<String> readTests(Path file) throws IOException {
        Set<String> tests = new TreeSet<>();
        for (String paragraph : Files.readString(file).split("\n\n")) {
            if (!paragraph.startsWith("# ")) {
                throw new IllegalArgumentException(file + " has tests without a reason: " + paragraph);
            }
            paragraph.lines().filter(line -> !line.startsWith("#")).forEach(tests::add);
        }
        return tests;
    }

    private static List<String> count(List<Result> results) {
        List<String> lines = new ArrayList<>();
        lines.add(ROW.formatted("TEST CLASS", "PASSED", "FAILED", "UNSUPPORTED", "NOT REACHED"));
        groupBy(results, Result::testClass).forEach((testClass, own) -> lines.add(row(testClass, own)));
        lines.add(row("TOTAL", results));
        groupBy(withOutcome(results, Outcome.UNSUPPORTED), Result::detail)
                .forEach((feature, own) -> lines.add("%4d unsupported: %s".formatted(own.size(), feature)));
        return lines;
    }

    private static String row(String name, List<Result> results) {
        return ROW.formatted(Stream.concat(
                        Stream.of(name),
                        Stream.of(Outcome.values())
                                .map(outcome -> withOutcome(results, outcome).size()))
                .toArray());
    }

    private static List<Result> withOutcome(List<Result> results, Outcome outcome) {
        return results.stream().filter(result -> result.outcome() == outcome).toList();
    }

    private static Map<String, List<Result>> groupBy(List<Result> results, Function<Result, String> key) {
        return results.stream().collect(Collectors.groupingBy(key, TreeMap::new, Collectors.toList()));
    }
}
