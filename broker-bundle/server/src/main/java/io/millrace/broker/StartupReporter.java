package io.millrace.broker;

import io.millrace.api.config.NodeConfig;
import io.millrace.api.health.Obstacle;
import io.millrace.broker.monitor.StartupProbes;
import io.millrace.broker.settings.HostPort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports to probes and the command line what a cluster node is waiting for. The REST API opens only after the broker has
 * started, which may take for ever if other nodes are missing. A start that takes less than a second is not reported.
 */
final class StartupReporter implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(StartupReporter.class);
    private static final long INTERVAL_MILLIS = 1_000;
    /** The command line reads this file, relative to the node's data directory. */
    private static final String FILE = "run/starting";

    private static final Obstacle STARTING = Obstacle.of("it is opening its logs and catching up with the metadata");

    private final NodeConfig config;
    private final CountDownLatch started = new CountDownLatch(1);
    private Thread thread;

    StartupReporter(NodeConfig config) {
        this.config = config;
    }

    /** Reports until {@link #close}. */
    void begin(Security security, Supplier<Optional<Obstacle>> waitingFor) {
        thread = Thread.ofVirtual()
                .name("startup reporter")
                .start(() -> run(security, () -> waitingFor.get().orElse(STARTING)));
    }

    private void run(Security security, Supplier<Obstacle> reason) {
        try {
            if (started.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS)) {
                return;
            }
            try (StartupProbes _ = openProbes(security, reason)) {
                String written = "";
                do {
                    String detail = reason.get().detail();
                    if (!detail.equals(written)) {
                        write(detail);
                        written = detail;
                    }
                } while (!started.await(INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
            }
            Files.deleteIfExists(config.data().resolve(FILE));
        } catch (IOException e) {
            LOG.debug("cannot end the startup report: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns null on a failure. The REST API reports an unusable setting when it opens. */
    private StartupProbes openProbes(Security security, Supplier<Obstacle> reason) {
        try {
            return StartupProbes.open(
                    HostPort.parse("http.listen", config.get("http.listen"))
                            .toBind()
                            .getFirst(),
                    config.getBoolean("http.encrypt") ? security.sslContext() : null,
                    () -> security.isSecured()
                            ? reason.get().summary()
                            : reason.get().detail());
        } catch (IOException | RuntimeException e) {
            LOG.info("health probes get no response until this node has started: {}", e.toString());
            return null;
        }
    }

    private void write(String reason) {
        Path file = config.data().resolve(FILE);
        try {
            Files.move(
                    Files.writeString(file.resolveSibling("starting.part"), reason + "\n"),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            LOG.debug("cannot write {}: {}", file, e.toString());
        }
    }

    /** The REST address is free on return. */
    @Override
    public void close() {
        started.countDown();
        try {
            if (thread != null) {
                thread.join();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
