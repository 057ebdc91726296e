package io.millrace.cli;

import static io.millrace.cli.Topics.row;

import io.millrace.cli.status.Sizes;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reads a cluster's nodes and replica moves over REST, and prints them. */
final class ClusterView {

    private static final long POLL_MILLIS = 500;
    private static final int MAX_FAILED_POLLS = 20;

    /** Polls the progress of an operation. */
    @FunctionalInterface
    interface Progress {
        /** Returns a line that describes what remains; empty once the operation has ended. */
        Optional<String> remaining() throws IOException;
    }

    private final Rest rest;

    ClusterView(Rest rest) {
        this.rest = rest;
    }

    List<Map<?, ?>> nodes() throws IOException {
        return objects((Map<?, ?>) rest.get("/cluster/nodes"), "nodes");
    }

    Optional<Map<?, ?>> node(int id) throws IOException {
        return nodes().stream().filter(node -> number(node, "id") == id).findFirst();
    }

    Map<?, ?> moves() throws IOException {
        return (Map<?, ?>) rest.get("/cluster/moves");
    }

    int printNodes(Output output) throws IOException {
        List<Map<?, ?>> nodes = nodes();
        if (output.isJson()) {
            return output.printJson(nodes);
        }
        Table table = new Table("ID", "ADDRESS", "RACK", "STATE", "QUORUM", "REPLICAS", "LEADERS", "SIZE", "FREE");
        for (Map<?, ?> node : nodes) {
            table.row(
                    node.get("id"),
                    node.get("kafka"),
                    node.get("rack"),
                    state(node),
                    isSet(node, "controller") ? "controller" : isSet(node, "voter") ? "voter" : "observer",
                    node.get("replicas"),
                    node.get("leaders"),
                    size(node.get("bytes")),
                    size(node.get("free_bytes")));
        }
        table.print(System.out);
        nodes.stream()
                .filter(node -> !"".equals(node.get("detail")))
                .forEach(node -> System.out.println("node " + node.get("id") + ": " + node.get("detail")));
        return 0;
    }

    private static String state(Map<?, ?> node) {
        String mode = node.get("mode").toString().toLowerCase(Locale.ROOT);
        return isSet(node, "live") ? mode : mode.equals("active") ? "offline" : mode + ", offline";
    }

    int printMoves(Output output) throws IOException {
        Map<?, ?> report = moves();
        if (output.isJson()) {
            return output.printJson(report);
        }
        List<Map<String, Object>> rows = objects(report, "moves").stream()
                .map(move -> row(
                        "topic", move.get("topic"),
                        "partition", move.get("partition"),
                        "from", ids(move.get("from")),
                        "to", ids(move.get("to")),
                        "reason", move.get("reason").toString().replace('_', ' '),
                        "copied", size(move.get("copied_bytes")),
                        "size", size(move.get("bytes"))))
                .toList();
        if (!rows.isEmpty()) {
            output.printTable(rows, "topic", "partition", "from", "to", "reason", "copied", "size");
        }
        System.out.println(summary(report));
        return 0;
    }

    static String summary(Map<?, ?> report) {
        List<Map<?, ?>> moves = objects(report, "moves");
        long left = moves.stream()
                .mapToLong(move -> number(move, "bytes") - number(move, "copied_bytes"))
                .sum();
        long pinned = number(report, "pinned_partitions");
        return report.get("state").toString().toLowerCase(Locale.ROOT)
                + ("".equals(report.get("detail")) ? "" : ": " + report.get("detail"))
                + (moves.isEmpty() ? "" : ", " + size(left) + " left to copy")
                + (moves.isEmpty() && pinned > 0
                        ? "; " + pinned + " partitions are pinned ('millrace cluster rebalance --unpin' releases them)"
                        : "");
    }

    /** Prints each change of the progress to standard error, until the operation has ended. Survives a short outage. */
    static void follow(Progress progress) throws IOException, InterruptedException {
        String printed = "";
        int failures = 0;
        while (true) {
            try {
                Optional<String> remaining = progress.remaining();
                if (remaining.isEmpty()) {
                    return;
                }
                failures = 0;
                if (!remaining.get().equals(printed)) {
                    printed = remaining.get();
                    System.err.println(printed);
                }
            } catch (IOException e) {
                if (++failures > MAX_FAILED_POLLS) {
                    throw new IOException(
                            "cannot follow the progress: " + e.getMessage()
                                    + "; the operation continues, see 'millrace cluster nodes' on another node",
                            e);
                }
            }
            Thread.sleep(POLL_MILLIS);
        }
    }

    static long number(Map<?, ?> object, String field) {
        return ((Number) object.get(field)).longValue();
    }

    private static boolean isSet(Map<?, ?> object, String field) {
        return Boolean.TRUE.equals(object.get(field));
    }

    private static List<Map<?, ?>> objects(Map<?, ?> object, String field) {
        return ((List<?>) object.get(field))
                .stream().<Map<?, ?>>map(element -> (Map<?, ?>) element).toList();
    }

    private static String ids(Object nodes) {
        return ((List<?>) nodes).stream().map(String::valueOf).collect(Collectors.joining(","));
    }

    static String size(Object bytes) {
        return bytes instanceof Number number ? Sizes.format(number.longValue()) : "";
    }
}
