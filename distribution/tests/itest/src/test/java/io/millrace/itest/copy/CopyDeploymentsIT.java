package io.millrace.itest.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Browser;
import io.millrace.itest.support.DiaryConnectors;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.PipelineObjects;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.LiveFiles;
import io.millrace.testing.Suite;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A copy on a cluster, on Apache Kafka and on a secured node, and its page in the console. */
@Tag(Suite.FAULTS)
class CopyDeploymentsIT extends CopyFixture {

    @BeforeEach
    void createTable() throws Exception {
        databases("postgresql", "postgresql");
        // Without a key, a change that is applied twice leaves a second row.
        source.run("CREATE TABLE t (v int)", "ALTER TABLE t REPLICA IDENTITY FULL", "INSERT INTO t VALUES (0)");
    }

    @Test
    void aCopyContinuesOnAnotherNodeOfTheCluster() throws Exception {
        try (Millrace first = Millrace.start(directory.resolve("cluster1"));
                Millrace second = Millrace.start(directory.resolve("cluster2"), "--join", first.bootstrap());
                Millrace third = Millrace.start(directory.resolve("cluster3"), "--join", first.bootstrap())) {
            survivesItsNode(List.of(first, second, third));
        }
    }

    @Test
    void aCopyContinuesOnAnotherNodeOfAGroupOnKafka() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            String[] options = {"--kafka", kafka.bootstrap(), "--set", "group.id=copies"};
            try (Millrace first = Millrace.start(directory.resolve("group1"), options);
                    Millrace second = Millrace.start(directory.resolve("group2"), options)) {
                survivesItsNode(List.of(first, second));
            }
        }
    }

    private void survivesItsNode(List<Millrace> nodes) throws Exception {
        node = nodes.getLast();
        node.await("the connector runtime", TIMEOUT, () -> nodes.stream().allMatch(each -> each.answers("/copies")));
        create();
        awaitState("streaming");
        // A second snapshot would remove this row.
        target.run("INSERT INTO t VALUES (-1)");
        survivesAZombie(victim(nodes));
        Millrace victim = victim(nodes);
        for (int i = 1; i <= 100; i++) {
            source.run("INSERT INTO t VALUES (" + i + ")");
            if (i == 50) {
                victim.kill();
            }
        }
        awaitRows("SELECT count(*), count(DISTINCT v), min(v) FROM t", "102|102|-1");
        target.run("DELETE FROM t WHERE v = -1");
        awaitState("streaming");
        assertThat(run("cutover").get("cut_over").asBoolean()).isTrue();
        assertThat(source.rows("SELECT slot_name FROM pg_replication_slots WHERE database = current_database()"))
                .isEmpty();
    }

    /** Returns the node that runs the copy, and directs the test's requests to another one. */
    private Millrace victim(List<Millrace> nodes) throws Exception {
        if (nodes.size() > 2) {
            node.await("all replicas", TIMEOUT, this::isReplicated);
        }
        // A zombie may have removed the tasks, which the leader then restores.
        new DiaryConnectors(directory).awaitStates(node, source.name(), "RUNNING", "RUNNING", "RUNNING");
        JsonNode tasks = node.get("/connectors/" + source.name() + "/status").get("tasks");
        String worker = tasks.get(0).get("worker_id").asText();
        assertThat(tasks.get(1).get("worker_id").asText()).isEqualTo(worker);
        Millrace victim = nodes.stream()
                .filter(each -> each.url().endsWith(worker.substring(worker.lastIndexOf(':'))))
                .findFirst()
                .orElseThrow();
        node = nodes.get((nodes.indexOf(victim) + 1) % nodes.size());
        return victim;
    }

    /** The zombie wakes up when the replication slot is ahead of its position and not in use. */
    private void survivesAZombie(Millrace zombie) throws Exception {
        String connector = "/connectors/" + source.name();
        String ofSlot = "SELECT %s FROM pg_replication_slots WHERE database = current_database()";
        String disconnect = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                + " WHERE datname = current_database() AND pid <> pg_backend_pid()";
        zombie.signal("STOP");
        try {
            // As the servers' timeouts would, later.
            source.rows(disconnect);
            target.rows(disconnect);
            String frozenAt = source.rows("SELECT pg_current_wal_insert_lsn()").getFirst();
            source.run("INSERT INTO t VALUES (1000)");
            awaitRows("SELECT max(v) FROM t", "1000");
            String advanced = ofSlot.formatted("(confirmed_flush_lsn > '" + frozenAt + "')::text");
            await(() -> source.rows(advanced), List.of("true"));
            node.await("the connector to stop", TIMEOUT, () -> tryPut(connector + "/stop"));
            await(() -> source.rows(ofSlot.formatted("active::text")), List.of("false"));
        } finally {
            zombie.signal("CONT");
        }
        zombie.await("the zombie to rejoin", TIMEOUT, () -> zombie.answers("/health/safe-to-stop"));
        node.await("the connector to resume", TIMEOUT, () -> tryPut(connector + "/resume"));
        source.run("DELETE FROM t WHERE v = 1000");
        awaitRows("SELECT max(v) FROM t", "0");
        assertThat(target.rows("SELECT min(v) FROM t")).containsExactly("-1");
        awaitState("streaming");
    }

    /** A request may time out while the node's Kafka clients wait for a frozen partition leader. */
    private boolean tryPut(String path) {
        try {
            node.send("PUT", path, null);
            return true;
        } catch (IOException _) {
            return false;
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private boolean isReplicated() {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                    .names()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join();
            return admin
                    .describeTopics(topics)
                    .allTopicNames()
                    .toCompletionStage()
                    .toCompletableFuture()
                    .join()
                    .values()
                    .stream()
                    .flatMap(topic -> topic.partitions().stream())
                    .allMatch(partition -> partition.isr().size() == 3);
        }
    }

    @Test
    @Tag(Suite.E2E)
    void aSecuredNodeCopiesWithoutStoringThePassword() throws Exception {
        String config = JSON.writeValueAsString(Map.of(
                "name",
                source.name(),
                "config",
                Map.of(
                        "source",
                        source.url()
                                .replace(
                                        "@",
                                        ":${file:" + directory.resolve("secured/etc/db.properties") + ":password}@"),
                        "target",
                        target.url())));
        try (SecuredNode secured = SecuredNode.start(directory.resolve("secured"), Map.of())) {
            Files.writeString(secured.file("etc/db.properties"), "password=never-stored");
            secured.addUser("nobody", "");
            assertThat(secured.send("nobody", "POST", "/copies", config).statusCode())
                    .isEqualTo(403);
            secured.succeed("POST", "/copies", config);
            awaitRows("SELECT v FROM t", "0");
            source.run("INSERT INTO t VALUES (1)");
            awaitRows("SELECT v FROM t", "0", "1");
            String path = "/copies/" + source.name();
            assertThat(secured.send("nobody", "GET", path, "").statusCode()).isEqualTo(403);
            checkThatMonitoringSeesNoRows(secured);
            JsonNode copy = PipelineObjects.of(secured).awaitFresh("copy " + source.name());
            assertThat(PipelineObjects.refs(copy, "inputs"))
                    .containsExactly(source.url().replaceFirst(".*@", "external "));
            assertThat(PipelineObjects.refs(copy, "outputs"))
                    .containsExactly(target.url().replaceFirst(".*@", "external "));
            assertThat(PipelineObjects.refs(copy, "parts"))
                    .contains("connector " + source.name(), "topic millrace-copy-" + source.name());
            secured.succeed("POST", path + "/verify", "");
            secured.await(
                    "the verification",
                    () -> JSON.readTree(secured.succeed("GET", path, ""))
                            .at("/operation/result/equal")
                            .asBoolean());
            assertThat(LiveFiles.under(secured.file("data")).stream()
                            .filter(file -> file.toString().endsWith(".log")))
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(Files.readString(file, StandardCharsets.ISO_8859_1)
                                    .contains("never-stored"))
                            .as("%s", file)
                            .isFalse());
            assertThat(JSON.readTree(secured.succeed("DELETE", path, "")).get("warnings"))
                    .isEmpty();
        }
    }

    private void checkThatMonitoringSeesNoRows(SecuredNode secured) throws Exception {
        try (Admin admin = secured.admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:nobody", "*", AclOperation.DESCRIBE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        String connector = "/connectors/" + source.name();
        secured.await(
                "the ACL",
                () -> secured.send("nobody", "GET", connector + "/status", "").statusCode() == 200);
        assertThat(secured.send("nobody", "GET", connector + "/details", "").body())
                .contains("403", "DescribeConfigs");
        assertThat(secured.succeed("GET", connector + "/details", "")).contains("tables");
    }

    @Test
    void theConsoleShowsProgressAndErrors() throws Exception {
        assumeTrue(Browser.executable().isPresent(), "Chromium is not installed");
        try (Millrace started = Millrace.start(directory.resolve("console"));
                Browser browser =
                        Browser.open(Browser.executable().orElseThrow(), directory, started.url() + "/#/copies")) {
            node = started;
            browser.awaitText("There are no database copies.");
            create();
            awaitState("streaming");
            browser.click(source.name());
            browser.await("document.querySelector('progress[aria-label=\"Snapshot of public.t\"]')?.value === 1");
            source.run("CREATE UNLOGGED TABLE scratch (id int PRIMARY KEY)");
            browser.awaitText("it is unlogged");
            assertThat(browser.unnamedElements()).isEmpty();
            assertThat(browser.errors()).isEmpty();
            deleteCopies();
        }
    }
}
