package io.millrace.itest.workload;

import static io.millrace.itest.workload.SecuredCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.postgres.EmbeddedPostgres;
import java.util.List;

/** CDC in Avro, and JDBC sinks. That of the entries inserts into a table without a key, where a duplicate shows. */
final class CaptureLoad extends DatabaseLoad {

    private static final String AVRO = """
        "key.converter": "io.confluent.connect.avro.AvroConverter", "value.converter": "io.confluent.connect.avro.AvroConverter"\
        """;

    CaptureLoad(SecuredCluster cluster, EmbeddedPostgres postgres, long seed) throws Exception {
        super(postgres, "captured", seed);
        target.run(TABLES, "ALTER TABLE entries DROP CONSTRAINT entries_pkey");
        cluster.create("PUT", "/connectors/capture/config", """
            {"connector.class": "io.millrace.cdc.CdcSourceConnector", "database.url": "%s", "topic.prefix": "db", %s}\
            """.formatted(source.url(), AVRO));
        for (String table : List.of("customers", "orders", "entries")) {
            String mode = table.equals("entries")
                    ? "\"insert.mode\": \"insert\""
                    : "\"insert.mode\": \"upsert\", \"pk.mode\": \"record_key\", \"delete.enabled\": \"true\"";
            cluster.create("PUT", "/connectors/sink-" + table + "/config", """
                {"connector.class": "io.millrace.jdbc.JdbcSinkConnector", "connection.url": "jdbc:postgresql://%s/%s",
                 "connection.user": "postgres", "topics": "db.public.%3$s", "table.name.format": "%3$s", %4$s, %5$s}\
                """.formatted(
                            target.address(), target.name(), table, mode, AVRO));
        }
        awaitStreaming();
    }

    /**
     * An interrupted initial snapshot sends rows twice, so the entries start after it. A delete proves that it is
     * complete, because only streaming sends one.
     */
    private void awaitStreaming() throws Exception {
        String count = "SELECT count(*) FROM orders";
        eventually(() -> assertThat(number(count)).isEqualTo(100));
        source.run("DELETE FROM orders WHERE id = 0");
        eventually(() -> assertThat(number(count)).isEqualTo(99));
    }
}
