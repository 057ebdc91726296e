package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.CopiedDatabase;
import io.millrace.itest.support.Millrace;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** After a node is restored from a backup, its topics are older than the positions that target databases store. */
@Tag(Suite.FAULTS)
class CopyRestoreIT extends CopyFixture {

    private static final String SINK = "/connectors/sink";

    @Test
    void copiesCatchUpAndASinkStopsInsteadOfSkipping() throws Exception {
        startNode(Map.of());
        databases("mariadb", "postgresql");
        CopiedDatabase events = database("postgresql");
        source.run("CREATE TABLE t (id int)");
        create();
        node.send("PUT", SINK + "/config", """
            {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "topics": "events", "auto.create": "true",
             "connection.url": "jdbc:postgresql://%s/%s", "connection.user": "postgres",
             "value.converter": "org.apache.kafka.connect.json.JsonConverter", "value.converter.schemas.enable": "false"}\
            """.formatted(events.address(), events.name()));
        write(1);
        awaitWritten(events, "1");
        stopAndRun("cp -a data backup");

        write(2, 3, 4);
        awaitWritten(events, "1", "2", "3", "4");
        stopAndRun("rm -r data && mv backup data");

        // First the partition ends before the stored offset, then it has grown past it.
        write(5);
        awaitSinkFailure("the partition ends before offset");
        write(6, 7, 8);
        node.send("POST", SINK + "/tasks/0/restart", null);
        awaitSinkFailure("the record at offset 1 is newer");

        node.send("PUT", SINK + "/stop", null);
        await(() -> sinkStatus().contains("STOPPED"), true);
        node.send("PATCH", SINK + "/offsets", """
            {"offsets": [{"partition": {"kafka_topic": "events", "kafka_partition": 0}, "offset": {"kafka_offset": 1}}]}\
            """);
        node.send("PUT", SINK + "/resume", null);
        awaitWritten(events, "1", "2", "3", "4", "5", "6", "7", "8");
    }

    private void write(int... ids) throws Exception {
        try (Producer<String, String> producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", node.bootstrap()), new StringSerializer(), new StringSerializer())) {
            for (int id : ids) {
                source.run("INSERT INTO t VALUES (" + id + ")");
                producer.send(new ProducerRecord<>("events", 0, null, "{\"id\": " + id + "}"))
                        .get();
            }
        }
    }

    private void awaitWritten(CopiedDatabase events, String... ids) {
        await(() -> events.rows("SELECT id FROM events"), List.of(ids));
        awaitRows("SELECT id FROM t", ids);
    }

    private void stopAndRun(String command) throws Exception {
        node.terminate(TIMEOUT);
        assertThat(new ProcessBuilder("sh", "-c", command)
                        .directory(directory.toFile())
                        .start()
                        .waitFor())
                .isZero();
        node = Millrace.start(directory.resolve("data"));
    }

    private void awaitSinkFailure(String reason) {
        await(() -> sinkStatus().contains(reason), true);
    }

    private String sinkStatus() {
        try {
            return node.get(SINK + "/status").toString();
        } catch (IOException | InterruptedException e) {
            return e.toString();
        }
    }
}
