package io.millrace.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scans all test sources for code that would make a tier of CI flaky, and for tests that never run. */
class GateRulesTest {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath().normalize();
    private static final Pattern OWN_SEED = Pattern.compile(
            "new (Splittable)?Random\\((System\\.\\w+\\(\\))?\\)|ThreadLocalRandom\\.current\\(|Math\\.random\\(|(?i:seed)[^;\\n"
                    + "=]*= [^;\\n"
                    + "]*System\\.(nanoTime|currentTime)");
    private static final Pattern HAS_TESTS = Pattern.compile("(?m)^\\s*@(Test|ParameterizedTest|TestFactory)\\b");
    private static final Pattern SWITCHED_OFF = Pattern.compile("(?m)^\\s*@(Disabled|Enabled)\\w*");
    private static final Pattern TIME_BOUND = Pattern.compile(
            "assertTimeout" + "|assertThat\\([^;]*(nanoTime|currentTimeMillis)\\(\\) - [^;]*\\.(isLessThan|isBetween)");
    private static final Pattern SLEEP = Pattern.compile("\\.sleep\\(");
    private static final Pattern IN_E2E = Pattern.compile("(?m)^\\s*@Tag\\(Suite\\.E2E\\)");
    private static final Pattern CLASS_IN_SUITE = Pattern.compile("(?m)^@Tag\\(Suite\\.(FAULTS|COMPAT|TIMING)\\)");
    private static final Pattern TIMING_METHOD = Pattern.compile("(?ms)^    @Tag\\(Suite\\.TIMING\\).*?^    }$");

    /** The sources by path. Excludes this package, whose sources contain example violations. */
    private static final Map<String, String> SOURCES = new TreeMap<>();

    @BeforeAll
    static void readSources() throws IOException {
        for (Path file : TestSources.of(PROJECT)) {
            if (!file.getParent().endsWith("io/millrace/testing")) {
                SOURCES.put(file.toString(), Files.readString(PROJECT.resolve(file)));
            }
        }
        assertThat(SOURCES).hasSizeGreaterThan(300);
    }

    @Test
    void randomnessComesFromTheSeed() {
        assertThat(files((_, source) -> OWN_SEED.matcher(source).find()))
                .as("use Seed.get()")
                .isEmpty();
    }

    @Test
    void theSearchSuiteRunsEverySeededTestOfTheGate() {
        assertThat(files((path, source) -> HAS_TESTS.matcher(source).find()
                        && !isBenchmark(path)
                        && source.contains("Seed.get()")
                        && !source.contains("@Tag(Suite.SEEDED)")
                        && !CLASS_IN_SUITE.matcher(source).find()))
                .as("add @Tag(Suite.SEEDED)")
                .isEmpty();
    }

    @Test
    void neitherTierHasAnUpperBoundOnElapsedTime() {
        assertThat(files((path, source) -> runsInATier(path, source)
                        && TIME_BOUND.matcher(withoutTiming(source)).find()))
                .as("assert the outcome, or add @Tag(Suite.TIMING)")
                .isEmpty();
    }

    @Test
    void neitherTierSleeps() {
        assertThat(files((path, source) -> runsInATier(path, source)
                        && SLEEP.matcher(withoutTiming(source)).find()))
                .as("await a condition, or step a clock")
                .isEmpty();
    }

    private static boolean runsInATier(String path, String source) {
        return HAS_TESTS.matcher(source).find()
                && !isBenchmark(path)
                && (IN_E2E.matcher(source).find()
                        || !CLASS_IN_SUITE.matcher(source).find());
    }

    private static boolean isBenchmark(String path) {
        return path.startsWith("distribution/tests/benchmarks/") && path.endsWith("Benchmark.java");
    }

    private static String withoutTiming(String source) {
        return TIMING_METHOD.matcher(source).replaceAll("");
    }

    @Test
    void everyTestIsRunByTheGateOrASuite() {
        assertThat(files((_, source) -> SWITCHED_OFF.matcher(source).find() || source.contains("@Tag(\"")))
                .as("tag it with a constant of Suite; skip with an assumption that names what is missing")
                .isEmpty();
        assertThat(files((path, source) -> HAS_TESTS.matcher(source).find()
                        && !source.contains("abstract class")
                        && !isBenchmark(path)
                        && !path.endsWith("Test.java")
                        && !path.endsWith("IT.java")))
                .as("Maven runs only *Test and *IT")
                .isEmpty();
    }

    @Test
    void everyTestOfTheE2eTierIsWhereCiLooksForIt() {
        assertThat(files((_, source) -> IN_E2E.matcher(source).find()))
                .isNotEmpty()
                .allMatch(path -> path.startsWith("distribution/tests/itest/") && path.endsWith("IT.java"));
    }

    @Test
    void everyModuleWithIntegrationTestsRunsThem() {
        assertThat(files((path, _) -> path.endsWith("IT.java")).stream()
                        .map(path -> PROJECT.resolve(path.substring(0, path.indexOf("src/test/")))
                                .resolve("pom.xml"))
                        .distinct())
                .isNotEmpty()
                .allSatisfy(pom -> assertThat(pom).content().contains("maven-failsafe-plugin"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "new Random().nextLong();",
                "long seed = Long.getLong(\"seed\", System.nanoTime());",
                "new SplittableRandom(System.currentTimeMillis());",
                "assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(LIMIT);"
            })
    void violationsAreRecognized(String source) {
        assertThat(OWN_SEED.matcher(source).find() || TIME_BOUND.matcher(source).find())
                .isTrue();
    }

    private static List<String> files(BiPredicate<String, String> pathAndSource) {
        return SOURCES.entrySet().stream()
                .filter(file -> pathAndSource.test(file.getKey(), file.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }
}
