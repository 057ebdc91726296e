package io.millrace.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

@Command(
        name = "cluster",
        mixinStandardHelpOptions = true,
        synopsisSubcommandLabel = "COMMAND",
        subcommands = {
            ClusterNodes.class,
            ClusterDecommission.class,
            ClusterMaintenance.class,
            ClusterRebalance.class,
            ClusterBackupPins.class,
            ClusterMoves.class,
            ClusterWait.class,
            ClusterElect.class,
            ClusterRecover.class
        },
        description = "List, remove, balance or recover the nodes of a cluster.")
final class ClusterCommand implements Runnable {

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public void run() {
        spec.commandLine().usage(System.out);
    }
}
