package io.millrace.cdc.binlog;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.api.port.FreePort;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** A MariaDB server from the machine's packages, with its own data directory and port. */
final class MariaDb implements AutoCloseable {

    private static final Path SERVER = Path.of("/usr/sbin/mariadbd");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final Process process;
    private final int port;

    private MariaDb(Process process, int port) {
        this.process = process;
        this.port = port;
    }

    static MariaDb start(Path directory) throws IOException, InterruptedException, SQLException {
        // Stopping a PostgreSQL connector deregisters all drivers of its class loader, and tests share one loader.
        DriverManager.registerDriver(new org.mariadb.jdbc.Driver());
        assumeTrue(Files.isExecutable(SERVER), "MariaDB is not installed (Debian's package mariadb-server)");
        Path data = directory.resolve("mariadb");
        String user = "--user=" + System.getProperty("user.name");
        run(
                directory,
                "mariadb-install-db",
                "--no-defaults",
                user,
                "--datadir=" + data,
                "--tmpdir=" + data.getParent(),
                "--auth-root-authentication-method=normal",
                "--skip-test-db");
        int port = FreePort.find();
        Process process = new ProcessBuilder(
                        SERVER.toString(),
                        "--no-defaults",
                        user,
                        "--datadir=" + data,
                        "--tmpdir=" + data.getParent(),
                        "--port=" + port,
                        "--bind-address=127.0.0.1",
                        "--socket=" + data.resolve("s"),
                        "--log-bin=log",
                        "--binlog-format=ROW",
                        "--binlog-ignore-db=unlogged",
                        "--server-id=1")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("mariadb.log").toFile())
                .start();
        MariaDb server = new MariaDb(process, port);
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!server.isReachable()) {
            if (System.nanoTime() > end || !process.isAlive()) {
                process.destroyForcibly();
                throw new AssertionError(
                        "MariaDB did not start: " + Files.readString(directory.resolve("mariadb.log")));
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
        return server;
    }

    private static void run(Path directory, String... command) throws IOException, InterruptedException {
        Path output = directory.resolve("install.log");
        if (new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start()
                        .waitFor()
                != 0) {
            throw new AssertionError(String.join(" ", command) + " failed: " + Files.readString(output));
        }
    }

    private boolean isReachable() {
        try {
            run("SELECT 1");
            return true;
        } catch (SQLException e) {
            return false;
        }
    }

    String url(String user, String database) {
        return "mariadb://" + user + "@127.0.0.1:" + port + "/" + database;
    }

    void run(String... statements) throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement()) {
            for (String sql : statements) {
                statement.execute(sql);
            }
        }
    }

    /** Retries, because PURGE silently keeps a file that has a reader or that crash recovery still needs. */
    void purgeBinlog() throws SQLException {
        run("FLUSH BINARY LOGS");
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (hasOlderBinlogFiles()) {
            if (System.nanoTime() > end) {
                throw new AssertionError("MariaDB did not purge its binlog within " + TIMEOUT);
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
            run("PURGE BINARY LOGS BEFORE now() + INTERVAL 1 DAY");
        }
    }

    private boolean hasOlderBinlogFiles() throws SQLException {
        try (Connection connection = connect();
                Statement statement = connection.createStatement();
                ResultSet files = statement.executeQuery("SHOW BINARY LOGS")) {
            return files.next() && !files.isLast();
        }
    }

    private Connection connect() throws SQLException {
        return DriverManager.getConnection("jdbc:mariadb://127.0.0.1:" + port + "/", "root", "");
    }

    @Override
    public void close() throws InterruptedException {
        process.destroy();
        if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
            process.destroyForcibly();
        }
    }
}
