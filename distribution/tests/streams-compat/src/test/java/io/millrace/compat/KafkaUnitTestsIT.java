package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Suite;
import java.io.File;
import java.io.IOException;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.TopologyTestDriver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs Kafka's unit tests in a separate JVM, and compares their results with the {@link Expectations}. */
@Tag(Suite.COMPAT)
@Timeout(1_800)
class KafkaUnitTestsIT {

    /** The store contracts, for each kind of store that a heap store replaces. */
    private static final List<String> STORE_TESTS = Stream.of(
                    "CachingInMemoryKeyValueStoreTest",
                    "InMemoryKeyValueLoggedStoreTest",
                    "InMemoryKeyValueStoreTest",
                    "InMemorySessionStoreTest",
                    "InMemoryWindowStoreTest",
                    "RocksDBSessionStoreTest",
                    "RocksDBStoreTest",
                    "RocksDBWindowStoreTest")
            .map(name -> "org.apache.kafka.streams.state.internals." + name)
            .toList();

    @TempDir
    private Path directory;

    private KafkaTestJars jars;
    private URLClassLoader loader;
    private Rewriter rewriter;

    @BeforeEach
    void instrumentTheEngine() throws IOException {
        jars = new KafkaTestJars();
        loader = jars.loader();
        rewriter = new Rewriter(loader, directory.resolve("classes"));
        rewriter.recordEvidence();
    }

    @AfterEach
    void closeJars() throws IOException {
        loader.close();
    }

    @Test
    void heapStoresKeepKafkasStoreContracts() throws Exception {
        rewriter.replaceStores(jars.withSuperclasses(STORE_TESTS));

        run("stores", STORE_TESTS);
    }

    @Test
    void theEnginePassesTheTestsThatUseTheTestDriver() throws Exception {
        rewriter.replaceTestDriverTask();

        run("driver", jars.testsThatUse(TopologyTestDriver.class.getName()));
    }

    private void run(String group, List<String> tests) throws IOException, InterruptedException {
        Expectations expectations = new Expectations(group);
        Path log = expectations.log();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-ea",
                "-Xmx1g",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:+EnableDynamicAgentLoading",
                "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow",
                "-Djava.io.tmpdir=" + directory,
                "-Dlog4j2.configurationFile=log4j2.properties",
                "-cp",
                Stream.concat(Stream.of(directory.resolve("classes")), jars.classPath().stream())
                        .map(Path::toString)
                        .collect(Collectors.joining(File.pathSeparator)),
                Runner.class.getName()));
        command.addAll(expectations.runnerArguments(tests));
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(process.waitFor()).as("the exit code; see %s", log).isZero();
        } finally {
            process.destroyForcibly();
        }
        expectations.verify();
    }
}
