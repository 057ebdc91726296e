package io.millrace.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(name = "cluster", mixinStandardHelpOptions = true, synopsisSubcommandLabel = "COMMAND",
        subcommands = {ClusterElect.class, ClusterRecover.class},
        description = "Bring back partitions without a leader, or a cluster that has lost most of its nodes.")
final class ClusterCommand implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }
}
