package io.millrace.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "moves",
        mixinStandardHelpOptions = true,
        description = "List the replicas that are moving between nodes, with their progress.")
final class ClusterMoves implements Callable<Integer> {

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        return new ClusterView(target.rest()).printMoves(output);
    }
}
