package io.millrace.cli;

import io.millrace.launcher.StartFailure;
import java.io.IOException;
import java.util.Arrays;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.HelpCommand;

/** {@code bin/millrace}. */
@Command(name = "millrace", sortOptions = false, mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
        description = "Event streaming in one process: broker, connectors and stream jobs.",
        subcommands = {Start.class, Stop.class, Status.class, Topics.class, Produce.class, Consume.class, Sql.class, Groups.class, Schemas.class, Connectors.class, Jobs.class, Plugins.class, Users.class,
            Acls.class, Secure.class, ClusterCommand.class, Backup.class, Restore.class, Capture.class, Copy.class, Mirror.class, Demo.class, Completion.class, Version.class, AotTrainingRun.class, HelpCommand.class})
public final class Main implements Runnable {

    private static final int WRONG_USAGE = 2;
    private static final int LEAST_COLUMNS = 80;
    private static final int MOST_COLUMNS = 140;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    public static void main(String[] arguments) {
        // A node's exit code does not depend on its console.
        if (arguments.length > 0 && (arguments[0].equals("start") || arguments[0].equals("demo")) && !Arrays.asList(arguments).contains("--background")) {
            System.exit(run(arguments));
        }
        StandardOutput output = StandardOutput.install();
        System.exit(output.exitCode(run(arguments), System.err));
    }

    static int run(String... typed) {
        Start plain = FastStartParser.parse(typed);
        if (plain != null) {
            try {
                return plain.call();
            } catch (StartFailure | IOException | InterruptedException | RuntimeException failure) {
                System.err.println(told(failure));
                return 1;
            }
        }
        String[] arguments = KafkaToolSyntax.withSubcommand(typed);
        CommandLine line = one(arguments);
        boolean isOne = line != null;
        return tellingVersion(isOne ? line : new CommandLine(new Main()))
                // Values that begin with @ are meant as they are.
                .setExpandAtFiles(arguments.length == 0 || !arguments[0].equals("produce") && !isJobRun(arguments))
                .setUsageHelpWidth(Math.clamp(Terminal.width(), LEAST_COLUMNS, MOST_COLUMNS))
                .setExecutionExceptionHandler((failure, failed, parsed) -> {
                    failed.getErr().println(told(failure));
                    return 1;
                })
                .setParameterExceptionHandler((wrong, parsed) -> {
                    CommandLine misused = wrong.getCommandLine();
                    misused.getErr().println("millrace: " + WrongUsage.told(wrong) + "; see " + misused.getCommandSpec().qualifiedName() + " --help");
                    return WRONG_USAGE;
                })
                .execute(isOne ? Arrays.copyOfRange(arguments, 1, arguments.length) : arguments);
    }

    private static String told(Exception failure) {
        return "millrace: " + (failure.getMessage() == null ? failure.toString() : failure.getMessage());
    }

    /**
     * The command that is named, without the others: looking at their annotations takes longer than to do what most of them do.
     *
     * @return null if there is none of that name
     */
    private static CommandLine one(String... arguments) {
        for (Class<?> type : arguments.length == 0 ? new Class<?>[0] : Main.class.getAnnotation(Command.class).subcommands()) {
            if (type != HelpCommand.class && type.getAnnotation(Command.class).name().equals(arguments[0])) {
                return new CommandLine(type).setCommandName("millrace " + arguments[0]);
            }
        }
        return null;
    }

    /** {@code --version}, which picocli gives every command, is the same for all of them. */
    /** Its arguments are another program's. */
    private static boolean isJobRun(String... arguments) {
        return arguments.length > 1 && arguments[0].equals("job") && arguments[1].equals("run");
    }

    private static CommandLine tellingVersion(CommandLine line) {
        line.getCommandSpec().versionProvider(() -> new String[] {Version.text()});
        line.getSubcommands().values().forEach(Main::tellingVersion);
        return line;
    }

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }
}
