package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "connector", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
        description = "List, create, configure, pause, resume, stop, restart or delete connectors.")
final class Connectors implements Runnable {

    private static final String WORDS = "Settings as KEY=VALUE, a .json or .properties file, or both.";
    private static final String NAME = "name";
    private static final Set<String> FIELDS = Set.of(NAME, "initial_state", "initial_offsets");

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List connectors and their state.")
    int list(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        List<Map<?, ?>> found = new ArrayList<>();
        Table table = new Table("NAME", "TYPE", "STATE", "TASKS");
        if (target.rest().get("/connectors?expand=status") instanceof Map<?, ?> connectors) {
            new TreeMap<>(connectors).forEach((name, connector) -> {
                Map<?, ?> status = (Map<?, ?>) ((Map<?, ?>) connector).get("status");
                found.add(status);
                table.row(name, status.get("type"), ((Map<?, ?>) status.get("connector")).get("state"), tasks(status));
            });
        }
        if (output.isJson()) {
            return output.printJson(found);
        }
        table.print(System.out);
        return 0;
    }

    @Command(name = "types", mixinStandardHelpOptions = true, description = "List the available connector classes.")
    int types(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        List<Map<?, ?>> types = new ArrayList<>();
        ((List<?>) target.rest().get("/connector-plugins")).forEach(type -> types.add((Map<?, ?>) type));
        return output.printTable(types, "class", "type", "version");
    }

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Create a connector. Its plugin validates the settings first.")
    int create(@Mixin RestTarget target, @Mixin Output output,
            @Parameters(paramLabel = "ARG", arity = "1..*", description = "The connector's name, then its settings. " + WORDS) List<String> words) throws IOException {
        Definition definition = definition(words);
        String name = definition.argument(0, NAME) == null ? definition.settings().get(NAME) : definition.argument(0, NAME);
        if (name == null) {
            throw new CommandLine.ParameterException(spec.commandLine(), "the connector name is missing; specify it before the settings");
        }
        Rest rest = target.rest();
        if (!new ConnectorSettings(rest).validate(name, definition.settings(), output)) {
            return 1;
        }
        Map<String, Object> body = new TreeMap<>(definition.fields());
        body.put(NAME, name);
        body.put("config", definition.settings());
        rest.sendJson("POST", "/connectors", body);
        return output.printResult("created " + name, row(NAME, name, "created", true));
    }

    @Command(name = "validate", mixinStandardHelpOptions = true, description = "Validate a connector's settings without creating it.")
    int validate(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "ARG", arity = "1..*", description = WORDS) List<String> words)
            throws IOException {
        Definition definition = definition(words);
        String name = definition.argument(0, NAME);
        boolean right = new ConnectorSettings(target.rest()).validate(name, definition.settings(), output);
        return right ? output.printResult("the settings are valid", row(NAME, name, "valid", true, "errors", List.of())) : 1;
    }

    @Command(name = "config", mixinStandardHelpOptions = true, description = "Show a connector's settings, or change them.")
    int config(@Mixin RestTarget target, @Mixin Output output, @Parameters(index = "0", paramLabel = "NAME") String name,
            @Parameters(index = "1..*", paramLabel = "ARG", arity = "0..*", description = "KEY=VALUE changes one setting; a .json or .properties file replaces all settings.") List<String> words,
            @Option(names = "--unset", paramLabel = "KEY", description = "Remove a setting. Repeatable.") List<String> unset) throws IOException {
        Rest rest = target.rest();
        ConnectorSettings settings = new ConnectorSettings(rest);
        Map<String, String> present = settings.fetch(name);
        if (words == null && unset == null) {
            if (output.isJson()) {
                return output.printJson(present);
            }
            ConnectorSettings.print(present);
            return 0;
        }
        Definition definition = definition(words == null ? List.of() : words);
        if (!definition.arguments().isEmpty()) {
            throw new CommandLine.ParameterException(spec.commandLine(), definition.arguments().getFirst() + " is neither KEY=VALUE nor a .json or .properties file");
        }
        Map<String, String> changed = definition.hasFile() ? definition.settings() : new TreeMap<>(present);
        changed.putAll(definition.settings());
        changed.put(NAME, name);
        if (unset != null && !changed.keySet().containsAll(unset)) {
            throw new IOException(name + " has no setting " + unset.stream().filter(key -> !changed.containsKey(key)).findFirst().orElse(""));
        }
        changed.keySet().removeAll(unset == null ? List.of() : unset);
        if (!settings.validate(name, changed, output)) {
            return 1;
        }
        rest.sendJson("PUT", "/connectors/" + Rest.encode(name) + "/config", changed);
        return output.printResult("changed " + name, row(NAME, name, "changed", true));
    }

    private static Definition definition(List<String> words) throws IOException {
        Definition definition = Definition.of(words, FIELDS);
        if (definition.arguments().size() > 1) {
            throw new IOException("'" + definition.arguments().get(1) + "' is neither KEY=VALUE nor a .json or .properties file");
        }
        return definition;
    }

    @Command(name = "status", mixinStandardHelpOptions = true, description = "Show the state of a connector and its tasks.")
    int status(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        Map<?, ?> status = (Map<?, ?>) target.rest().get("/connectors/" + Rest.encode(name) + "/status");
        if (output.isJson()) {
            return output.printJson(status);
        }
        Map<?, ?> connector = (Map<?, ?>) status.get("connector");
        System.out.println(name + ": " + connector.get("state") + trace(connector));
        for (Object task : (List<?>) status.get("tasks")) {
            Map<?, ?> fields = (Map<?, ?>) task;
            System.out.println("  task " + fields.get("id") + ": " + fields.get("state") + trace(fields));
        }
        return 0;
    }

    @Command(name = "offsets", mixinStandardHelpOptions = true, description = "Show or reset a connector's offsets.")
    int offsets(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--reset", description = "Delete the offsets; the connector must be stopped.") boolean reset) throws IOException {
        String path = "/connectors/" + Rest.encode(name) + "/offsets";
        if (reset) {
            target.rest().send("DELETE", path, null);
            return output.printResult("reset the offsets of " + name, row(NAME, name, "reset", true));
        }
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Object each : (List<?>) ((Map<?, ?>) target.rest().get(path)).get("offsets")) {
            Map<?, ?> fields = (Map<?, ?>) each;
            rows.add(row("partition", fields.get("partition"), "offset", fields.get("offset")));
        }
        return output.printTable(rows, "partition", "offset");
    }

    @Command(name = "pause", mixinStandardHelpOptions = true, description = "Pause a connector.")
    int pause(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        return change(target, output, "PUT", name, "/pause", "pausing");
    }

    @Command(name = "resume", mixinStandardHelpOptions = true, description = "Resume a connector that is paused or stopped.")
    int resume(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        return change(target, output, "PUT", name, "/resume", "resuming");
    }

    @Command(name = "stop", mixinStandardHelpOptions = true, description = "Stop a connector; it keeps its settings and offsets.")
    int stop(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        return change(target, output, "PUT", name, "/stop", "stopping");
    }

    @Command(name = "restart", mixinStandardHelpOptions = true, description = "Restart a connector and its tasks.")
    int restart(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        return change(target, output, "POST", name, "/restart?includeTasks=true", "restarting");
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a connector.")
    int delete(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        return change(target, output, "DELETE", name, "", "deleted");
    }

    private static int change(RestTarget target, Output output, String method, String name, String path, String done) throws IOException {
        target.rest().send(method, "/connectors/" + Rest.encode(name) + path, null);
        return output.printResult(done + " " + name, row(NAME, name, done, true));
    }

    private static String tasks(Map<?, ?> status) {
        List<?> tasks = (List<?>) status.get("tasks");
        long running = tasks.stream().filter(task -> "RUNNING".equals(((Map<?, ?>) task).get("state"))).count();
        long failing = tasks.stream().map(task -> (Map<?, ?>) task).filter(task -> "RUNNING".equals(task.get("state")) && task.get("trace") != null).count();
        return running + " of " + tasks.size() + " running" + (failing == 0 ? "" : ", " + failing + " with an error");
    }

    private static String trace(Map<?, ?> fields) {
        return fields.get("trace") == null ? "" : ", " + fields.get("trace").toString().lines().findFirst().orElse("");
    }
}
