package io.millrace.cli;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Works on a stopped node's files. Loads the code from the broker bundle without starting the OSGi framework. */
@Command(
        name = "recover",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Make a stopped node the only voter of its cluster, after a majority of the voters is permanently lost.",
            "Without --force, only reports what may be lost."
        })
final class ClusterRecover implements Callable<Integer> {

    private static final String COMMAND = "io.millrace.broker.RecoveryCommand";
    /** The broker bundle embeds Kafka's classes as nested jars, so they are loaded from the Kafka API bundle. */
    private static final String JARS = "(slf4j-api|millrace-api|millrace-broker|millrace-kafka-api)-\\d.*\\.jar";

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description = "Data directory of the node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(
            names = "--rejoin",
            description = "Prepare this node to rejoin its cluster and keep its records. Use this after"
                    + " a recovery on another node, or if its copy of the metadata is corrupt.")
    private boolean rejoin;

    @Option(names = "--force", description = "Run the recovery and accept possible data loss.")
    private boolean force;

    @Override
    public Integer call() throws Exception {
        Consumer<String> out = System.out::println;
        try (URLClassLoader loader = brokerClasses()) {
            Callable<?> command = (Callable<?>) loader.loadClass(COMMAND)
                    .getConstructor(Path.class, boolean.class, boolean.class, Consumer.class)
                    .newInstance(Target.folder(data).resolve("broker"), rejoin, force, out);
            return (Integer) command.call();
        } catch (ReflectiveOperationException e) {
            throw new IOException(COMMAND + " cannot be loaded: " + e + "; unpack the distribution again", e);
        }
    }

    static URLClassLoader brokerClasses() throws IOException {
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        return new URLClassLoader(jars(), ClassLoader.getPlatformClassLoader());
    }

    static URL[] jars() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String directory : List.of("lib", "system")) {
            try (Stream<Path> files = Files.find(
                    Distribution.home().resolve(directory),
                    2,
                    (file, _) -> file.getFileName().toString().matches(JARS))) {
                for (Path jar : files.toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        return jars.toArray(URL[]::new);
    }
}
