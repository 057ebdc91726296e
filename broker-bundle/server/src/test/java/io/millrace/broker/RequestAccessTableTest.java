package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.broker.Access.Wish;
import io.millrace.broker.RequestPermissionsTest.Row;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Sends every Kafka request unauthenticated, as a user without ACLs, as a reader and as an administrator, under each
 * authorizer setting. The table is that of {@link RequestPermissionsTest}, which fails on an API that has no row.
 */
class RequestAccessTableTest {

    private static final Set<ApiKeys> BEFORE_AUTHENTICATION =
            EnumSet.of(ApiKeys.API_VERSIONS, ApiKeys.SASL_HANDSHAKE, ApiKeys.SASL_AUTHENTICATE);
    /** The permissions that {@code user add --read orders} grants, and the Describe that they imply. */
    private static final Predicate<String> READER_PERMISSIONS =
            permission -> permission.matches("(READ|DESCRIBE) (TOPIC orders|GROUP .*)");

    enum Setting {
        DEFAULT(Map.of(), _ -> false),
        NO_AUTHORIZER(Map.of("authorizer.class.name", ""), _ -> true),
        /** Only the reader's resources have ACLs. */
        ALLOW_IF_NO_ACL(
                Map.of("allow.everyone.if.no.acl.found", "true"),
                permission -> !permission.matches("\\w+ (TOPIC orders|GROUP .*)"));

        private final Map<String, String> values;
        private final Predicate<String> grantedToAll;

        Setting(Map<String, String> values, Predicate<String> grantedToAll) {
            this.values = values;
            this.grantedToAll = grantedToAll;
        }
    }

    @ParameterizedTest
    @EnumSource
    void everyRequestIsServedToExactlyTheAuthorizedUsers(Setting setting, @TempDir Path data) throws IOException {
        List<String> violations = new ArrayList<>();
        try (BrokerServer broker = RequestPermissionsTest.start(data, setting.values)) {
            if (setting != Setting.NO_AUTHORIZER) {
                broker.access()
                        .allow("reader", List.of(new Wish("READ", "TOPIC", "orders"), new Wish("READ", "GROUP", "*")));
            }
            Map<String, Predicate<String>> users = Map.of(
                    "User:nobody",
                    setting.grantedToAll,
                    "User:reader",
                    setting.grantedToAll.or(READER_PERMISSIONS),
                    "User:root",
                    _ -> true);
            for (Row row : RequestPermissionsTest.rows().toList()) {
                if (!BEFORE_AUTHENTICATION.contains(row.api()) && isServedUnauthenticated(broker, row)) {
                    violations.add(row + " is served without authentication");
                }
                for (Map.Entry<String, Predicate<String>> user : users.entrySet()) {
                    boolean allowed = RequestPermissionsTest.isAllowed(broker, served(row), user.getKey());
                    if (allowed != shouldBeAllowed(served(row), user.getValue())) {
                        violations.add(row + (allowed ? " is served to " : " is denied to ") + user.getKey());
                    }
                }
            }
        }
        assertThat(violations).isEmpty();
    }

    /** Every user may send DescribeCluster. Its row only covers the authorized operations in the response. */
    private static Row served(Row row) {
        return row.api() == ApiKeys.DESCRIBE_CLUSTER ? new Row(row.api(), row.request(), List.of(), null) : row;
    }

    private static boolean shouldBeAllowed(Row row, Predicate<String> permissions) {
        // As in Kafka, a user who may describe the cluster sees all groups.
        return row.required().stream().allMatch(permissions)
                || row.api() == ApiKeys.LIST_GROUPS && permissions.test("DESCRIBE CLUSTER kafka-cluster");
    }

    private static boolean isServedUnauthenticated(BrokerServer broker, Row row) throws IOException {
        try (WireClient client = new WireClient(broker.advertised())) {
            client.call(row.api(), RequestPermissionsTest.version(row.api()), row.request());
            return true;
        } catch (EOFException _) {
            return false;
        }
    }
}
