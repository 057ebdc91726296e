package io.millrace.cli;

import io.millrace.cli.record.Printable;
import io.millrace.cli.status.PipelineSummary;
import io.millrace.cli.status.StatusSummary;
import io.millrace.launcher.Instance;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(name = "status", mixinStandardHelpOptions = true, description = "Show problems with their fixes, nodes, and how far each source, view, sink, connector and job is behind.", exitCodeListHeading = "Exit code:%n",
        exitCodeList = {"0:running, and every component is OK or STARTING", "1:not running or not reachable", "2:invalid usage",
            Status.TROUBLED + ":running, but a component is DEGRADED or FAILED; the first lines show the cause"})
final class Status implements Callable<Integer> {

    static final int TROUBLED = 3;
    private static final Set<String> TROUBLES = Set.of("DEGRADED", "FAILED");

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Option(names = {"-a", "--all", "--verbose"}, description = "Show every health check, plugin and bundle, and the parts of each object.")
    private boolean all;

    @Override
    public Integer call() throws IOException {
        Object status = StatusRequest.send(target.rest());
        if (output.isJson()) {
            output.printJson(status);
        } else if (!all && status instanceof Map<?, ?> fields) {
            boolean isHere = target.url().isEmpty() && target.target().find().isPresent();
            StatusSummary.of(fields, isHere ? target.target().data().toString() : null).forEach(System.out::println);
        } else {
            Optional<Instance> started = target.url().isPresent() ? Optional.empty() : target.target().find();
            if (started.isPresent()) {
                Instance instance = started.get();
                System.out.println("Millrace is running as process " + instance.pid() + ", Kafka protocol on " + instance.listen() + ", REST on "
                        + Instance.url(instance.http()) + ", data in " + target.target().data());
            }
            print("", StatusRequest.withoutPipeline(status));
            new PipelineSummary(StatusRequest.pipeline(status)).tableWithParts().forEach(line -> System.out.println(Printable.of(line)));
        }
        return status instanceof Map<?, ?> fields && TROUBLES.contains(String.valueOf(fields.get("state"))) ? TROUBLED : 0;
    }

    private static void print(String indent, Object value) {
        if (value instanceof Map<?, ?> fields) {
            fields.forEach((name, field) -> print(indent, name.toString(), field));
        } else if (value instanceof List<?> items && !items.isEmpty() && items.getFirst() instanceof Map<?, ?> first) {
            Table table = new Table(first.keySet().stream().map(name -> indent + name).toArray(String[]::new));
            items.forEach(item -> table.row(((Map<?, ?>) item).values().stream().map(cell -> indent + (cell == null ? "" : cell)).toArray()));
            table.print(System.out, Integer.MAX_VALUE);
        } else if (value != null) {
            System.out.println(indent + value);
        }
    }

    private static void print(String indent, String name, Object field) {
        if (field instanceof Map<?, ?> || field instanceof List<?> items && !items.isEmpty()) {
            System.out.println(indent + name + ":");
            print(indent + "  ", field);
        } else {
            System.out.println(indent + name + ": " + field);
        }
    }
}
