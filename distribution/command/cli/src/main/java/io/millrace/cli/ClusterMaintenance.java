package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "maintenance",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Prepare a node for a longer stop: move its leaderships to other nodes.",
            "The node keeps its replicas, and they are not rebuilt elsewhere while it is offline."
        })
final class ClusterMaintenance implements Callable<Integer> {

    @Parameters(paramLabel = "ID", description = "The node's id.")
    private int node;

    @Option(names = "--end", description = "End the maintenance. The node leads its partitions again.")
    private boolean end;

    @Option(names = "--no-wait", description = "Return at once instead of showing the progress.")
    private boolean noWait;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Rest rest = target.rest();
        rest.send(end ? "DELETE" : "PUT", "/cluster/nodes/" + node + "/maintenance", null);
        if (end) {
            return output.printResult("node " + node + " is not in maintenance", row("id", node, "maintenance", false));
        }
        ClusterView view = new ClusterView(rest);
        if (!noWait) {
            ClusterView.follow(() -> view.node(node)
                    .map(status -> ClusterView.number(status, "transferable_leaders"))
                    .filter(leaders -> leaders > 0)
                    .map(leaders -> "node " + node + ": " + leaders + " leaderships left"));
        }
        String detail =
                view.node(node).map(status -> status.get("detail").toString()).orElse("");
        return output.printResult(
                "node " + node + " is in maintenance" + (detail.isEmpty() ? "" : ": " + detail),
                row("id", node, "maintenance", true, "detail", detail));
    }
}
