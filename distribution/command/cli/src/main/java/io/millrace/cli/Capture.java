package io.millrace.cli;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Without a command it needs no node. Its libraries are loaded here and nowhere else: what the distribution has for its bundles, and a folder of what only this needs. */
@Command(name = "capture", sortOptions = false, mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND", description = {"Print the changes of a PostgreSQL database as they happen, until Ctrl-C.",
            "Needs no running node, and leaves nothing on the server.", "", "The subcommands below manage CDC connectors on a running node."})
final class Capture implements Callable<Integer> {

    private static final String CHANGES = "io.millrace.capture.Changes";
    private static final String SHARED = "(slf4j-api|org\\.apache\\.felix\\.framework|millrace-cdc|millrace-kafka-api|millrace-api)-\\d.*\\.jar";

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Parameters(paramLabel = "URL", arity = "0..1", description = "postgresql://user:password@host:port/database")
    private String url;

    @Option(names = "--tables", paramLabel = "TABLES", description = "Comma-separated schema.table (default: all).")
    private String tables;

    @Option(names = "--json", description = "Print each complete change event, as it would be written to a topic.")
    private boolean json;

    @Option(names = "--check", description = "Only report what a CDC connector would change on the server, and the consequences.")
    private boolean check;

    @Override
    public Integer call() throws IOException {
        if (url == null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "the database URL is missing; specify postgresql://user:password@host:port/database");
        }
        Map<String, String> settings = new HashMap<>(Map.of("database.url", url, "json", Boolean.toString(json), "check", Boolean.toString(check)));
        if (tables != null) {
            settings.put("tables", tables);
        }
        // The libraries' own logging has nobody to talk to here.
        System.setProperty("slf4j.internal.verbosity", "ERROR");
        // Left open: the last of it runs when the process ends.
        ClassLoader loader = new URLClassLoader(jars(Distribution.home()), ClassLoader.getPlatformClassLoader());
        Thread.currentThread().setContextClassLoader(loader);
        return changes(loader).apply(settings, Capture::print);
    }

    /** Ends the capture when its output is lost. */
    private static void print(String line) {
        System.out.println(line);
        if (System.out.checkError()) {
            throw new IllegalStateException("capture stopped because its output cannot be written");
        }
    }

    @Command(name = "show", mixinStandardHelpOptions = true, description = "Show a CDC connector's tables, progress, publication and replication slot.")
    int show(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "CONNECTOR") String name) throws IOException {
        Map<?, ?> details = (Map<?, ?>) target.rest().get("/connectors/" + Rest.encode(name) + "/details");
        if (output.isJson()) {
            return output.printJson(details);
        }
        CaptureReport.of(name, details).forEach(System.out::println);
        return 0;
    }

    @Command(name = "snapshot", mixinStandardHelpOptions = true,
            description = "Start an incremental snapshot of all or some tables of a running CDC connector. Streaming continues.")
    int snapshot(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "CONNECTOR") String name,
            @Parameters(paramLabel = "TABLE", arity = "0..*", description = "schema.table (default: all captured tables).") List<String> tables) throws IOException {
        String query = tables == null ? "" : "&data-collections=" + Rest.encode(String.join(",", tables));
        Object signal = target.rest().send("POST", "/connectors/" + Rest.encode(name) + "/signals?type=execute-snapshot" + query, null);
        return output.printResult("incremental snapshot requested; 'millrace capture show " + name + "' shows its progress", signal instanceof Map<?, ?> fields ? fields : Map.of());
    }

    private static URL[] jars(Path home) throws IOException {
        List<URL> jars = new ArrayList<>();
        Path own = home.resolve("lib").resolve("capture");
        // Classes of the plugin come before those of Debezium that they stand in for.
        for (Path folder : List.of(home.resolve("plugins"), own, home.resolve("lib"), home.resolve("system"))) {
            try (Stream<Path> files = Files.find(folder, folder.endsWith("system") ? 2 : 1,
                    (file, _) -> file.getFileName().toString().matches(folder.equals(own) ? ".*\\.jar" : SHARED))) {
                for (Path jar : files.toList()) {
                    jars.add(jar.toUri().toURL());
                }
            } catch (IOException e) {
                throw new IOException("the distribution is incomplete: " + folder + " cannot be read; unpack it again", e);
            }
        }
        return jars.toArray(URL[]::new);
    }

    @SuppressWarnings("unchecked")
    private static BiFunction<Map<String, String>, Consumer<String>, Integer> changes(ClassLoader loader) throws IOException {
        try {
            return (BiFunction<Map<String, String>, Consumer<String>, Integer>) loader.loadClass(CHANGES).getConstructor().newInstance();
        } catch (ReflectiveOperationException e) {
            throw new IOException(CHANGES + " cannot be loaded: " + e + "; unpack the distribution again", e);
        }
    }
}
