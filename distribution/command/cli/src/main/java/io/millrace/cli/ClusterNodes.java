package io.millrace.cli;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
        name = "nodes",
        mixinStandardHelpOptions = true,
        description = "List the nodes with their state, rack, replicas, leaders and disk usage.")
final class ClusterNodes implements Callable<Integer> {

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException {
        return new ClusterView(target.rest()).printNodes(output);
    }
}
