package io.millrace.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {ClusterWait.class, ClusterElect.class, ClusterRecover.class},
        description = "Recover offline partitions, or a cluster that has lost its quorum.")
final class ClusterCommand implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }
}
