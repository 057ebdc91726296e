package io.millrace.itest.upgrade;

import static io.millrace.itest.upgrade.ArchivedCluster.NODES;

import io.millrace.itest.support.SqlConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;

/**
 * The contents of {@code data/format-3.tar.gz}: how release 9c1eff65 wrote them, and the checks that they resume.
 *
 * <p>The archive holds three secured nodes, their PostgreSQL server, and the backup of a secured node. Each part has a
 * class that writes and verifies it: {@link ThirdFormatSql}, {@link ThirdFormatCopy}, {@link ThirdFormatSchemas},
 * {@link ThirdFormatQueue}, {@link ThirdFormatProgram}, {@link ThirdFormatCheckpoints} and {@link ThirdFormatBackup}.
 * {@link ThirdFormatArchiver} has the settings, and lists what it left out. Never regenerate the archive: a later
 * format gets its own archive.
 */
final class ThirdFormat {

    private static final int RESTORED_NODE = 4;

    private final ArchivedCluster cluster;
    private final ThirdFormatSql sql;
    private final ThirdFormatCopy copy;
    private final ThirdFormatSchemas schemas;
    private final ThirdFormatQueue queue;
    private final ThirdFormatProgram program;
    private final ThirdFormatCheckpoints checkpoints;
    private final ThirdFormatBackup backup;

    ThirdFormat(Path directory, ArchivedCluster cluster, ArchivedDatabases databases) {
        this.cluster = cluster;
        ArchivedTopics topics = new ArchivedTopics(cluster);
        sql = new ThirdFormatSql(cluster, topics, databases);
        copy = new ThirdFormatCopy(cluster, databases);
        schemas = new ThirdFormatSchemas(cluster);
        queue = new ThirdFormatQueue(cluster, topics);
        program = new ThirdFormatProgram(cluster, topics);
        checkpoints = new ThirdFormatCheckpoints(cluster);
        backup = new ThirdFormatBackup(directory.resolve("backup"), cluster, topics);
    }

    /** Fills and backs up a node without the shipped plugins, which would add 7 MB to the backup. */
    void writeBackup(Path scratch) throws Exception {
        for (String plugin : List.of("cdc", "jdbc")) {
            cluster.await(
                    "the removal of " + plugin,
                    () -> cluster.send(1, "DELETE", "/plugins/" + plugin, "").statusCode() / 100 == 2);
        }
        schemas.write();
        sql.writeTable();
        program.write(scratch);
        backup.write();
    }

    /** Fills a running, empty cluster, and stops it. */
    void write(Path scratch) throws Exception {
        schemas.write();
        sql.writeTable();
        program.write(scratch);
        // While the heap overflows, any other job that adds state would move to RocksDB too.
        sql.writeViewInRocksDb();
        sql.writePipeline();
        copy.write();
        cluster.await("the checkpoints", checkpoints::exist);
        awaitHealthy(NODES);
        List<KafkaShareConsumer<String, String>> lockHolders = queue.write();
        cluster.stop();
        lockHolders.forEach(member -> member.close(Duration.ZERO));
        sql.writeAfterTheStop();
        copy.writeAfterTheStop();
    }

    /** Starts the archived cluster, and then a node from the backup. */
    void verify() throws Exception {
        List<String> changelogs = checkpoints.copyToAllNodes();
        cluster.start();
        schemas.verify(3);
        queue.verify();
        program.verify();
        copy.verify();
        sql.verify();
        checkpoints.assertUsed(changelogs);
        awaitHealthy(NODES);
        cluster.kill();

        backup.restore(RESTORED_NODE);
        backup.verifyRestoredRecords();
        schemas.verify(RESTORED_NODE);
        program.verify();
        try (SqlConnection session = cluster.sql(RESTORED_NODE)) {
            sql.verifyTable(session);
        }
        awaitHealthy(List.of(RESTORED_NODE));
    }

    private void awaitHealthy(List<Integer> nodes) throws Exception {
        for (int node : nodes) {
            cluster.await(
                    "node " + node + " to be healthy",
                    () -> cluster.get(node, "/status").path("state").asText().equals("OK"));
        }
    }
}
