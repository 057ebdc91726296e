package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(name = "job", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
        description = "Run, list, create, inspect, restart or delete stream jobs.", subcommands = {JobRunCommand.class, JobStoreCommand.class})
final class Jobs implements Runnable {

    private static final String NAME = "name";
    private static final String CLASS = "job";

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }

    @Command(name = "list", mixinStandardHelpOptions = true, description = "List jobs and their state.")
    int list(@Mixin RestTarget target, @Mixin Output output) throws IOException {
        List<Map<?, ?>> jobs = new ArrayList<>();
        ((List<?>) target.rest().get("/jobs")).forEach(job -> jobs.add((Map<?, ?>) job));
        return output.printTable(jobs, NAME, CLASS, "state", "records_per_second", "lag", "detail");
    }

    @Command(name = "create", mixinStandardHelpOptions = true, description = "Create and start a job from a class in an installed plugin.")
    int create(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "ARG", arity = "1..*",
            description = "The job's name, its class and settings as KEY=VALUE, or a .json file with these.") List<String> words) throws IOException {
        Definition definition = Definition.of(words, Set.of(NAME, CLASS));
        String name = definition.argument(0, NAME);
        String type = definition.argument(1, CLASS);
        if (name == null || type == null || definition.arguments().size() > 2) {
            throw new CommandLine.ParameterException(spec.commandLine(), "specify the job's name and class, such as: job create wordcount WordCount");
        }
        Map<?, ?> job = (Map<?, ?>) target.rest().sendJson("POST", "/jobs", row(NAME, name, CLASS, type, "config", definition.settings()));
        Object detail = job.get("detail");
        return output.printResult("created " + name + ", " + job.get("state") + (detail == null || detail.toString().isEmpty() ? "" : ": " + detail), job);
    }

    @Command(name = "plan", mixinStandardHelpOptions = true, description = "Show a job's topology: its topics, processors and state stores.")
    int plan(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name,
            @Option(names = "--mermaid", description = "Print a Mermaid diagram.") boolean drawn) throws IOException {
        Object plan = target.rest().get("/jobs/" + Rest.encode(name) + "/plan" + (drawn ? "?format=mermaid" : ""));
        if (output.isJson()) {
            return output.printJson(row(NAME, name, "plan", plan));
        }
        System.out.print(plan);
        return 0;
    }

    @Command(name = "restart", mixinStandardHelpOptions = true, description = "Restart a job.")
    int restart(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        target.rest().send("POST", "/jobs/" + Rest.encode(name) + "/restart", null);
        return output.printResult("restarting " + name, row(NAME, name, "restarting", true));
    }

    @Command(name = "delete", mixinStandardHelpOptions = true, description = "Delete a job.")
    int delete(@Mixin RestTarget target, @Mixin Output output, @Parameters(paramLabel = "NAME") String name) throws IOException {
        target.rest().send("DELETE", "/jobs/" + Rest.encode(name), null);
        return output.printResult("deleted " + name, row(NAME, name, "deleted", true));
    }
}
