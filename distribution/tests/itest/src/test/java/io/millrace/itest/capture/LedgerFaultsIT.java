package io.millrace.itest.capture;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CutProxy;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PluginFile;
import io.millrace.postgres.EmbeddedPostgres;
import io.millrace.testing.Seed;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Copies databases with CDC connectors and JDBC sources under random transactions and schema changes, while the node
 * and the server are killed, plugins are updated and connections are reset. In the end the server must find each copy
 * equal to its source.
 *
 * <p>{@code -Dseed=} repeats a run. {@code -Dmillrace.ledger.seeds=} sets the number of databases, and
 * {@code -Dmillrace.ledger.lanes=} how many run concurrently. {@code -Dmillrace.ledger.server=/usr/lib/postgresql/15}
 * uses that PostgreSQL installation instead of the embedded one.
 */
@Tag(Suite.FAULTS)
class LedgerFaultsIT {

    private static final int SEEDS = Integer.getInteger("millrace.ledger.seeds", 2);
    private static final int LANES = Integer.getInteger("millrace.ledger.lanes", 2);
    private static final int FAULTS = Integer.getInteger("millrace.ledger.faults", 3);
    private static final int SCHEMA_CHANGES = Integer.getInteger("millrace.ledger.evolutions", 4);
    /** The maximum time without progress. The total time depends on the machine and is not limited. */
    private static final Duration TIMEOUT = Duration.ofSeconds(Integer.getInteger("millrace.ledger.limit", 90));

    /** Shortens the time for which a plugin update is monitored before it counts as healthy. */
    private static final List<String> SHORT_UPDATE_WATCH = List.of("--set", "connect.update.watch.ms=500");

    private enum Fault {
        NODE_KILLED,
        SERVER_KILLED,
        CONNECTIONS_CUT,
        SESSIONS_TERMINATED,
        SOURCES_UPDATED,
        SINKS_UPDATED
    }

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private final int port = Millrace.freePort();
    private EmbeddedPostgres postgres;
    private CutProxy proxy;
    private Millrace millrace;
    private int updates;

    @Test
    void copiesStayEqualThroughKillsUpdatesAndConnectionResets() throws Exception {
        long first = Seed.get();
        Map<Long, String> unequal = new TreeMap<>();
        String installation = System.getProperty("millrace.ledger.server");
        if (installation != null) {
            Files.createSymbolicLink(
                    Files.createDirectories(directory.resolve("postgres")).resolve("server"), Path.of(installation));
        }
        postgres = EmbeddedPostgres.start(directory.resolve("postgres"));
        proxy = CutProxy.to(postgres.port());
        try {
            for (long seed = first; seed < first + SEEDS; seed += LANES) {
                long end = Math.min(seed + LANES, first + SEEDS);
                round(seed, end, unequal);
                if (!unequal.isEmpty()) {
                    System.out.println("unequal so far: " + unequal.keySet());
                }
            }
        } finally {
            proxy.close();
            postgres.close();
        }
        assertThat(unequal).isEmpty();
    }

    private void round(long first, long end, Map<Long, String> unequal) throws Exception {
        System.out.println("-Dseed=" + first + " -Dmillrace.ledger.seeds=" + (end - first));
        List<LedgerLane> lanes = new ArrayList<>();
        Path data = directory.resolve("data" + first);
        millrace = Millrace.startOn(port, data, SHORT_UPDATE_WATCH);
        try {
            millrace.awaitPlugin("jdbc");
            millrace.awaitPlugin("cdc");
            for (long seed = first; seed < end; seed++) {
                LedgerLane lane = new LedgerLane(seed, postgres.port());
                lanes.add(lane);
                lane.create();
                lane.start(SCHEMA_CHANGES);
                lane.createConnectors(millrace, proxy.port());
            }
            Random random = new Random(first);
            for (int i = 0; i < FAULTS; i++) {
                LockSupport.parkNanos(
                        Duration.ofMillis(500 + random.nextInt(3_000)).toNanos());
                Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
                System.out.println(fault);
                inject(fault, data);
            }
            for (LedgerLane lane : lanes) {
                lane.stop();
            }
            long ended = System.nanoTime();
            for (LedgerLane lane : lanes) {
                String differences = awaitConvergence(lane);
                if (!differences.isEmpty()) {
                    unequal.put(lane.seed(), differences);
                    System.out.println("seed " + lane.seed() + ": " + differences + "\ntables were changed by "
                            + String.join("\n", lane.changes()));
                }
            }
            System.out.printf(
                    "done %d s after the last change%n",
                    Duration.ofNanos(System.nanoTime() - ended).toSeconds());
        } finally {
            for (LedgerLane lane : lanes) {
                lane.stop();
            }
            millrace.close();
            clean(lanes, data, unequal.isEmpty());
        }
    }

    /** Waits until the copy is equal or stops changing, and returns the remaining differences. */
    private static String awaitConvergence(LedgerLane lane) {
        String differences = lane.differences();
        long lastProgress = System.nanoTime();
        while (!differences.isEmpty() && System.nanoTime() - lastProgress < TIMEOUT.toNanos()) {
            LockSupport.parkNanos(Duration.ofMillis(500).toNanos());
            String now = lane.differences();
            lastProgress = now.equals(differences) ? lastProgress : System.nanoTime();
            differences = now;
        }
        return differences;
    }

    private void inject(Fault fault, Path data) throws Exception {
        switch (fault) {
            case NODE_KILLED -> {
                millrace.kill();
                millrace = Millrace.startOn(port, data, SHORT_UPDATE_WATCH);
            }
            case SERVER_KILLED -> killServer();
            case CONNECTIONS_CUT -> proxy.cut();
            case SESSIONS_TERMINATED -> {
                try (Connection connection = DriverManager.getConnection(postgres.url(), "postgres", "");
                        Statement statement = connection.createStatement()) {
                    statement.execute(
                            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid() AND"
                                    + " datname IS NOT NULL");
                }
            }
            case SOURCES_UPDATED -> update("cdc");
            case SINKS_UPDATED -> update("jdbc");
        }
    }

    private void update(String plugin) throws IOException, InterruptedException {
        Path file = directory.resolve(plugin + "-" + updates % 2 + ".jar");
        if (!Files.exists(file)) {
            try (Stream<Path> files = Files.list(Millrace.home().resolve("plugins"))) {
                PluginFile.versioned(
                        files.filter(bundle -> bundle.getFileName().toString().startsWith("millrace-" + plugin))
                                .findFirst()
                                .orElseThrow(),
                        "9.0." + updates % 2,
                        file);
            }
        }
        updates++;
        millrace.awaitPlugin(plugin);
        long start = System.nanoTime();
        try {
            millrace.sendFile("PUT", "/plugins/" + plugin + "?filename=" + plugin + ".jar", file);
            System.out.printf(
                    "updated in %d s%n",
                    Duration.ofNanos(System.nanoTime() - start).toSeconds());
        } catch (HttpTimeoutException e) {
            throw new AssertionError("the update of " + plugin + " did not finish:\n" + millrace.output(), e);
        } catch (IOException e) {
            // Connectors may still be failing from the previous fault. The old version then keeps running, and must
            // not lose data either.
            System.out.println(e.getMessage());
        }
    }

    private void killServer() throws IOException, InterruptedException {
        Path pidFile = directory.resolve("postgres/data/postmaster.pid");
        ProcessHandle server = ProcessHandle.of(
                        Long.parseLong(Files.readAllLines(pidFile).getFirst().strip()))
                .orElseThrow();
        List<ProcessHandle> all =
                Stream.concat(Stream.of(server), server.descendants()).toList();
        all.forEach(ProcessHandle::destroyForcibly);
        for (ProcessHandle process : all) {
            process.onExit().join();
        }
        Files.delete(pidFile);
        postgres.close();
        postgres = EmbeddedPostgres.start(directory.resolve("postgres"), postgres.port());
    }

    private void clean(List<LedgerLane> lanes, Path data, boolean all)
            throws IOException, InterruptedException, SQLException {
        if (!all) {
            return;
        }
        try (Connection connection = DriverManager.getConnection(postgres.url(), "postgres", "");
                Statement statement = connection.createStatement()) {
            statement.execute("SELECT pg_terminate_backend(active_pid) FROM pg_replication_slots WHERE active");
            for (LedgerLane lane : lanes) {
                lane.drop(statement);
            }
        }
        new ProcessBuilder("rm", "-rf", data.toString()).start().waitFor();
    }
}
