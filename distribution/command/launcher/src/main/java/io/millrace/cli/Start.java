package io.millrace.cli;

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

@Command(name = "start", sortOptions = false, mixinStandardHelpOptions = true, description = "Run the platform until Ctrl-C or 'millrace stop'.",
        exitCodeListHeading = "Exit code:%n", exitCodeList = {"0:it was stopped, by Ctrl-C, 'millrace stop' or SIGTERM", "1:it cannot start", "2:wrong usage"})
final class Start implements Callable<Integer> {

    @Option(names = "--data", paramLabel = "DIR", description = "Data folder (default: $$MILLRACE_DATA, or data).")
    Path data;

    @Option(names = "--etc", paramLabel = "DIR", description = "Folder of millrace.properties, connectors/*.json and jobs/*.json (default: the distribution's etc).")
    Path etc;

    @Option(names = "--listen", paramLabel = "HOST:PORT", description = "Kafka protocol (default: localhost:9092).")
    String listen;

    @Option(names = "--http", paramLabel = "HOST:PORT", description = "REST (default: localhost:8083).")
    String http;

    @Option(names = "--join", paramLabel = "HOST:PORT", description = "Join the cluster of a running node, given by its address for the Kafka protocol. The data folder "
            + "must be new; later starts need not say it again. Ports that others have are avoided.")
    String join;

    @Option(names = "--secure", description = "Have clients log in over TLS, as 'millrace secure' does, unless they do so already.")
    boolean secure;

    @Option(names = "--kafka", paramLabel = "HOST:PORT,..", description = "Work on the Kafka cluster that is there, and start no broker: connectors, captures, plugins and "
            + "jobs run on it. Nodes started with the same group.id share them.")
    String kafka;

    @Option(names = "--connect-distributed", paramLabel = "FILE", description = "Take the place of a Kafka Connect worker, with its own properties file. Stop it first.")
    Path worker;

    @Option(names = "--set", paramLabel = "KEY=VALUE", description = "Set a configuration key; wins over millrace.properties. Repeatable.")
    Map<String, String> settings = new LinkedHashMap<>();

    @Option(names = "--plugins", paramLabel = "DIR", description = "A further folder of plugins to install.")
    Path plugins;

    @Option(names = "--background", description = "Return as soon as the platform is ready; 'millrace stop' ends it.")
    boolean background;

    @Option(names = "--once", hidden = true, description = "Stop as soon as everything has started; for recording start-up.")
    private boolean once;

    @Override
    public Integer call() throws StartFailure, InterruptedException, IOException {
        if (secure) {
            secure();
        }
        Options options = options();
        if (background) {
            return new BackgroundStart(options).run();
        }
        Platform platform = Platform.start(options);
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
        System.out.printf("Millrace ready in %d ms, %s %s, REST on %s, data in %s%n", platform.startupMillis(),
                platform.isRemote() ? "on the Kafka cluster at" : "Kafka protocol on", platform.listen(), Instance.url(platform.http()), options.data());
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
        if (closing.isDone()) {
            return;
        }
        if (join != null) {
            throw new IOException("--secure makes a cluster of its own, and this node is to join " + join + "; have the settings for it made there with"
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
