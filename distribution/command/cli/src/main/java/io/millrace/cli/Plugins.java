package io.millrace.cli;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "plugin", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
        description = "List, install, update, roll back or remove plugins on all nodes of a cluster; create and sign plugins.",
        exitCodeListHeading = "Exit code:%n", exitCodeList = {"0:success", "1:failed; nothing was changed", "2:invalid usage",
            Plugins.NOT_EVERYWHERE + ":succeeded on some nodes only; the last line names the other nodes and the cause"})
final class Plugins implements Runnable {

    static final int NOT_EVERYWHERE = 3;
    private static final String LIBRARIES = "Further mvn: coordinates for the same plugin, resolved together with those of SOURCE.";

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List plugins and their versions.")
    int list(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        Object plugins = target.rest().get("/plugins");
        if (output.isJson()) {
            return output.printJson(plugins);
        }
        Table table = new Table("NAME", "VERSION", "STATE", "DETAIL");
        for (Object plugin : (List<?>) plugins) {
            Map<?, ?> fields = (Map<?, ?>) plugin;
            boolean beside = Boolean.FALSE.equals(fields.get("current"));
            table.row(fields.get("name"), fields.get("version"), fields.get("state") + (beside ? " (side by side)" : ""), fields.get("detail"));
        }
        table.print(System.out);
        return 0;
    }

    @Command(name = "install", mixinStandardHelpOptions = true, description = "Install a bundle or a Kafka Connect plugin.")
    int install(@Mixin RestTarget target, @Mixin Output output, @Mixin PluginFile plugin,
            @Parameters(index = "1..*", paramLabel = "LIBRARY", description = LIBRARIES) List<String> libraries,
            @Option(names = "--beside", description = "Install side by side with the current version, for connectors that request this version.") boolean beside)
            throws IOException {
        return handIn(target, output, plugin, libraries, "installed", "POST", "/plugins", beside ? "&beside=true" : "");
    }

    @Command(name = "update", mixinStandardHelpOptions = true, description = "Replace a plugin with another version without restarting the node.")
    int update(@Mixin RestTarget target, @Mixin Output output, @Parameters(index = "0", paramLabel = "NAME") String name, @Mixin PluginFile plugin,
            @Parameters(index = "2..*", paramLabel = "LIBRARY", description = LIBRARIES) List<String> libraries) throws IOException {
        return handIn(target, output, plugin, libraries, "updated", "PUT", "/plugins/" + Rest.encode(name), "");
    }

    private static int handIn(RestTarget target, Output output, PluginFile plugin, List<String> libraries, String done, String method, String path, String more)
            throws IOException {
        Rest rest = target.rest();
        return plugin.fetched(libraries == null ? List.of() : libraries, System.err::println,
                (file, signature) -> tell(output, done, upload(rest, method, path, more, file, signature)));
    }

    /** @param more further query parameters, each after an ampersand */
    static Object upload(Rest rest, String method, String path, String more, Path file, String signature) throws IOException {
        try (PluginProgress progress = new PluginProgress(rest, System.err)) {
            return rest.send(method, path + "?filename=" + Rest.encode(file.getFileName().toString()) + "&sha256=" + PluginFile.sha256(file)
                    + "&tag=" + progress.tag() + (signature.isEmpty() ? "" : "&signature=" + Rest.encode(signature)) + more, file);
        }
    }

    @Command(name = "rollback", mixinStandardHelpOptions = true, description = "Roll back to the previous or a given version, or restore a removed plugin.")
    int rollback(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "VERSION", arity = "0..1") String version) throws IOException {
        return tell(output, "rolled back", target.rest().send("POST", "/plugins/" + Rest.encode(name) + "/rollback"
                + (version == null ? "" : "?version=" + Rest.encode(version)), null));
    }

    @Command(name = "history", mixinStandardHelpOptions = true, description = "Show a plugin's history. You can roll back to RETAINED versions.")
    int history(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        Object history = target.rest().get("/plugins/" + Rest.encode(name) + "/history");
        if (output.isJson()) {
            return output.printJson(history);
        }
        Table table = new Table("TIME", "ACTION", "VERSION", "RETAINED", "DETAIL");
        for (Object change : (List<?>) history) {
            Map<?, ?> fields = (Map<?, ?>) change;
            table.row(fields.get("at"), fields.get("kind").toString().toLowerCase(Locale.ROOT).replace('_', ' '), fields.get("version"),
                    Boolean.TRUE.equals(fields.get("kept")) ? "yes" : "", fields.get("detail"));
        }
        table.print(System.out);
        return 0;
    }

    @Command(name = "events", mixinStandardHelpOptions = true, description = "Show recent events of plugin operations. With --follow, wait for new ones.")
    int events(@Mixin RestTarget target, @Mixin Output output, @Option(names = {"-f", "--follow"}) boolean follow) throws IOException {
        Rest rest = target.rest();
        long last = 0;
        do {
            for (Object event : (List<?>) rest.get("/plugins/events?after=" + last + (follow ? "&wait=20000" : ""))) {
                Map<?, ?> fields = (Map<?, ?>) event;
                last = ((Number) fields.get("sequence")).longValue();
                output.printResult(fields.get("at") + " " + PluginProgress.line(fields), fields);
            }
        } while (follow && !System.out.checkError());
        return 0;
    }

    @Command(name = "leaks", mixinStandardHelpOptions = true,
            description = "Run a garbage collection and list the class loaders of removed plugins that are still in memory. Exits with code 1 if there are any.")
    int leaks(@Mixin RestTarget target, @Mixin Output output, @Option(names = "--heap-dump", description = "Write a heap dump into the data directory.") boolean dump)
            throws IOException {
        Map<?, ?> told = (Map<?, ?>) target.rest().send("POST", "/plugins/leaks" + (dump ? "?dump=true" : ""), null);
        List<?> unreclaimed = (List<?>) told.get("unreclaimed");
        if (output.isJson()) {
            output.printJson(told);
            return unreclaimed.isEmpty() ? 0 : 1;
        }
        Table table = new Table("PLUGIN", "VERSION", "SINCE REMOVAL", "CLEANED UP");
        for (Object loader : unreclaimed) {
            Map<?, ?> fields = (Map<?, ?>) loader;
            table.row(fields.get("plugin"), fields.get("version"), fields.get("age_ms") + " ms", fields.get("swept"));
        }
        if (!unreclaimed.isEmpty()) {
            table.print(System.out);
        }
        System.out.println(unreclaimed.size() + " of " + told.get("retired") + " class loaders of removed plugins are still in memory");
        if (told.get("heap_dump") != null) {
            System.out.println("heap dump in " + told.get("heap_dump"));
        }
        return unreclaimed.isEmpty() ? 0 : 1;
    }

    @Command(name = "remove", mixinStandardHelpOptions = true, description = "Remove a plugin, or one version that is installed side by side with the current one.")
    int remove(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name,
            @Parameters(paramLabel = "VERSION", arity = "0..1") String version) throws IOException {
        String path = "/plugins/" + Rest.encode(name) + (version == null ? "" : "/versions/" + Rest.encode(version));
        Object answer = target.rest().send("DELETE", path, null);
        output.printResult("removed " + name + (version == null ? "" : " " + version), Topics.row("name", name, "version", version, "removed", true));
        return others(answer);
    }

    @Command(name = "new", mixinStandardHelpOptions = true, description = "Generate a Maven project for a new plugin, with working code, a test and packaging.")
    int create(@Mixin Output output, @Parameters(paramLabel = "DIR", description = "The directory to create. Its name is the plugin's name, such as my-plugin.") Path folder,
            @Option(names = "--package", paramLabel = "PACKAGE", defaultValue = "org.example", description = "Java package (default: ${DEFAULT-VALUE}).")
            String javaPackage) throws IOException {
        String version = Version.class.getPackage().getImplementationVersion();
        new PluginTemplate(folder.toAbsolutePath().normalize().getFileName().toString(), javaPackage, version == null ? "0.1.0-SNAPSHOT" : version).write(folder);
        return output.printResult("created a plugin project in " + folder + "; build it there with MILLRACE_HOME=" + Distribution.home() + " mvn package",
                Topics.row("folder", folder, "millrace_home", Distribution.home()));
    }

    @Command(name = "key", mixinStandardHelpOptions = true, description = "Create a key pair for signing plugins: NAME.key and NAME.pub.")
    int key(@Mixin Output output, @Parameters(paramLabel = "NAME") Path base) throws IOException {
        String id = PluginKey.create(base.toAbsolutePath());
        return output.printResult("key " + id + " is in " + base + ".key; to trust it, copy " + base + ".pub to etc/plugin-keys",
                Topics.row("id", id, "private", base + ".key", "public", base + ".pub"));
    }

    @Command(name = "sign", mixinStandardHelpOptions = true, description = "Sign a plugin file.")
    int sign(@Mixin Output output, @Parameters(paramLabel = "FILE") Path file, @Option(names = "--key", required = true, paramLabel = "NAME.key") Path key) throws IOException {
        Object signature = PluginKey.sign(file, key.toAbsolutePath());
        return output.printResult("signature written to " + signature, Topics.row("file", file, "signature", signature));
    }

    private static int tell(Output output, String done, Object plugin) {
        if (plugin instanceof Map<?, ?> fields) {
            output.printResult(done + " " + fields.get("name") + " " + fields.get("version") + ", " + fields.get("state"), fields);
        } else {
            output.printResult(done, Map.of());
        }
        return others(plugin);
    }

    /** What other nodes of the cluster say that did not follow. */
    private static int others(Object answer) {
        if (answer instanceof Map<?, ?> fields && fields.get("detail") instanceof String detail && !detail.isEmpty()) {
            System.err.println(detail);
            return NOT_EVERYWHERE;
        }
        return 0;
    }
}
