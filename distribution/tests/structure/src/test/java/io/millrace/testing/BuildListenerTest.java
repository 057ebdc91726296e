package io.millrace.testing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Disabled;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Runs the nested classes, which Surefire does not pick up, in a separate JUnit session. */
class BuildListenerTest {

    private static final String MISSING = "kcat is not installed";

    @TempDir
    private Path root;

    private final Properties properties = new Properties();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private String commandLine = "";

    static class InMethod {
        @Test
        void test() {
            abort(MISSING);
        }
    }

    static class InSetup {
        @BeforeAll
        static void setUp() {
            abort(MISSING);
        }

        @Test
        void test() {}
    }

    static class InDynamicTest {
        @TestFactory
        Stream<DynamicTest> test() {
            return Stream.of(DynamicTest.dynamicTest("one", () -> abort(MISSING)));
        }
    }

    @Disabled(MISSING)
    static class ByAnnotation {
        @Test
        void test() {}
    }

    static class Failing {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void test(int number) {
            assertThat(number).isZero();
        }
    }

    @ParameterizedTest
    @ValueSource(classes = {InMethod.class, InSetup.class, InDynamicTest.class, ByAnnotation.class})
    void aSkipIsPrintedAndFailsAStrictBuildUnlessItIsListed(Class<?> skipping) throws IOException {
        Path list = Files.createDirectory(root.resolve(".ci")).resolve("allowed-skips.txt");
        Files.writeString(list, "# comment\n\nno IPv6 | not on every network\n");
        properties.setProperty("millrace.root", root.toString());
        assertThat(run(skipping))
                .contains("SKIPPED BuildListenerTest$" + skipping.getSimpleName())
                .contains(MISSING);

        properties.setProperty("millrace.strict", "true");
        assertThatThrownBy(() -> run(skipping)).hasMessageContainingAll(MISSING, ".ci/allowed-skips.txt");

        Files.writeString(list, "kcat is not |\n");
        assertThatThrownBy(() -> run(skipping)).hasMessageContaining("is incomplete");

        Files.writeString(list, "kcat is not | a reason\n");
        assertThat(run(skipping)).contains(MISSING);
    }

    @Test
    void aFailurePrintsOneCommandThatReplaysIt() {
        properties.setProperty("millrace.root", "../../..");
        properties.setProperty("millrace.suite", "search");
        assertThat(run(Failing.class).lines())
                .filteredOn(line -> !line.startsWith("TIME "))
                .containsExactly(
                        "REPLAY ./mvnw package -Psearch -pl distribution/tests/structure -am -DskipLint -Dseed="
                                + Seed.get()
                                + " -Dsurefire.failIfNoSpecifiedTests=false -Dtest='BuildListenerTest$Failing#test'");
    }

    @Test
    void theTimeOfAClassIsPrintedOnce() {
        assertThat(run(Failing.class).lines())
                .filteredOn(line -> line.startsWith("TIME "))
                .singleElement()
                .asString()
                .matches("TIME +\\d+\\.\\d s BuildListenerTest\\$Failing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"DemoIT", "DemoIT$Nested", "StartTimeBenchmark"})
    void anIntegrationTestOrBenchmarkIsReplayedWithoutTheUnitTests(String name) {
        assertThat(new ReplayCommand("distribution/tests/itest", "", 7, "").of("io.millrace.itest." + name, null))
                .isEqualTo("./mvnw verify -pl distribution/tests/itest -am -DskipLint -Dseed=7 -DskipUnitTests"
                        + " -Dit.test='" + name + "'");
    }

    @Test
    void theReplayKeepsTheOptionsOfTheRun() {
        commandLine = " -B verify -Dseed=5 -Dseeds=200 -Dtest=Other -Dkafka.peer.libs=/it's -Dhere/libs -fae";
        properties.setProperty("seed", "5");
        properties.setProperty("seeds", "200");
        properties.setProperty("test", "Other");
        properties.setProperty("kafka.peer.libs", "/it's -Dhere/libs");
        assertThat(run(Failing.class))
                .contains(" -Dseed=" + Seed.get() + " -Dseeds='200' -Dkafka.peer.libs='/it'\\''s -Dhere/libs'"
                        + " -Dsurefire.failIfNoSpecifiedTests=false -Dtest='BuildListenerTest$Failing#test'");
    }

    private String run(Class<?> tests) {
        output.reset();
        LauncherConfig config = LauncherConfig.builder()
                .enableLauncherSessionListenerAutoRegistration(false)
                .addLauncherSessionListeners(
                        new BuildListener(properties, commandLine, new PrintStream(output, true, UTF_8)))
                .build();
        try (LauncherSession session = LauncherFactory.openSession(config)) {
            session.getLauncher()
                    .execute(LauncherDiscoveryRequestBuilder.request()
                            .selectors(DiscoverySelectors.selectClass(tests))
                            .build());
        }
        return output.toString(UTF_8);
    }
}
