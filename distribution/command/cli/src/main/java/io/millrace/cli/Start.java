package io.millrace.cli;

import io.millrace.launcher.EnvironmentSettings;
import io.millrace.launcher.Instance;
import io.millrace.launcher.Options;
import io.millrace.launcher.Platform;
import io.millrace.launcher.StartFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(name = "start", sortOptions = false, mixinStandardHelpOptions = true, description = "Run a node until Ctrl-C or 'millrace stop'.",
        exitCodeListHeading = "Exit code:%n", exitCodeList = {"0:stopped by Ctrl-C, 'millrace stop' or SIGTERM", "1:failed to start", "2:invalid usage",
                "3:ran out of memory"})
final class Start implements Callable<Integer> {

    @Option(names = "--data", paramLabel = "DIR", description = "Data directory (default: $$MILLRACE_DATA, or data).")
    Path data;

    @Option(names = "--etc", paramLabel = "DIR", description = "Configuration directory with millrace.properties, connectors/*.json and jobs/*.json (default: the distribution's etc).")
    Path etc;

    @Option(names = "--listen", paramLabel = "HOST:PORT", description = "Address of the Kafka listener (default: localhost:9092).")
    String listen;

    @Option(names = "--http", paramLabel = "HOST:PORT", description = "Address of the REST API and web console (default: localhost:8083).")
    String http;

    @Option(names = "--join", paramLabel = "HOST:PORT,..", description = "Kafka addresses of the cluster's seed nodes. Nodes that start with the same list form one "
            + "cluster, in any order. With a single address, a new node joins the running node there. Picks free ports if the defaults are in use.")
    String join;

    @Option(names = "--secure", description = "Enable TLS and SASL authentication like 'millrace secure', unless they are already enabled.")
    boolean secure;

    @Option(names = "--kafka", paramLabel = "HOST:PORT,..", description = "Use an existing Kafka cluster instead of the built-in broker. Connectors and "
            + "jobs run against it. Nodes with the same group.id share the work.")
    String kafka;

    @Option(names = "--connect-distributed", paramLabel = "FILE", description = "Replace a Kafka Connect worker, using its properties file. Stop the worker first.")
    Path worker;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "A setting that overrides millrace.properties and MILLRACE_* variables. Repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--plugins", paramLabel = "DIR", description = "An additional directory of plugins to install.")
    Path plugins;

    @Option(names = "--background", description = "Run in the background and return when the node is ready or waits for other nodes. Stop it with 'millrace stop'.")
    boolean background;

    @Option(names = "--once", hidden = true, description = "Stop as soon as everything has started.")
    private boolean once;

    @Override
    public Integer call() throws StartFailure, InterruptedException, IOException {
        DnsCache.shorten();
        if (secure) {
            secure();
        }
        Options options = EnvironmentSettings.withMode(options(), System.getenv());
        if (background) {
            return new BackgroundStart(options).run();
        }
        OutOfMemoryExit.install();
        Platform platform = Platform.start(options, System.getenv());
        // For what ends the process otherwise, such as SIGHUP.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(platform), "millrace-stop"));
        StopSignals signals = StopSignals.endingWith(() -> stop(platform));
        try {
            platform.awaitStarted();
        } catch (StartFailure failed) {
            if (signals.haveCome()) {
                platform.stop();
                return 0;
            }
            throw failed;
        }
        if (once) {
            platform.stop();
            return 0;
        }
        StartedNodes.ofUser().add(options.data());
        // One write, because a background start shows the output as soon as it has the first line.
        System.out.print(String.format("Millrace ready in %d ms, %s %s, REST on %s, data in %s%n%s", platform.startupMillis(),
                platform.isRemote() ? "on the Kafka cluster at" : "Kafka protocol on", platform.listen(), Instance.url(platform.http()), options.data(),
                platform.sql().map(address -> "SQL for PostgreSQL clients on " + address + "\n").orElse("")));
        platform.awaitStop();
        return 0;
    }

    private void secure() throws IOException {
        Map<String, String> addresses = new LinkedHashMap<>(settings);
        if (listen != null) {
            addresses.put("listen", listen);
        }
        if (http != null) {
            addresses.put("http.listen", http);
        }
        Secure closing = new Secure(data, etc, addresses);
        if (closing.isSecured()) {
            return;
        }
        if (join != null) {
            throw new IOException("--secure creates a new CA, so this node could not join " + join + "; create its configuration on that node with"
                    + " 'millrace secure --node HOST --out DIR', and start it with --etc DIR");
        }
        closing.call();
    }

    Options options() {
        Options options = Platform.options(Distribution.home()).data(Target.folder(data));
        if (etc != null) {
            options = options.etc(etc);
        }
        for (Map.Entry<String, String> setting : settings.entrySet()) {
            options = options.set(setting.getKey(), setting.getValue());
        }
        if (join != null) {
            options = options.join(join);
        }
        if (kafka != null) {
            options = options.kafka(kafka);
        }
        if (worker != null) {
            options = options.worker(worker);
        }
        if (listen != null) {
            options = options.listen(listen);
        }
        if (http != null) {
            options = options.http(http);
        }
        if (plugins != null) {
            options = options.plugins(java.util.List.of(plugins));
        }
        return options;
    }

    private static void stop(Platform platform) {
        try {
            platform.stop();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
