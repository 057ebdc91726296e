package io.millrace.broker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.broker.Access.Wish;
import io.millrace.api.broker.Identity;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests ACLs on a broker with the most lenient authorizer settings. */
class AclsTest {

    private static final String HOST = "192.0.2.7";
    private static final String ANONYMOUS = "User:ANONYMOUS";

    @TempDir
    private static Path data;

    private static BrokerServer broker;
    private static Admin root;

    @BeforeAll
    static void start() {
        broker = BrokerServer.start(BrokerConfig.with(
                data,
                Map.of(
                        "listeners",
                        "SASL_PLAINTEXT://127.0.0.1:0",
                        "super.users",
                        "User:root;" + ANONYMOUS,
                        "allow.everyone.if.no.acl.found",
                        "true")));
        root = Admin.create(new HashMap<>(broker.clientSettings("User:root")));
    }

    @AfterAll
    static void stop() {
        root.close();
        broker.close();
    }

    @BeforeEach
    void deleteAcls() throws Exception {
        root.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();
    }

    /** Creates ACLs from lines like {@code ALLOW User:ann HOST READ TOPIC orders}. The name {@code a*} is a prefix. */
    private static void createAcls(String... lines) throws Exception {
        root.createAcls(Stream.of(lines)
                        .map(line -> line.split(" "))
                        .map(words -> {
                            boolean isPrefix = words[5].length() > 1 && words[5].endsWith("*");
                            return new AclBinding(
                                    new ResourcePattern(
                                            ResourceType.valueOf(words[4]),
                                            isPrefix ? words[5].replace("*", "") : words[5],
                                            isPrefix ? PatternType.PREFIXED : PatternType.LITERAL),
                                    new AccessControlEntry(
                                            words[1],
                                            words[2],
                                            AclOperation.valueOf(words[3]),
                                            AclPermissionType.valueOf(words[0])));
                        })
                        .toList())
                .all()
                .get();
    }

    private static boolean isAllowed(String principal, String operation, String topic) {
        return broker.access().allows(principal, HOST, new Wish(operation, "TOPIC", topic), "test");
    }

    private static boolean isAnonymousAllowed(String operation) {
        return broker.access().allows(ANONYMOUS, HOST, Wish.ofCluster(operation), "test");
    }

    @Test
    void withoutAuthenticationOnlyAnAclForTheAnonymousUserApplies() throws Exception {
        assertThat(isAnonymousAllowed("DESCRIBE"))
                .as("as a super user, without any ACL")
                .isFalse();
        createAcls("ALLOW User:* * ALL CLUSTER kafka-cluster");
        assertThat(isAnonymousAllowed("DESCRIBE")).isFalse();
        createAcls("ALLOW User:ANONYMOUS * DESCRIBE CLUSTER kafka-cluster");
        assertThat(isAnonymousAllowed("DESCRIBE")).isTrue();
        assertThat(isAnonymousAllowed("ALTER")).isFalse();
        createAcls("DENY User:* 192.0.2.0/24 ALL CLUSTER kafka-cluster");
        assertThat(isAnonymousAllowed("DESCRIBE")).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.0/24, 192.0.2.0, true",
        "192.0.2.0/24, 192.0.2.255, true",
        "192.0.2.0/24, 192.0.3.0, false",
        "192.0.2.7/32, 192.0.2.7, true",
        "192.0.2.7/32, 192.0.2.8, false",
        "192.0.2.77/25, 192.0.2.1, true",
        "0.0.0.0/0, 203.0.113.9, true",
        "0.0.0.0/0, 2001:db8:0:0:0:0:0:1, false",
        "::/0, 192.0.2.7, false",
        "2001:db8::/32, 2001:db8:0:0:0:0:0:1, true",
        "2001:db8::/32, 2001:db9:0:0:0:0:0:1, false",
        "::1, 0:0:0:0:0:0:0:1, true",
        "::1, 0:0:0:0:0:0:0:2, false",
        "localhost, 127.0.0.1, false"
    })
    void aHostIsAnAddressOrACidrBlock(String pattern, String client, boolean matches) throws Exception {
        createAcls(
                "ALLOW User:ann " + pattern + " READ TOPIC allowed",
                "ALLOW User:ann * READ TOPIC denied",
                "DENY User:ann " + pattern + " READ TOPIC denied");
        assertThat(broker.access().allows("User:ann", client, new Wish("READ", "TOPIC", "allowed"), "test"))
                .isEqualTo(matches);
        assertThat(broker.access().allows("User:ann", client, new Wish("READ", "TOPIC", "denied"), "test"))
                .isEqualTo(!matches);
    }

    @ParameterizedTest
    @ValueSource(strings = {"192.0.2.0/33", "300.0.0.0/8", "192.0.2.0/", "/8", "2001:db8::/129", "example.org/24"})
    void aMalformedCidrBlockIsRejected(String pattern) {
        assertThatThrownBy(() -> createAcls("DENY User:ann " + pattern + " READ TOPIC orders"))
                .cause()
                .isInstanceOf(InvalidRequestException.class)
                .hasMessageStartingWith("Invalid CIDR notation '" + pattern + "'");
    }

    @Test
    void aClientActingForACallerHasTheCallersAddress() throws Exception {
        assertThat(broker.access().dependsOnHost("User:ann")).isFalse();
        createAcls(
                "ALLOW User:ann " + HOST + " DESCRIBE TOPIC remote", "ALLOW User:ann 127.0.0.1 DESCRIBE TOPIC local");
        assertThat(broker.access().dependsOnHost("User:ann")).isTrue();
        assertThat(broker.access().dependsOnHost("User:bob")).isFalse();
        try (WireClient client = RequestPermissionsTest.connectAs(broker, new Identity("User:ann", HOST).login())) {
            MetadataResponseData response = (MetadataResponseData) client.call(
                    ApiKeys.METADATA,
                    9,
                    new MetadataRequestData()
                            .setAllowAutoTopicCreation(false)
                            .setTopics(Stream.of("remote", "local")
                                    .map(name -> new MetadataRequestTopic().setName(name))
                                    .toList()));
            assertThat(response.topics().find("remote").errorCode())
                    .isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
            assertThat(response.topics().find("local").errorCode()).isEqualTo(Errors.TOPIC_AUTHORIZATION_FAILED.code());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "connect-configs, READ, DESCRIBE_CONFIGS", "connect-configs, DESCRIBE, DESCRIBE_CONFIGS",
        "connect-configs, WRITE, ALTER_CONFIGS", "connect-configs, DELETE, ALTER_CONFIGS",
        "connect-offsets, READ, DESCRIBE", "connect-offsets, WRITE, ALTER_CONFIGS",
        "connect-status, READ, DESCRIBE", "connect-status, ALTER_CONFIGS, ALTER_CONFIGS"
    })
    void connectStateTopicsNeedTheSamePermissionAsOverRest(String topic, String operation, String onCluster)
            throws Exception {
        createAcls(
                "ALLOW User:all * ALL TOPIC *",
                "ALLOW User:prefix * ALL TOPIC connect*",
                "ALLOW User:named * ALL TOPIC " + topic,
                "ALLOW User:operator * ALL TOPIC *",
                "ALLOW User:operator * " + onCluster + " CLUSTER kafka-cluster");
        assertThat(Stream.of("User:all", "User:prefix", "User:named", "User:operator", "User:root", "Connector:orders")
                        .filter(principal -> isAllowed(principal, operation, topic)))
                .containsExactly("User:named", "User:operator", "User:root", "Connector:orders");
        assertThat(isAllowed("User:all", operation, "connect-other")).isTrue();
    }

    @Test
    void removingAUserGrantsNoPermissions() throws Exception {
        broker.access().user("temp", "password");
        createAcls(
                "ALLOW User:temp * READ TOPIC salaries",
                "ALLOW User:* * READ TOPIC news",
                "DENY User:temp * READ TOPIC news",
                "ALLOW User:temporary * READ TOPIC stock");
        assertThat(broker.access().removeUser("temp")).isTrue();
        assertThat(isAllowed("User:temp", "READ", "salaries"))
                .as("the next user of that name")
                .isFalse();
        assertThat(isAllowed("User:bob", "READ", "salaries"))
                .as("the topic that lost its only ACL")
                .isFalse();
        assertThat(isAllowed("User:temp", "READ", "news"))
                .as("the topic that was denied")
                .isFalse();
        assertThat(broker.access().removeUser("temporary"))
                .as("a user who authenticates with a token")
                .isFalse();
        assertThat(isAllowed("User:temporary", "READ", "stock")).isTrue();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"ann | a,b", "ann | a*b", "ann | a b", "* | orders", "ANONYMOUS | orders"})
    void aGrantWithAnInvalidUserOrTopicIsRejected(String user, String topic) {
        assertThatThrownBy(() -> broker.access().allow(user, List.of(new Wish("READ", "TOPIC", topic))))
                .isInstanceOf(IllegalArgumentException.class);
    }
}
