package io.millrace.itest.docs;

import static io.millrace.itest.docs.PageFixtures.PROJECT;
import static io.millrace.itest.docs.PageFixtures.SETTINGS;
import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PageBlock;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the examples of the pages for operators. {@link PageFixtures} explains the overrides. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
@Order(1)
@Tag(Suite.COMPAT)
class OperationsPagesIT {

    private static final String AWAIT_REPLICAS = """
        for node in data b c; do
            until millrace status --data $node | grep ' 0 under-replicated, 0 offline'; do true; done
        done
        """;
    private static final String STOP_ALL = "millrace stop --data c\nmillrace stop --data b\nmillrace stop\n";

    @TempDir
    private Path directory;

    @Test
    void clusterAndUpgradeExamplesRun() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.read(
                    "docs/operate/cluster.md",
                    directory.resolve("cluster"),
                    Map.of("millrace start --join", "# ContainersIT", "listen=", SETTINGS));
            reader.read(
                    "docs/operate/balancing.md",
                    directory.resolve("cluster"),
                    Map.of("kafka-topics ", "millrace topic create orders\n+"));
            reader.read(
                    "docs/upgrade.md",
                    directory.resolve("cluster"),
                    Map.of(
                            "kafka-features ",
                            "bash $BLOCK | grep 'millrace.metadata.version.*FinalizedVersionLevel: 4'"));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void theTieredStorageExamplesRun() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            reader.where("/mnt/archive", directory.resolve("archive").toString());
            reader.read("docs/operate/tiered-storage.md", directory.resolve("node"), Map.of());
            reader.assertAllExamplesPassed();
        }
    }

    /** Writes a record after each copy of the files, and checks that no restore has it. */
    @Test
    void backupsRestoreANodeAndACluster() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            for (String node : List.of("b", "c")) {
                String start = "start --background --data " + node;
                reader.where(start, start + " --listen localhost:" + Millrace.freePort() + " --http localhost:0");
            }
            reader.read(
                    "docs/operate/backup.md",
                    directory.resolve("backup"),
                    Map.of(
                            "mkdir replaced &&",
                            "millrace start --background\nmillrace produce orders lost\nmillrace stop\n+",
                            "millrace stop\ntar -czf one-node",
                            AWAIT_REPLICAS + "millrace produce orders third\n+",
                            STOP_ALL + "mkdir replaced-all",
                            "millrace produce orders lost\n+",
                            "millrace cluster elect",
                            "bash -e $BLOCK\n" + AWAIT_REPLICAS + expectRecords("orders", "first second third")));
            reader.assertAllExamplesPassed();
        }
    }

    private static String expectRecords(String topic, String values) {
        return "millrace consume %s | xargs | grep -x '%s'\n".formatted(topic, values);
    }

    @Test
    void administrationExamplesRun() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            Path node = directory.resolve("node");
            reader.where("/disks/", directory.resolve("disks") + "/");
            reader.read(
                    "docs/operate/storage.md",
                    node,
                    Map.of(
                            "log.dirs=",
                            """
                mkdir etc && cp $BLOCK etc/millrace.properties
                millrace start --background
                millrace topic create orders\
                """,
                            "kafka-topics --bootstrap-server localhost:9092 --create --topic page-views",
                            """
                millrace start --background
                bash -e $BLOCK
                kafka-topics --bootstrap-server localhost:9092 --describe | grep -c write.caching=true | grep -x 2
                millrace stop
                rm -r data etc\
                """));
            reader.read("docs/operate/metrics.md", node, Map.of("scrape_configs:", "# AlertRulesIT"));
            commitTransaction(reader.bootstrap());
            reader.read("docs/build/transactions.md", node, Map.of());
            reader.read("docs/build/queues.md", node, Map.of("Map<String, Object> settings", "# ShareGroupsTest"));
            reader.read("docs/operate/configuration.md", node, Map.of());
            reader.read("docs/operate/limits-and-quotas.md", node, Map.of());
            reader.assertAllExamplesPassed();
        }
    }

    private static void commitTransaction(String bootstrap) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", "payments");
        try (KafkaProducer<String, String> producer =
                new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            producer.send(new ProducerRecord<>("orders", "ada", "paid"));
            producer.commitTransaction();
        }
    }

    @Test
    void securityExamplesRun() throws Exception {
        try (PageReader reader = new PageReader(directory.resolve("reader"))) {
            String acls = "kafka-acls --bootstrap-server " + reader.bootstrap()
                    + " --command-config etc/tls/admin.properties";
            reader.where("PASSWORD", "$SECRET")
                    .where("kafka-acls ...", acls)
                    .where("https://kafka.example.org:8083", "https://localhost:$HTTP_PORT");
            reader.read(
                    "docs/operate/security.md",
                    directory.resolve("shop"),
                    Map.ofEntries(
                            entry("millrace start --secure --background\n", """
                                mkdir etc && echo delegation.token.secret.key=A-LONG-RANDOM-TEXT > etc/millrace.properties
                                +\
                                """),
                            entry("security.protocol=SASL_SSL", """
                                SECRET=$(sed -n 's/.* password \\([^ ]*\\).*/\\1/p' $LAST)
                                cp etc/tls/ca.crt .
                                sed 's/[$]SECRET/'$SECRET/ $BLOCK > shop.properties
                                millrace produce orders tea --client-config shop.properties\
                                """),
                            entry("kcat ", "command -v kcat || kcat() { true; }\n+"),
                            entry("millrace secure --node kafka", "# listens on all interfaces"),
                            entry("listen=", SETTINGS),
                            entry("millrace start --secure --background\nmillrace", "# SecurityIT"),
                            entry("millrace secure --node a", "# SecuredMachinesIT"),
                            entry("millrace secure --node b", "# SecuredMachinesIT"),
                            entry("listeners=", SETTINGS),
                            entry("sasl.enabled.mechanisms=", SETTINGS),
                            entry("listen.protocol=SASL_PLAINTEXT", "# KerberosIT"),
                            entry("security.protocol=SASL_PLAINTEXT", "# KerberosIT"),
                            entry("delegation.token.secret.key=", "# the node was started with it"),
                            entry("sasl.jaas.config=", """
                                set -- $(grep User:shop $LAST)
                                { grep -v jaas shop.properties; sed "s/TOKENID/$1/;s#HMAC#$2#" $BLOCK; } > token.properties
                                millrace produce orders cup --client-config token.properties\
                                """),
                            entry("curl --cacert", """
                                SECRET=$(sed -n 's/.*password="\\([^"]*\\).*/\\1/p' etc/tls/admin.properties)
                                +\
                                """),
                            entry("2026-", """
                                millrace produce salaries much --client-config shop.properties || true
                                grep "$(cut -d ' ' -f 2- $BLOCK)" data/logs/audit.log\
                                """)));
            reader.assertAllExamplesPassed();
        }
    }

    @Test
    void theChecklistsUnitIsPartOfTheDebianUnit() throws IOException {
        List<PageBlock> blocks = PageBlock.of(Files.readString(PROJECT.resolve("docs/operate/production.md")));

        assertThat(blocks).hasSize(1);
        assertThat(Files.readAllLines(PROJECT.resolve("distribution/deb/millrace.service")))
                .containsSubsequence(blocks.getFirst().text().lines().toList());
    }
}
