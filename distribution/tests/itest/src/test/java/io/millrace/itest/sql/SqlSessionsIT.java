package io.millrace.itest.sql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.SecuredNode;
import io.millrace.itest.support.SqlConnection;
import io.millrace.testing.Suite;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What limits sessions, and who sees and ends them. */
@Tag(Suite.E2E)
class SqlSessionsIT {

    private static final int PORT = Millrace.freePort();
    private static final String ENDLESS =
            "SELECT count(*) FROM generate_series(1, 9999) a, generate_series(1, 9999) b, generate_series(1, 9999) c";

    private static SecuredNode node;
    private static SqlConnection admin;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        node = SecuredNode.start(
                directory,
                Map.of(),
                options(
                        "sql.listen=127.0.0.1:" + PORT,
                        "sql.authentication=scram-sha-256",
                        "sql.max.connections.per.user=2",
                        "sql.query.memory.per.user.bytes=8000000"));
        node.await(
                "SQL",
                () -> node.send(SecuredNode.ADMIN, "POST", "/sql", "{\"sql\": \"\"}")
                                .statusCode()
                        == 200);
        admin = connect(SecuredNode.ADMIN);
        admin.run("CREATE TABLE prices (id int PRIMARY KEY, price int); INSERT INTO prices VALUES (1, 10)");
    }

    @AfterAll
    static void stop() throws Exception {
        try (SecuredNode _ = node;
                SqlConnection _ = admin) {
            // Closes those that were started.
        }
    }

    private static String[] options(String... settings) {
        return Stream.of(settings)
                .flatMap(setting -> Stream.of("--set", setting))
                .toArray(String[]::new);
    }

    private static SqlConnection connectNew(String user) throws Exception {
        node.addUser(user, ", \"read\": [\"prices\"]");
        return connect(user);
    }

    private static SqlConnection connect(String user) throws SQLException {
        return connect(user, node.password(user));
    }

    /** The driver refuses any method other than SCRAM. */
    private static SqlConnection connect(String user, String password) throws SQLException {
        return SqlConnection.to(
                PORT, "millrace?user=" + user + "&password=" + password + "&sslmode=require&channelBinding=require");
    }

    /** Returns when the statement runs. The result completes when it has failed as expected. */
    private static CompletableFuture<Void> startFailing(SqlConnection session, String statement, String state)
            throws SQLException {
        String pid = session.run("SELECT pg_backend_pid()").getFirst();
        CompletableFuture<Void> failed =
                CompletableFuture.runAsync(() -> session.assertFails(statement, state), Thread::startVirtualThread);
        admin.await("SELECT state, query FROM pg_stat_activity WHERE pid = " + pid, List.of("active|" + statement));
        return failed;
    }

    private static String ofSessions(String user, String columns) {
        return "SELECT " + columns + " FROM pg_stat_activity WHERE usename = '" + user + "'";
    }

    @Test
    void aWrongPasswordFailsScram() {
        assertThatThrownBy(() -> connect(SecuredNode.ADMIN, "wrong")).hasFieldOrPropertyWithValue("SQLState", "28P01");
    }

    @Test
    void aUserAtTheLimitsLeavesRoomForOthers() throws Exception {
        String hold = "BEGIN; DECLARE c CURSOR FOR SELECT repeat('x', 1000) || n FROM generate_series(1, 3000) n"
                + " ORDER BY 1; FETCH c";
        try (SqlConnection first = connectNew("ann");
                SqlConnection second = connect("ann")) {
            assertThatThrownBy(() -> connect("ann")).hasMessageContaining("sql.max.connections.per.user");
            first.run(hold);
            assertThatThrownBy(() -> second.run(hold)).hasMessageContaining("sql.query.memory.per.user.bytes");
            admin.run(hold + "; ROLLBACK");
            first.run("ROLLBACK");
            second.run("ROLLBACK; " + hold);
        }
    }

    @Test
    void onlyItsUserAndAnAdministratorSeeAndStopASession() throws Exception {
        try (SqlConnection busy = connectNew("bob");
                SqlConnection own = connect("bob");
                SqlConnection other = connectNew("eve")) {
            String others = " AND pid <> pg_backend_pid()";
            CompletableFuture<Void> cancelled = startFailing(busy, ENDLESS, "57014");
            assertThat(other.run(ofSessions("bob", "DISTINCT state, query")))
                    .containsExactly("null|<insufficient privilege>");
            other.assertFails(ofSessions("bob", "pg_cancel_backend(pid)"), "42501");
            other.assertFails(ofSessions("bob", "pg_terminate_backend(pid)"), "42501");
            assertThat(own.run(ofSessions("bob", "state, pg_cancel_backend(pid)") + others))
                    .containsExactly("active|t");
            cancelled.get();
            CompletableFuture<Void> terminated = startFailing(busy, "SUBSCRIBE prices", "57P01");
            assertThat(admin.run(ofSessions("bob", "pg_terminate_backend(pid)")))
                    .containsExactly("t", "t");
            terminated.get();
            admin.await(ofSessions("bob", "pid"), List.of());
        }
    }

    @Test
    void aSubscriptionEndsWithTheRightAndSessionsEndWithTheUser() throws Exception {
        try (SqlConnection reader = connectNew("joe");
                SqlConnection _ = connect("joe");
                Admin acls = node.admin()) {
            reader.run("BEGIN; DECLARE c CURSOR FOR SUBSCRIBE prices");
            assertThat(reader.run("FETCH c")).containsExactly("+|1|10");
            CompletableFuture<Void> denied = startFailing(reader, "FETCH c", "42501");
            acls.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "prices", PatternType.LITERAL),
                            new AccessControlEntry("User:joe", "*", AclOperation.READ, AclPermissionType.DENY))))
                    .all()
                    .get();
            denied.get();
            reader.run("ROLLBACK");
            CompletableFuture<Void> ended = startFailing(reader, ENDLESS, "28000");
            node.succeed("DELETE", "/users/joe", "");
            ended.get();
            admin.await(ofSessions("joe", "pid"), List.of());
        }
    }

    @Test
    void aRollbackUndoesChangesOfIndexes() throws Exception {
        String indexes = "SELECT indexdef FROM pg_indexes WHERE schemaname = 'public'";
        admin.run("CREATE INDEX by_price ON prices (price DESC)");
        List<String> before = admin.run(indexes);
        assertThat(admin.notices("BEGIN; DROP INDEX by_price; CREATE INDEX by_price ON prices (price, id);"
                        + " CREATE INDEX ON prices (price); CREATE TABLE draft (n int); CREATE INDEX ON draft (n)"))
                .isEmpty();
        assertThat(admin.run(indexes)).hasSize(before.size() + 2);
        assertThat(admin.notices("ROLLBACK")).isEmpty();
        assertThat(admin.run(indexes)).isEqualTo(before);
        assertThat(admin.run("SELECT id FROM prices WHERE price = 10")).containsExactly("1");
        admin.run("BEGIN; SAVEPOINT s; CREATE INDEX ON prices (price); ROLLBACK TO s; DROP INDEX by_price; COMMIT");
        assertThat(admin.run(indexes)).singleElement().asString().contains("prices_pkey");
    }

    /** On a node of its own, because the timeouts would end the sessions of the other tests. */
    @Test
    void theTimeoutsOfTheNodeEndStatementsAndIdleSessions(@TempDir Path directory) {
        int port = Millrace.freePort();
        try (Millrace impatient = Millrace.start(
                directory.resolve("data"),
                options(
                        "sql.listen=127.0.0.1:" + port,
                        "sql.statement.timeout.ms=300",
                        "sql.idle.session.timeout.ms=300",
                        "sql.idle.in.transaction.timeout.ms=300"))) {
            // On a slow machine, another of the timeouts can come first.
            Map.of(
                            "SET statement_timeout = 0; " + ENDLESS,
                            "(sql.statement.timeout.ms)",
                            "SELECT 1",
                            "idle-session timeout",
                            "BEGIN",
                            "idle-in-transaction timeout")
                    .forEach((statement, error) -> impatient.await(
                            error,
                            SqlConnection.LIMIT,
                            () -> errorAfter(impatient, port, statement).contains(error)));
        }
    }

    /** Runs a statement in a new session, and then stays idle until the node has ended that. */
    private static String errorAfter(Millrace server, int port, String statement) {
        try (SqlConnection session = SqlConnection.to(port, "millrace?user=idler")) {
            session.run(statement);
            server.await("the end of the session", SqlConnection.LIMIT, () -> {
                try (SqlConnection watcher = SqlConnection.to(port, "millrace?user=watcher")) {
                    return watcher.run(ofSessions("idler", "pid")).isEmpty();
                } catch (SQLException _) {
                    return false;
                }
            });
            return session.run("SELECT 1").toString();
        } catch (SQLException e) {
            return e.getMessage();
        }
    }
}
