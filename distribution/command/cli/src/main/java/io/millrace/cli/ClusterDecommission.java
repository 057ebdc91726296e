package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "decommission",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Remove a node from the cluster: move its replicas and its vote to other nodes, then unregister it.",
            "A running node stops by itself at the end. The decommission continues if you interrupt this command."
        })
final class ClusterDecommission implements Callable<Integer> {

    @Parameters(paramLabel = "ID", description = "The node's id.")
    private int node;

    @Option(names = "--cancel", description = "Cancel the decommission. The node stays in the cluster.")
    private boolean cancel;

    @Option(names = "--no-wait", description = "Return at once instead of showing the progress.")
    private boolean noWait;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rest rest = target.rest();
        rest.send(cancel ? "DELETE" : "PUT", "/cluster/nodes/" + node + "/decommission", null);
        if (cancel) {
            return report("stays in the cluster", "cancelled");
        }
        if (noWait) {
            return report("is being decommissioned; see 'millrace cluster nodes'", "decommissioning");
        }
        ClusterView view = new ClusterView(rest);
        ClusterView.follow(() -> view.node(node).map(this::progress));
        return report("is decommissioned", "decommissioned");
    }

    private String progress(Map<?, ?> status) {
        if (!"DECOMMISSIONING".equals(status.get("mode"))) {
            throw new IllegalStateException("the decommission of node " + node + " was cancelled");
        }
        return "node " + node + ": " + status.get("detail")
                + Optional.ofNullable(status.get("bytes"))
                        .map(bytes -> " (" + ClusterView.size(bytes) + ")")
                        .orElse("");
    }

    private int report(String text, String state) {
        return output.printResult("node " + node + " " + text, row("id", node, "state", state));
    }
}
