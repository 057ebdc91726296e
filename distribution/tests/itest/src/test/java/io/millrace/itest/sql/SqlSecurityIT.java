package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The users and ACLs of a secured node apply to every statement. */
@Tag(Suite.COMPAT)
class SqlSecurityIT {

    private static final String DENIED = "42501";

    private final int port = Millrace.freePort();

    private SqlConnection connect(SecuredNode node, String user, String password) throws SQLException {
        return SqlConnection.to(
                port,
                "millrace?user=" + user + "&password=" + password + "&sslmode=verify-full&sslrootcert="
                        + node.file("etc/tls/ca.crt"));
    }

    @Test
    @Tag(Suite.E2E)
    void usersReachOnlyTheirTopicsAndNobodySeesAPassword(@TempDir Path directory) throws Exception {
        try (SqlShop shop = new SqlShop(directory);
                SecuredNode node = SecuredNode.start(directory, Map.of(), "--set", "sql.listen=127.0.0.1:" + port)) {
            node.addUser("ann", ", \"read\": [\"revenue\", \"mine\", \"plain\"], \"write\": [\"mine\", \"copy\"]");
            node.await(
                    "SQL",
                    () -> node.send("ann", "POST", "/sql", "{\"sql\": \"\"}").statusCode() == 200);
            assertThatThrownBy(() -> connect(node, "ann", "wrong")).hasFieldOrPropertyWithValue("SQLState", "28P01");
            assertThat(node.send(SecuredNode.ANONYMOUS, "POST", "/sql", "{\"sql\": \"SELECT 1\"}")
                            .statusCode())
                    .isEqualTo(401);
            try (SqlConnection admin = connect(node, SecuredNode.ADMIN, node.password(SecuredNode.ADMIN));
                    SqlConnection ann = connect(node, "ann", node.password("ann"))) {
                shop.createPipeline(admin);
                admin.run("CREATE TABLE salaries (id int PRIMARY KEY); CREATE VIEW plain AS TABLE salaries");
                shop.assertRevenueIsExact(ann);
                shop.source.run("ALTER TABLE orders RENAME amount TO price; UPDATE orders SET price = 2");
                admin.run("ALTER SOURCE shop REFRESH TABLE orders");
                shop.assertRevenueIsExact(ann);
                admin.run(
                        "INSERT INTO salaries VALUES (0); CREATE MATERIALIZED VIEW shares AS SELECT 1 / id FROM salaries");
                assertThat(admin.run("TABLE information_schema.bad_rows")).hasSize(1);
                assertThat(ann.run("TABLE information_schema.bad_rows")).isEmpty();
                admin.run("CREATE INDEX by_total ON revenue (total)");
                assertThat(admin.run("SELECT id FROM salaries WHERE id = 0")).containsExactly("0");
                String richest = "SELECT max(total) FROM revenue WHERE total > 0";
                assertThat(ann.run(richest)).isEqualTo(admin.run(richest));
                SqlExpiry expiry = SqlExpiry.create(admin);
                expiry.addRowsThatAreAboutToEnterAndLeave();
                checkDenials(ann, shop);
                expiry.awaitAndDrop();
                assertThat(node.send("ann", "POST", "/sql", "{\"sql\": \"TABLE salaries\"}")
                                .body())
                        .contains(DENIED);
                checkPasswords(node, admin);
                checkInternalTopicsAndQuotas(node, admin);
                checkCreator(node, admin, shop);
                checkChanges(node, admin, ann);
                checkRevocation(node, admin, ann);
            }
            try (Stream<Path> logs = Files.list(node.file("data/logs"))) {
                for (Path log : logs.toList()) {
                    assertThat(log).content().doesNotContain(SqlShop.PASSWORD, node.password("ann"));
                }
            }
        }
    }

    private static void checkDenials(SqlConnection ann, SqlShop shop) throws SQLException {
        for (String statement : List.of(
                "TABLE shop.orders",
                "TABLE \"shop.public.orders\"",
                "TABLE plain",
                "TABLE absent",
                "TABLE _sql_catalog",
                "TABLE _sql_epochs",
                "ALTER SOURCE shop REFRESH TABLE orders",
                "ALTER SOURCE shop SET (history = '1 second')",
                "CREATE SOURCE mine FROM '${env:PATH}'",
                "TABLE \"connect-configs\"",
                "SELECT (SELECT max(id) FROM salaries) FROM revenue",
                "SELECT * FROM salaries WHERE id = 0",
                "CREATE INDEX ON salaries (id DESC)",
                "CREATE INDEX ON revenue (total)",
                "DROP INDEX by_total",
                "SUBSCRIBE shop.orders",
                "DESCRIBE salaries",
                "EXPLAIN TABLE salaries",
                "EXPLAIN SINK report",
                "SHOW CREATE SOURCE shop",
                "INSERT INTO salaries VALUES (1)",
                "UPDATE salaries SET id = 2",
                "DELETE FROM salaries",
                "TRUNCATE salaries",
                "CREATE TABLE other (id int)",
                "CREATE VIEW other AS TABLE revenue",
                "CREATE MATERIALIZED VIEW other AS TABLE revenue",
                "CREATE MATERIALIZED VIEW mine AS TABLE shop.orders",
                "CREATE MATERIALIZED VIEW mine AS TABLE plain",
                "CREATE SOURCE mine FROM TOPIC 'salaries'",
                "CREATE SOURCE mine FROM '" + shop.url("shop") + "'",
                "CREATE SINK mine FROM revenue INTO '" + shop.url("reports") + "'",
                "CREATE SINK mine FROM revenue INTO TOPIC 'other'",
                "CREATE SINK mine FROM salaries INTO TOPIC 'copy'",
                "CREATE OR REPLACE MATERIALIZED VIEW revenue AS TABLE revenue",
                "ALTER MATERIALIZED VIEW revenue RENAME TO mine",
                "ALTER MATERIALIZED VIEW revenue PAUSE",
                "ALTER SOURCE shop PAUSE",
                "ALTER SINK report RESUME",
                "DROP MATERIALIZED VIEW revenue CASCADE",
                "DROP SINK report")) {
            ann.assertFails(statement, DENIED);
        }
        assertThat(ann.run("SHOW TOPICS")).containsExactly("revenue|1");
        assertThat(ann.run("SHOW SOURCES")).isEmpty();
        assertThat(ann.run("SHOW TABLES")).isEmpty();
        assertThat(ann.run("SELECT DISTINCT table_name FROM information_schema.columns WHERE table_schema IN"
                        + " ('public', 'shop')"))
                .containsExactly("plain", "revenue");
    }

    private static void checkPasswords(SecuredNode node, SqlConnection admin) throws Exception {
        String connector =
                "/connectors/" + admin.rows("SHOW SOURCES").getFirst().get(3);
        String config = node.succeed("GET", connector + "/config", "");
        assertThat(config
                        + node.succeed("PUT", connector + "/config", config)
                        + node.succeed("GET", connector + "/tasks", ""))
                .contains("[hidden]")
                .doesNotContain(SqlShop.PASSWORD);
        assertThat(admin.run("SELECT _value FROM \"connect-configs\"").toString())
                .as("the stored settings")
                .contains(SqlShop.PASSWORD)
                .doesNotContain("[hidden]");
    }

    private void checkInternalTopicsAndQuotas(SecuredNode node, SqlConnection admin) throws Exception {
        node.addUser("bob", ", \"read\": [\"*\"], \"write\": [\"notes\"]");
        admin.run("CREATE TABLE notes (body text)");
        List<String> internal = admin.rows("SHOW TOPICS").stream()
                .map(List::getFirst)
                .filter(topic -> topic.startsWith("sql-"))
                .toList();
        assertThat(internal).anyMatch(topic -> topic.endsWith("-changelog"));
        try (SqlConnection bob = connect(node, "bob", node.password("bob"));
                Admin quotas = node.admin()) {
            internal.forEach(topic -> bob.assertFails("TABLE \"" + topic + "\"", DENIED));
            quotas.alterClientQuotas(List.of(new ClientQuotaAlteration(
                            new ClientQuotaEntity(Map.of(ClientQuotaEntity.USER, "bob")),
                            List.of(
                                    new ClientQuotaAlteration.Op("consumer_byte_rate", 1.0),
                                    new ClientQuotaAlteration.Op("producer_byte_rate", 1.0)))))
                    .all()
                    .get();
            // At that rate the query would take hours.
            bob.run("SET statement_timeout = '1s'");
            bob.assertFails("TABLE shop.orders", "57014");
            // A timeout ends the wait after a commit, but the next write has to wait first.
            String insert = "INSERT INTO notes VALUES (repeat('x', 100000))";
            node.await("a write that is committed", () -> succeeds(bob, insert));
            bob.assertFails(insert, "57014");
        }
    }

    private static boolean succeeds(SqlConnection session, String statement) {
        try {
            session.run(statement);
            return true;
        } catch (SQLException _) {
            return false;
        }
    }

    private void checkCreator(SecuredNode node, SqlConnection admin, SqlShop shop) throws Exception {
        node.addUser("eve", ", \"read\": [\"*\"], \"write\": [\"*\"]");
        AclBinding connectors = new AclBinding(
                new ResourcePattern(ResourceType.CLUSTER, "kafka-cluster", PatternType.LITERAL),
                new AccessControlEntry("User:eve", "*", AclOperation.ALTER_CONFIGS, AclPermissionType.ALLOW));
        try (SqlConnection eve = connect(node, "eve", node.password("eve"));
                Admin acls = node.admin()) {
            acls.createAcls(List.of(connectors)).all().get();
            eve.run("CREATE SOURCE crm FROM '" + shop.url("shop") + "' WITH (tables = 'customers')");
            eve.run("CREATE SINK copied FROM crm.customers INTO '" + shop.url("reports") + "'");
            acls.deleteAcls(List.of(connectors.toFilter())).all().get();
            node.await("the source to stop", () -> isDenied(admin, "SOURCES", "crm|STOPPED"));
            node.await("the sink to wait", () -> isDenied(admin, "SINKS", "copied|WAITING"));
            shop.source.run("INSERT INTO customers VALUES (9, 'east')");
            acls.createAcls(List.of(connectors)).all().get();
            shop.reports.await("TABLE customers", shop.source.run("TABLE customers"));
        }
    }

    private static boolean isDenied(SqlConnection admin, String kind, String start) throws SQLException {
        return admin.run("SHOW " + kind).stream()
                .anyMatch(row -> row.startsWith(start) && row.contains("needs AlterConfigs"));
    }

    private static void checkChanges(SecuredNode node, SqlConnection admin, SqlConnection ann) throws Exception {
        try (Admin acls = node.admin()) {
            acls.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "mine", PatternType.LITERAL),
                            new AccessControlEntry("User:ann", "*", AclOperation.DELETE, AclPermissionType.ALLOW))))
                    .all()
                    .get();
        }
        String replace = "CREATE OR REPLACE MATERIALIZED VIEW mine AS SELECT ";
        ann.run(replace + "count(*) AS n FROM revenue");
        ann.assertFails(replace + "count(*) AS n FROM plain", DENIED);
        ann.run(replace + "count(*) * 0 AS n FROM revenue");
        ann.assertFails("ALTER MATERIALIZED VIEW mine RENAME TO other", DENIED);
        ann.run("ALTER MATERIALIZED VIEW mine RENAME TO copy; ALTER MATERIALIZED VIEW copy PAUSE");
        // ACLs stay with the rows, whatever their name.
        admin.run("ALTER TABLE salaries RENAME TO mine");
        assertThat(ann.run("TABLE copy")).containsExactly("0");
        ann.assertFails("TABLE mine", DENIED);
        ann.assertFails("DROP TABLE mine CASCADE", DENIED);
        admin.run("ALTER TABLE mine RENAME TO salaries");
        ann.run("DROP MATERIALIZED VIEW copy");
    }

    private static void checkRevocation(SecuredNode node, SqlConnection admin, SqlConnection ann) throws Exception {
        ann.run("CREATE MATERIALIZED VIEW mine AS SELECT sum(total) FROM revenue");
        assertThat(ann.run("TABLE mine")).isEqualTo(admin.run("SELECT sum(total) FROM revenue"));
        AclBinding denial = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "revenue", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.READ, AclPermissionType.DENY));
        try (Admin acls = node.admin()) {
            acls.createAcls(List.of(denial)).all().get();
            node.await(
                    "the view to wait",
                    () -> admin.run("SHOW MATERIALIZED VIEWS").getFirst().startsWith("mine|WAITING"));
            ann.assertFails("TABLE revenue", DENIED);
            acls.deleteAcls(List.of(denial.toFilter())).all().get();
            node.await(
                    "the view to run",
                    () -> admin.run("SHOW MATERIALIZED VIEWS").getFirst().startsWith("mine|RUNNING"));
        }
        node.succeed("DELETE", "/users/ann", "");
        ann.assertFails("SELECT 1", "28000");
    }
}
