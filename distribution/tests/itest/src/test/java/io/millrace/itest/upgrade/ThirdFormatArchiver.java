package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedCluster.NODES;
import static io.millrace.itest.upgrade.ArchivedDatabases.SOURCE;
import static io.millrace.itest.upgrade.ArchivedDatabases.TARGET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.millrace.itest.support.Result;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;

/**
 * The program that wrote {@code data/format-3.tar.gz}, with {@code -Dmillrace.home} set to release 9c1eff65 and with
 * {@code MILLRACE_OPTS=-Xmx128m}. Its arguments are a new directory to work in, and the archive.
 *
 * <p>The archive omits the certificates, the stored copies of the shipped plugins, and each node's {@code framework},
 * {@code logs}, {@code run} and {@code sql/state}. The only edits are the path in {@code broker/log-dirs} and
 * {@code broker/incarnations}, and the fingerprints of the shipped plugins in {@code plugins.json}: without them, every
 * build installs its own, as after an upgrade.
 */
final class ThirdFormatArchiver {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String SETTINGS = """
        # The archive must open unchanged years after it was written.
        log.retention.ms=-1
        log.roll.ms=9223372036854775807
        offsets.retention.minutes=52560000
        # Fewer and smaller files.
        log.journal.bytes=1048576

        listen.protocol=SASL_SSL
        ssl.certificate=tls/node.crt
        ssl.key=tls/node.key
        super.users=User:admin
        http.encrypt=true
        """;

    private ThirdFormatArchiver() {}

    public static void main(String[] arguments) throws Exception {
        Path directory = configure(Path.of(arguments[0]));
        FutureTask<Void> backup = new FutureTask<>(() -> writeBackup(directory));
        Thread.ofPlatform().start(backup);
        try (LoopbackLease lease = LoopbackLease.acquire();
                ArchivedDatabases databases = new ArchivedDatabases(directory, lease.address());
                ArchivedCluster cluster = new ArchivedCluster(directory, lease.address())) {
            createDatabases(databases);
            startFirstNode(directory, cluster);
            for (int node : List.of(2, 3)) {
                cluster.launch(node, "--join", cluster.bootstrap(1));
                cluster.awaitReady(node);
            }
            new ThirdFormat(directory, cluster, databases).write(directory.resolve("scratch"));
            for (int node : NODES) {
                for (String name : List.of("broker/log-dirs", "broker/incarnations")) {
                    Path file = cluster.data(node).resolve(name);
                    Files.writeString(file, Files.readString(file).replace(directory.toString(), "/nonexistent"));
                }
                omitShippedPlugins(cluster.data(node).resolve("plugins"));
            }
        }
        backup.get();
        pack(directory, arguments[1]);
    }

    private static Path configure(Path directory) throws IOException {
        Path etc = Files.createDirectory(Files.createDirectory(directory).resolve("etc"));
        Files.writeString(etc.resolve("millrace.properties"), SETTINGS);
        return directory.toRealPath();
    }

    private static Void writeBackup(Path directory) throws Exception {
        Path single = configure(directory.resolve("single"));
        // A removed plugin would otherwise be kept for a rollback, and be backed up.
        Files.writeString(single.resolve("etc/millrace.properties"), SETTINGS + "plugin.kept.versions=0\n");
        try (LoopbackLease lease = LoopbackLease.acquire();
                ArchivedCluster cluster = new ArchivedCluster(single, lease.address())) {
            startFirstNode(single, cluster);
            new ThirdFormat(directory, cluster, null).writeBackup(single.resolve("scratch"));
        }
        return null;
    }

    /** Leaves two databases and an empty WAL, for a small archive. */
    private static void createDatabases(ArchivedDatabases databases) throws Exception {
        for (String statement : List.of(
                "ALTER SYSTEM SET wal_recycle = off",
                "ALTER SYSTEM SET autovacuum = off",
                "SELECT pg_reload_conf()",
                "CREATE DATABASE " + SOURCE + " STRATEGY file_copy",
                "CREATE DATABASE " + TARGET + " STRATEGY file_copy",
                "UPDATE pg_database SET datistemplate = false")) {
            databases.run("postgres", statement);
        }
        for (String statement : List.of(
                "DROP DATABASE template0",
                "DROP DATABASE template1",
                "DROP DATABASE postgres",
                "SELECT pg_switch_wal()",
                "CHECKPOINT")) {
            databases.run(SOURCE, statement);
        }
    }

    private static void startFirstNode(Path directory, ArchivedCluster cluster) throws Exception {
        Path users = Files.createDirectory(directory.resolve("users"));
        Files.writeString(users.resolve("admin"), ArchivedCluster.password("admin"));
        cluster.launch(1, "--set", "users.directory=" + users);
        cluster.awaitReady(1);
    }

    private static void omitShippedPlugins(Path plugins) throws IOException {
        Path index = plugins.resolve("plugins.json");
        JsonNode state = JSON.readTree(index.toFile());
        for (JsonNode plugin : state.get("plugins")) {
            if (plugin.get("origin").asText().equals("SHIPPED")) {
                Files.delete(plugins.resolve("files").resolve(plugin.get("file").asText()));
                ((ObjectNode) plugin).put("source", "0".repeat(64)).put("sourceStamp", "");
            }
        }
        JSON.writerWithDefaultPrettyPrinter().writeValue(index.toFile(), state);
    }

    private static void pack(Path directory, String archive) throws Exception {
        List<String> command = new ArrayList<>(List.of("tar", "-c", "-I", "gzip -9n", "-f", archive));
        command.addAll(List.of("--sort=name", "--owner=0", "--group=0", "--numeric-owner"));
        command.addAll(List.of("--anchored", "--no-wildcards-match-slash"));
        for (String omitted : List.of(
                "node-?/framework", "node-?/logs", "node-?/run", "node-?/sql/state", "postgres/data/postmaster.opts")) {
            command.add("--exclude=" + omitted);
        }
        command.addAll(List.of("-C", directory.toString(), "etc/millrace.properties", "backup", "postgres/data"));
        NODES.forEach(node -> command.add("node-" + node));
        Result result = Result.of(Duration.ofMinutes(5), command, Map.of());
        assertThat(result.exitCode()).as(result.output()).isZero();
    }
}
