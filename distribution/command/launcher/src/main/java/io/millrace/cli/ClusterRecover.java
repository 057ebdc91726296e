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

/** Works on the files of a stopped node, with the code of the broker's bundle, which is loaded without the framework. */
@Command(name = "recover", sortOptions = false, mixinStandardHelpOptions = true,
        description = {"Make a stopped node the only voter of its cluster, when more than half of the voters are lost for good.",
            "Without --force it only says what may be lost."})
final class ClusterRecover implements Callable<Integer> {

    private static final String COMMAND = "io.millrace.broker.RecoveryCommand";
    /** Kafka's classes, which the broker's bundle nests, are taken from the bundle that has them unpacked. */
    private static final String JARS = "(slf4j-api|millrace-api|millrace-broker|millrace-kafka-api)-\\d.*\\.jar";

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory of the node (default: $$MILLRACE_DATA, or data).")
    private Path data;

    @Option(names = "--rejoin", description = "Instead, prepare this node to join its cluster again with its records: after"
            + " a recovery on another node, or if its copy of the metadata is damaged.")
    private boolean rejoin;

    @Option(names = "--force", description = "Do it, and accept the loss.")
    private boolean force;

    @Override
    public Integer call() throws Exception {
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        Consumer<String> out = System.out::println;
        try (URLClassLoader loader = new URLClassLoader(jars(), ClassLoader.getPlatformClassLoader())) {
            Callable<?> command = (Callable<?>) loader.loadClass(COMMAND)
                    .getConstructor(Path.class, boolean.class, boolean.class, Consumer.class)
                    .newInstance(Target.folder(data).resolve("broker"), rejoin, force, out);
            return (Integer) command.call();
        } catch (ReflectiveOperationException e) {
            throw new IOException(COMMAND + " cannot be loaded: " + e + "; unpack the distribution again", e);
        }
    }

    private static URL[] jars() throws IOException {
        List<URL> jars = new ArrayList<>();
        for (String directory : List.of("lib", "system")) {
            try (Stream<Path> files = Files.find(Distribution.home().resolve(directory), 2,
                    (file, _) -> file.getFileName().toString().matches(JARS))) {
                for (Path jar : files.toList()) {
                    jars.add(jar.toUri().toURL());
                }
            }
        }
        return jars.toArray(URL[]::new);
    }
}
