package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "rebalance",
        sortOptions = false,
        mixinStandardHelpOptions = true,
        description = {
            "Balance replicas, leaders and disk usage now, and resume automatic balancing if it was paused.",
            "Balancing continues if you interrupt this command."
        })
final class ClusterRebalance implements Callable<Integer> {

    @Parameters(paramLabel = "TOPIC", arity = "0..*", description = "With --unpin, only these topics (default: all).")
    private List<String> topics = List.of();

    @Option(names = "--unpin", description = "Also move explicitly assigned partitions, now and in the future.")
    private boolean unpin;

    @Option(names = "--cancel", description = "Cancel the moves, and pause automatic balancing.")
    private boolean cancel;

    @Option(names = "--no-wait", description = "Return at once instead of showing the progress.")
    private boolean noWait;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (!topics.isEmpty() && !unpin || cancel && unpin) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "topics require --unpin, which cannot be combined with --cancel");
        }
        Rest rest = target.rest();
        if (cancel) {
            rest.send("DELETE", "/cluster/rebalance", null);
            return output.printResult(
                    "balancing is paused; 'millrace cluster rebalance' resumes it", row("state", "PAUSED"));
        }
        String names =
                topics.stream().map(topic -> "&topic=" + Rest.encode(topic)).collect(Collectors.joining());
        rest.send("POST", "/cluster/rebalance" + (unpin ? "?unpin=true" + names : ""), null);
        ClusterView view = new ClusterView(rest);
        if (!noWait) {
            ClusterView.follow(() -> Optional.of(view.moves())
                    .filter(report -> List.of("MOVING", "WAITING")
                            .contains(report.get("state").toString()))
                    .map(ClusterView::summary));
        }
        Map<?, ?> report = view.moves();
        output.printResult(ClusterView.summary(report), report);
        return "PAUSED".equals(report.get("state")) ? 1 : 0;
    }
}
