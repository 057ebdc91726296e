package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.OperatorActions;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.SeveralNodes;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One of three brokers is down, and has the only replica of a partition that a view reads. */
@Timeout(900)
@SeveralNodes
class SqlOfflineInputIT {

    private static final String CAUSE = "partition payments-0 is offline";

    @TempDir
    private Path directory;

    private final int port = Millrace.freePort();
    private final String listen = "sql.listen=127.0.0.1:" + port;

    @Test
    @Tag(Suite.E2E)
    void aViewIsStuckWhileAnInputPartitionIsOffline() throws Exception {
        Path data = directory.resolve("second");
        try (Millrace first = Millrace.start(directory.resolve("first"), "--set", listen);
                Millrace second = Millrace.start(data, "--join", first.bootstrap());
                Millrace third = Millrace.start(directory.resolve("third"), "--join", first.bootstrap());
                SqlConnection sql = SqlConnection.to(first, port)) {
            createView(first, first.bootstrap(), sql);
            second.kill();
            assertStuck(first, first.bootstrap(), sql);
            try (Millrace restarted = Millrace.startOn(second.kafkaPort(), data)) {
                assertRecovered(first, sql);
                // A graceful stop hands the partitions over, so the last node can still read them.
                assertThat(third.terminate(SqlConnection.LIMIT)).isZero();
                assertThat(restarted.terminate(SqlConnection.LIMIT)).isZero();
            }
            assertStaleWithoutQuorum(first, sql);
        }
    }

    @Test
    @Tag(Suite.COMPAT)
    void aViewIsStuckWhileAnInputPartitionOfApacheKafkaIsOffline() throws Exception {
        List<KafkaPeer> brokers = KafkaPeer.formatCluster(directory.resolve("kafka"), 3);
        try (KafkaPeer first = brokers.getFirst();
                KafkaPeer _ = brokers.get(1);
                KafkaPeer owner = brokers.get(2)) {
            for (KafkaPeer broker : brokers) {
                broker.forkAsUsual();
            }
            for (KafkaPeer broker : brokers) {
                broker.awaitListening();
            }
            try (Millrace node =
                            Millrace.start(directory.resolve("node"), "--kafka", first.bootstrap(), "--set", listen);
                    SqlConnection sql = SqlConnection.to(node, port)) {
                createView(node, first.bootstrap(), sql);
                owner.stop();
                assertStuck(node, first.bootstrap(), sql);
                owner.startAsUsual();
                assertRecovered(node, sql);
            }
        }
    }

    /** Broker 2 has the only replica of partition 0, and broker 1 that of partition 1. */
    private static void createView(Millrace node, String bootstrap, SqlConnection sql) throws Exception {
        try (Admin admin = Admin.create(ClientSettings.of(bootstrap));
                OperatorActions operator = new OperatorActions(bootstrap)) {
            node.await(
                    "three voters",
                    SqlConnection.LIMIT,
                    () -> assertDoesNotThrow(() -> admin.describeMetadataQuorum()
                                            .quorumInfo()
                                            .get())
                                    .voters()
                                    .size()
                            == 3);
            sql.run("CREATE TABLE fees (cents int PRIMARY KEY)");
            sql.run("CREATE MATERIALIZED VIEW charged AS SELECT count(*) FROM fees");
            operator.awaitFullReplication();
            admin.createTopics(List.of(new NewTopic("payments", Map.of(0, List.of(2), 1, List.of(1)))))
                    .all()
                    .get();
        }
        pay(bootstrap, 0, 1);
        pay(bootstrap, 1, 20);
        sql.run("CREATE MATERIALIZED VIEW paid AS SELECT sum(cents) FROM payments");
        sql.await("TABLE paid", List.of("21"));
        PipelineObjects.of(node).awaitFresh("view paid");
    }

    private static void assertStuck(Millrace node, String bootstrap, SqlConnection sql) throws Exception {
        PipelineObjects objects = PipelineObjects.of(node);
        assertThat(objects.awaitCause("view paid", CAUSE).path("first_stuck").asBoolean())
                .isTrue();
        pay(bootstrap, 1, 300);
        assertThat(sql.notices("TABLE paid")).contains(CAUSE);
        objects.await("view paid", view -> view.path("freshness_seconds").asDouble() > 0);
        objects.awaitFresh("view charged");
    }

    private static void assertRecovered(Millrace node, SqlConnection sql) throws Exception {
        sql.await("TABLE paid", List.of("321"));
        PipelineObjects.of(node).awaitFresh("view paid");
        assertThat(sql.notices("TABLE paid")).isEmpty();
    }

    private static void assertStaleWithoutQuorum(Millrace node, SqlConnection sql) throws Exception {
        PipelineObjects.of(node)
                .await("view charged", view -> view.path("state").asText().equals("UNKNOWN"));
        assertThat(sql.notices("TABLE fees")).contains("this node cannot reach the metadata quorum");
    }

    private static void pay(String bootstrap, int partition, int cents) throws Exception {
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(ClientSettings.of(bootstrap), new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>("payments", partition, null, "{\"cents\":" + cents + "}"))
                    .get();
        }
    }
}
