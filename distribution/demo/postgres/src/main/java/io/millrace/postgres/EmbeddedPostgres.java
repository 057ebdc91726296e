package io.millrace.postgres;

import io.millrace.api.lock.ProcessLock;
import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * A real PostgreSQL server: its binaries are unpacked from the class path, its data stays in a folder from run to run. It listens on
 * 127.0.0.1 only, trusts everyone there, keeps {@code fsync} on and has {@code wal_level=logical}. The superuser is {@code postgres}.
 *
 * <p>The server outlives a JVM that is killed; the next {@link #start} on the folder stops it first. Thread-safe. Every method blocks.
 */
public final class EmbeddedPostgres implements AutoCloseable {

    private static final int START_SECONDS = 60;
    private static final int STOP_SECONDS = 4;

    private final Path data;
    private final ServerCommands commands;
    private final ProcessLock lock;
    private final int port;
    private boolean stopped;

    private EmbeddedPostgres(Path data, ServerCommands commands, ProcessLock lock, int port) {
        this.data = data;
        this.commands = commands;
        this.lock = lock;
        this.port = port;
    }

    /** Starts on a free port. */
    public static EmbeddedPostgres start(Path folder) throws IOException, InterruptedException {
        return start(folder, 0);
    }

    /**
     * @param folder created if absent; holds the binaries, the data and the server's log
     * @param port   0 for a free one
     * @throws IOException naming what failed and where the server's log is
     */
    public static EmbeddedPostgres start(Path folder, int port) throws IOException, InterruptedException {
        return start(folder, port, Privileges.ofThisProcess());
    }

    static EmbeddedPostgres start(Path folder, int port, Privileges privileges) throws IOException, InterruptedException {
        Path absolute = folder.toAbsolutePath().normalize();
        Files.createDirectories(absolute);
        ProcessLock lock = lock(absolute);
        try {
            Path binaries = ServerBinaries.unpackedIn(absolute);
            privileges.prepare(absolute);
            ServerCommands commands = new ServerCommands(binaries.resolve("bin"), absolute.resolve("postgres.log"), privileges);
            Path data = absolute.resolve("data");
            if (Files.exists(data)) {
                stopSurvivor(data, commands);
            } else {
                commands.initialise(data);
            }
            int chosen = port == 0 ? FreePort.find() : port;
            commands.start(data, settings(chosen), START_SECONDS);
            return new EmbeddedPostgres(data, commands, lock, chosen);
        } catch (IOException | InterruptedException | RuntimeException failed) {
            lock.close();
            throw failed;
        }
    }

    public int port() {
        return port;
    }

    /** JDBC address of the database {@code postgres}; log in as {@code postgres} without a password. */
    public String url() {
        return "jdbc:postgresql://127.0.0.1:" + port + "/postgres";
    }

    /** Ends open sessions, writes everything out and returns when the server is gone. Does nothing the second time. */
    public synchronized void stop() {
        if (stopped) {
            return;
        }
        stopped = true;
        try (lock) {
            // A caller that is being interrupted wants the server stopped all the same.
            boolean interrupted = Thread.interrupted();
            try {
                commands.stop(data, STOP_SECONDS);
            } catch (InterruptedException _) {
                interrupted = true;
            } finally {
                if (interrupted) {
                    Thread.currentThread().interrupt();
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void close() {
        stop();
    }

    private static List<String> settings(int port) {
        return List.of("listen_addresses=127.0.0.1", "port=" + port, "unix_socket_directories=", "wal_level=logical", "max_wal_senders=16",
                "max_replication_slots=16", "synchronous_commit=on", "fsync=on", "shared_buffers=64MB");
    }

    private static ProcessLock lock(Path folder) throws IOException {
        Path file = folder.resolve("lock");
        Optional<ProcessLock> lock = ProcessLock.take(file);
        if (lock.isEmpty()) {
            throw new IOException("PostgreSQL directory " + folder + " is in use by process " + ProcessLock.owner(file) + "; stop it or specify another directory");
        }
        lock.get().sign();
        return lock.get();
    }

    /** A killed JVM leaves its server running, and a killed server leaves its pid file. */
    private static void stopSurvivor(Path data, ServerCommands commands) throws IOException, InterruptedException {
        Optional<ProcessHandle> server = Postmaster.of(data);
        if (server.isEmpty()) {
            Files.deleteIfExists(data.resolve("postmaster.pid"));
            return;
        }
        commands.stop(data, START_SECONDS);
        server.get().onExit().orTimeout(START_SECONDS, TimeUnit.SECONDS).join();
    }
}
