package io.millrace.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A cluster of nodes in separate processes that can be killed and restarted. REST calls go to a running node. */
final class SeveralNodes implements AutoCloseable {

    private static final int READY_SECONDS = 120;
    private static final int STOP_SECONDS = 15;

    private final Path home;
    private final Path data;
    private final Path etc;
    private final String listen;
    private final String http;
    private final int step;
    private final PrintStream out;
    /** Null for a node that is not running. Modified by one thread only. */
    private final List<Process> processes = new ArrayList<>();

    private final List<String> urls = new ArrayList<>();
    private int kills;

    /**
     * @param listen the first node's Kafka address; the other nodes use the following ports
     * @param http the first node's REST address; the other nodes use the following ports
     */
    SeveralNodes(Path home, Path data, Path etc, String listen, String http, PrintStream out) {
        this.home = home;
        this.data = data;
        this.etc = etc;
        this.listen = listen;
        this.http = http;
        this.step = step(port(listen), port(http));
        this.out = out;
    }

    /** Returns the port increment between nodes, chosen so that Kafka ports and REST ports never collide. */
    static int step(int listen, int http) {
        int distance = Math.abs(http - listen);
        return distance < Demo.MOST_NODES ? distance + 1 : 1;
    }

    private static int port(String address) {
        return Integer.parseInt(address.substring(address.lastIndexOf(':') + 1));
    }

    /** Starts the nodes and returns when all are ready. */
    void start(int count) throws IOException, InterruptedException {
        boolean known = Files.exists(folder(0));
        for (int node = 0; node < count; node++) {
            processes.add(null);
            urls.add("http://" + behind(http, node));
            start(node, known && Files.exists(folder(node)));
            if (!known) {
                awaitReady(node);
            }
        }
        // Nodes from an earlier run need a quorum to become ready, so all must be started first.
        for (int node = 0; known && node < count; node++) {
            awaitReady(node);
        }
        out.println(count + " nodes, Kafka protocol on " + behind(listen, 0) + " to " + behind(listen, count - 1)
                + ", REST on " + urls.getFirst() + " and the following ports");
    }

    private String behind(String address, int node) {
        return address.substring(0, address.lastIndexOf(':') + 1) + (port(address) + node * step);
    }

    private Path folder(int node) {
        return data.resolve("node-" + (node + 1));
    }

    private void start(int node, boolean known) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                home.resolve("bin").resolve("millrace").toString(),
                "start",
                "--data",
                folder(node).toString(),
                "--etc",
                etc.toString(),
                "--listen",
                behind(listen, node),
                "--http",
                behind(http, node),
                "--plugins",
                home.resolve("demo").resolve("plugins").toString()));
        if (node > 0 && !known) {
            command.addAll(Arrays.asList("--join", behind(listen, 0)));
        }
        Files.deleteIfExists(output(node));
        processes.set(
                node,
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output(node).toFile())
                        .start());
    }

    private void awaitReady(int node) throws IOException, InterruptedException {
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(READY_SECONDS); !isReady(node); ) {
            if (processes.get(node).waitFor(100, TimeUnit.MILLISECONDS) || System.nanoTime() > end) {
                throw new IOException("node " + (node + 1) + " failed to start: "
                        + Files.readString(output(node)).strip());
            }
        }
    }

    /**
     * Restarts the node that was killed last, or else kills the next one with SIGKILL. The first to be killed is the
     * node that runs the connectors and the job.
     */
    void killOne() throws IOException {
        for (int node = 0; node < processes.size(); node++) {
            if (processes.get(node) == null) {
                start(node, true);
                return;
            }
        }
        int node = kills % processes.size();
        processes.get(node).destroyForcibly();
        processes.set(node, null);
        kills++;
        out.println("killed node " + (node + 1));
    }

    int kills() {
        return kills;
    }

    /** Returns the REST URL of a node that is ready. */
    String url() {
        for (int node = 0; node < processes.size(); node++) {
            Process process = processes.get(node);
            if (process != null && process.isAlive() && isReady(node)) {
                return urls.get(node);
            }
        }
        return urls.getFirst();
    }

    private boolean isReady(int node) {
        try {
            return Files.readString(output(node)).contains("Millrace ready");
        } catch (IOException notYet) {
            return false;
        }
    }

    private Path output(int node) {
        return data.resolve("node-" + (node + 1) + ".out");
    }

    /** Stops all nodes at once, because the last ones would have no quorum left for a leadership transfer. */
    @Override
    public void close() {
        processes.stream().filter(process -> process != null).forEach(Process::destroy);
        for (Process process : processes) {
            try {
                if (process != null && !process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                }
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
                process.destroyForcibly();
            }
        }
    }
}
