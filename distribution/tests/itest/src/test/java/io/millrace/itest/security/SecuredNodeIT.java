package io.millrace.itest.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.itest.security.AccessTable.Setting;
import io.millrace.itest.support.SecuredNode;
import io.millrace.testing.Suite;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks the authorization of every REST route of a secured node, and that no secret leaks. The broker's
 * {@code RequestAccessTableTest} checks the authorization of Kafka requests.
 */
@Timeout(300)
class SecuredNodeIT {

    @TempDir
    private Path directory;

    /** {@code ReleasedRoutesTest} keeps that list equal to the route tables. */
    @Test
    void everyRouteHasARowInTheTable() throws Exception {
        List<String> rows = AccessRow.all().stream().map(AccessRow::route).toList();
        assertThat(Files.readAllLines(Path.of("../structure/src/test/resources/released-routes.txt")))
                .as("routes; add the access level of a new route to route-access.txt")
                .hasSizeGreaterThan(100)
                .isSubsetOf(rows);
    }

    @Test
    void everyRouteServesExactlyTheAuthorizedUsersAndNoSecretLeaks() throws Exception {
        checkAccessAndSecrets("INFO");
    }

    @Test
    @Tag(Suite.COMPAT)
    void noSecretLeaksIntoADebugLog() throws Exception {
        checkAccessAndSecrets("DEBUG");
    }

    private void checkAccessAndSecrets(String logLevel) throws Exception {
        Canaries canaries = new Canaries(directory);
        try (SecuredNode node = SecuredNode.start(
                directory, Canaries.ENVIRONMENT, "--plugins", canaries.plugins().toString())) {
            if (!logLevel.equals("INFO")) {
                node.succeed("PUT", "/admin/loggers/root", "{\"level\": \"" + logLevel + "\"}");
            }
            AccessTable table = new AccessTable(node, Setting.DEFAULT);
            List<String> responses = canaries.provokeFailures(node, table);
            checkUsersAndTheirHosts(node);
            checkThatAnUnauthorizedProducerIsClosed(node);
            checkTheLimitsOfBodies(node);
            SoftAssertions softly = new SoftAssertions();
            softly.assertThat(table.violations(responses))
                    .as("responses that the table does not allow")
                    .isEmpty();
            softly.assertThat(canaries.findLeaks(node, responses))
                    .as("leaked secrets")
                    .isEmpty();
            softly.assertAll();
        }
    }

    private static void checkTheLimitsOfBodies(SecuredNode node) throws Exception {
        for (int values : new int[] {2_000, 10_000}) {
            assertThat(node.send(SecuredNode.ANONYMOUS, "POST", "/session", "[" + "{},".repeat(values) + "{}]")
                            .statusCode())
                    .isEqualTo(413);
        }
        String body = "{\"records\": [" + "{},".repeat(2_700_000) + "{}]}";
        for (String target : List.of("/topics/orders", "/connectors", "/console/data/topics")) {
            assertThat(node.send(SecuredNode.ADMIN, "POST", target, body).body())
                    .as(target)
                    .contains("once parsed");
        }
        assertThat(node.send(AccessTable.READER, "GET", "/associations/resources/-/orders", "")
                        .statusCode())
                .as("serializers carry on only after a 404")
                .isEqualTo(404);
    }

    private static void checkUsersAndTheirHosts(SecuredNode node) throws Exception {
        List<String> targets = List.of("/topics/orders/partitions", "/console/data/topics/orders/records");
        node.addUser("roaming", ", \"read\": [\"orders\"]");
        try (Admin admin = node.admin()) {
            admin.createAcls(List.of(new AclBinding(
                            new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                            new AccessControlEntry(
                                    "User:roaming", "127.0.0.2/31", AclOperation.ALL, AclPermissionType.DENY))))
                    .all()
                    .get();
        }
        for (String address : List.of("127.0.0.2", "127.0.0.1")) {
            node.connectFrom(address);
            for (String target : targets) {
                assertThat(node.send("roaming", "GET", target, "").statusCode())
                        .as("%s from %s", target, address)
                        .isEqualTo(address.equals("127.0.0.1") ? 200 : 403);
            }
        }

        node.succeed("DELETE", "/users/roaming", "");
        for (String rejected : List.of(
                "{\"password\": \" \", \"read\": [\"orders\"]}",
                "{\"password\": \"x\", \"read\": \"orders\"}",
                "{\"password\": \"x\", \"reads\": [\"orders\"]}")) {
            assertThat(node.send(SecuredNode.ADMIN, "PUT", "/users/roaming", rejected)
                            .statusCode())
                    .as(rejected)
                    .isEqualTo(400);
        }
        node.addUser("roaming", "");
        assertThat(node.send("roaming", "GET", targets.getFirst(), "").statusCode())
                .as("the next user of that name")
                .isEqualTo(403);
    }

    /** An unauthorized producer that stayed open would keep requesting a producer id, thousands of times a minute. */
    private static void checkThatAnUnauthorizedProducerIsClosed(SecuredNode node) throws Exception {
        node.succeed("PUT", "/admin/loggers/org.apache.kafka.clients.producer.KafkaProducer", "{\"level\": \"INFO\"}");
        assertThat(node.send(AccessTable.READER, "POST", "/topics/orders", "{\"records\": [{\"value\": 1}]}")
                        .statusCode())
                .isEqualTo(403);
        node.await(
                "the producer to be closed",
                () -> Files.readString(node.file("data/logs/millrace.log"), StandardCharsets.ISO_8859_1)
                        .contains("clientId=http-producer] Closing the Kafka producer"));
    }

    @ParameterizedTest
    @EnumSource(names = "DEFAULT", mode = EnumSource.Mode.EXCLUDE)
    @Tag(Suite.COMPAT)
    void everyRouteServesExactlyTheAuthorizedUsersWithALenientAuthorizer(Setting setting) throws Exception {
        try (SecuredNode node = SecuredNode.start(directory, Canaries.ENVIRONMENT, "--set", setting.option())) {
            assertThat(new AccessTable(node, setting).violations(new ArrayList<>()))
                    .isEmpty();
        }
    }
}
