package io.millrace.itest.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.itest.support.Browser;
import io.millrace.itest.support.ClientSettings;
import io.millrace.itest.support.KafkaPeer;
import io.millrace.itest.support.Millrace;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.io.InputStream;
import java.io.Reader;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web console in a real browser on each kind of node (unsecured, secured, and on an Apache Kafka cluster),
 * directly and behind a reverse proxy.
 */
@Tag(Suite.COMPAT)
@Timeout(600)
class ConsolePagesIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final String ACL =
            "principal=User:a&host=*&permission=ALLOW&operation=READ&resource_type=TOPIC&pattern_type=LITERAL&resource_name=t";

    @TempDir
    private Path directory;

    private Path chromium;

    @BeforeEach
    void findChromium() {
        assumeTrue(
                Browser.executable().isPresent(), "chromium is not on the PATH; install the Debian package chromium");
        chromium = Browser.executable().orElseThrow();
    }

    @Test
    void onAnUnsecuredNodeBehindAProxyWithAPathPrefix() throws Exception {
        try (PrefixProxy proxy = new PrefixProxy();
                Millrace node = Millrace.start(directory.resolve("data"), "--set", "http.public.url=" + proxy.url())) {
            proxy.forwardTo(node.url(), HttpClient.newBuilder());
            try (Browser browser = Browser.open(chromium, directory, proxy.url() + "/console")) {
                assertThat(browser.value("location.href").asText()).isEqualTo(proxy.url() + "/");
                Map<String, Object> client = ClientSettings.of(node.bootstrap());
                new ConsoleTour(browser, proxy.url(), client, directory, "open").run();

                browser.value("location.hash = '#/topics/orders/settings?find=preallocate'");
                browser.awaitTexts(".setting > small, .setting button", "read-only");

                commitOffset(client);
                OtherGroup.join(node.kafkaPort(), "unreadable", "consumer");
                OtherGroup.join(node.kafkaPort(), "workers", "connect");
                browser.click("Consumers");
                browser.awaitTexts("td.name", "billing", "unreadable", "workers");
                browser.awaitTexts("tbody td:nth-child(4)", "0", "–", "–");
                browser.click("unreadable");
                browser.awaitText("assignments of its members cannot be read");

                browser.click("Users & ACLs");
                browser.awaitText("Clients do not authenticate on this node");
                browser.awaitText("ACLs are off");
                browser.awaitTexts("main button");
                browser.inspect("open-access");
                assertOnlyRejectedRequests(browser);
            }
        }
    }

    @Test
    void onAnApacheKafkaCluster() throws Exception {
        try (KafkaPeer kafka = KafkaPeer.format(directory.resolve("kafka"))) {
            kafka.start();
            try (Millrace node = Millrace.start(directory.resolve("data"), "--kafka", kafka.bootstrap());
                    Browser browser = Browser.open(chromium, directory, node.url() + "/")) {
                browser.awaitText("Nothing flows here yet");
                Map<String, Object> client = ClientSettings.of(kafka.bootstrap());
                new ConsoleTour(browser, node.url(), client, directory, "kafka").run();

                commitOffset(client);
                browser.value("location.hash = '#/topics/orders/consumers'");
                browser.awaitTexts("tbody td", "billing", "empty", "0", "1,500");
                browser.click("Consumers");
                browser.awaitTexts(
                        "tbody td:nth-child(-n+2)", "billing", "consumer (classic)", "millrace", "connect (classic)");
                browser.inspect("kafka-groups");
                browser.click("millrace");
                browser.awaitText("not a consumer group");
                browser.click("Flow");
                browser.awaitText("lag 1,500");
                browser.awaitTexts(".trouble");
                browser.inspect("kafka-flow");
                browser.click("Nodes");
                browser.awaitText("Disks of the Kafka brokers");
                browser.inspect("kafka-nodes");

                browser.click("Users & ACLs");
                browser.awaitText("external Kafka cluster");
                browser.awaitText("the Kafka cluster has no authorizer");
                browser.awaitTexts("main button");
                browser.inspect("kafka-access");
                assertThatThrownBy(() -> node.send("DELETE", "/console/data/acls?" + ACL, null))
                        .hasMessageContainingAll("403", "read-only");
                assertThatThrownBy(() -> node.send("DELETE", "/console/data/topics/millrace-configs", null))
                        .hasMessageContaining("internal topic");
                assertThatThrownBy(() ->
                                node.send("POST", "/console/data/topics/millrace-configs/partitions", "{\"total\":2}"))
                        .hasMessageContaining("internal topic");
                assertThatThrownBy(() -> node.send(
                                "PUT", "/console/data/topics/millrace-configs/config", "{\"cleanup.policy\":null}"))
                        .hasMessageContaining("internal topic");
                assertOnlyRejectedRequests(browser);
            }
        }
    }

    @Test
    void onASecuredNodeWithEachUsersOwnPermissions() throws Exception {
        String data = directory.resolve("data").toString();
        Path etc = directory.resolve("etc");
        int kafka = Millrace.freePort();
        int http = Millrace.freePort();
        run("secure", "--data", data, "--etc", etc.toString());
        Map<String, Object> client = administrator(etc, kafka);
        String password = client.get("sasl.jaas.config").toString().replaceAll(".*password=\"([^\"]+)\".*", "$1");
        try (PrefixProxy proxy = new PrefixProxy()) {
            run(
                    "start",
                    "--background",
                    "--data",
                    data,
                    "--etc",
                    etc.toString(),
                    "--listen",
                    "127.0.0.1:" + kafka,
                    "--http",
                    "127.0.0.1:" + http,
                    "--set",
                    "http.public.url=" + proxy.url());
            String url = "https://localhost:" + http;
            proxy.forwardTo(url, HttpClient.newBuilder().sslContext(trusting(etc.resolve("tls/ca.crt"))));
            try (Browser browser = Browser.open(chromium, directory, url + "/");
                    Admin admin = Admin.create(client)) {
                logIn(browser, "admin", password);
                new ConsoleTour(browser, url, client, directory, "secured").run();
                manageUsersAndAcls(browser, admin);
                browser.click("Log out");
                browser.awaitText("Log in to Millrace");

                browser.load(proxy.url() + "/#/topics/orders/messages?key=c1");
                logIn(browser, "ann", "ann's secret");
                browser.awaitTexts("summary .offset", "3", "0");
                browseWithFewPermissions(browser);
                assertOnlyRejectedRequests(browser);
            }
        } finally {
            Millrace.command(TIMEOUT, "stop", "--data", data);
        }
    }

    private static void manageUsersAndAcls(Browser browser, Admin admin) throws Exception {
        browser.click("Users & ACLs");
        browser.click("Create user");
        browser.type("Name", "admin");
        browser.click("Create");
        browser.awaitText("User admin already exists");
        browser.type("Name", "ann");
        browser.type("Topics to read", "orders, stock*");
        browser.inspect("secured-create-user");
        browser.click("Create");
        browser.awaitText("User ann created");
        browser.click("Change password of ann");
        browser.type("Password", "ann's secret");
        browser.click("Save");
        browser.awaitText("Password of ann changed");

        browser.click("Create ACL");
        browser.type("Principal", "ann");
        browser.type("Resource name", "retr*");
        browser.choose("Permission", "DENY");
        browser.toggle("Write");
        browser.toggle("DescribeConfigs");
        browser.click("Create");
        browser.awaitText("no topic can match 'retr*'");
        browser.type("Resource name", "retr");
        browser.choose("Pattern", "PREFIXED");
        browser.inspect("secured-create-acl");
        browser.click("Create");
        browser.awaitText("2 ACLs created");
        browser.inspect("secured-access");
        browser.click("Delete ACL: Deny User:ann to Write Topic prefix retr");
        browser.click("Delete");
        browser.awaitText("ACL deleted");

        browser.click("Create user");
        browser.type("Name", "bob");
        browser.click("Create");
        browser.awaitText("User bob created");
        browser.click("Delete user bob");
        browser.click("Delete");
        browser.awaitText("User bob deleted");
        assertThat(admin.describeUserScramCredentials().users().get()).containsExactlyInAnyOrder("admin", "ann");
        assertThat(admin.describeAcls(AclBindingFilter.ANY).values().get())
                .map(acl -> String.join(
                        " ",
                        acl.entry().permissionType().name(),
                        acl.entry().principal(),
                        acl.entry().operation().name(),
                        acl.pattern().resourceType().name(),
                        acl.pattern().patternType().name(),
                        acl.pattern().name()))
                .containsExactlyInAnyOrder(
                        "ALLOW User:ann READ TOPIC LITERAL orders",
                        "ALLOW User:ann READ TOPIC PREFIXED stock",
                        "ALLOW User:ann READ GROUP LITERAL *",
                        "DENY User:ann DESCRIBE_CONFIGS TOPIC PREFIXED retr");
    }

    /** Runs as a user who may read the topic orders and nothing else. */
    private static void browseWithFewPermissions(Browser browser) throws Exception {
        browser.value("location.hash = '#/topics/orders/messages/0/0'");
        browser.click("Resend");
        browser.click("Resend");
        browser.await("/authoriz/i.test(document.querySelector('dialog .trouble')?.innerText)");
        browser.click("Cancel");
        browser.click("Topics");
        browser.awaitTexts("td.name, td:nth-child(3), td:nth-child(4)", "orders", "1,505", "–");
        browser.click("Flow");
        browser.awaitText("permission to see connectors and jobs");
        browser.awaitText("1,505 messages");
        browser.inspect("secured-few-rights-flow");
        for (String page : List.of("connectors", "topics/orders/settings", "nodes", "access")) {
            browser.value("document.querySelector('h1').isOld = true; location.hash = '#/" + page + "'");
            browser.await(
                    "!document.querySelector('h1').isOld && document.querySelector('.notice')?.innerText.includes('You"
                            + " do not have permission')");
            browser.awaitTexts(".trouble");
        }
        browser.inspect("secured-few-rights-access");
        for (String request : List.of(
                "GET acls",
                "DELETE acls?" + ACL,
                "GET topics/retries/records/7/0",
                "GET topics/retries/records/7/0/key",
                "POST topics/retries/export")) {
            String[] parts = request.split(" ", 2);
            assertThat(browser.value("fetch('console/data/" + parts[1] + "', {method: '" + parts[0]
                                    + "'}).then(answer => answer.status)")
                            .asInt())
                    .as(request)
                    .isEqualTo(403);
        }
    }

    private static void logIn(Browser browser, String user, String password) {
        browser.type("Name", user);
        browser.type("Password", password);
        browser.click("Log in");
        browser.awaitText("Log out");
    }

    /** Chromium logs every response with an error status. Any other entry is a script or security policy error. */
    private static void assertOnlyRejectedRequests(Browser browser) {
        assertThat(browser.errors()).allMatch(error -> error.matches(".*responded with a status of 4\\d\\d.*"));
    }

    private static void commitOffset(Map<String, Object> client) throws Exception {
        try (Admin admin = Admin.create(client)) {
            admin.alterConsumerGroupOffsets(
                            "billing", Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(5)))
                    .all()
                    .get();
        }
    }

    private static void run(String... command) throws Exception {
        Result result = Millrace.command(TIMEOUT, command);
        assertThat(result.exitCode()).as(result.output()).isZero();
    }

    private static Map<String, Object> administrator(Path etc, int port) throws Exception {
        Properties file = new Properties();
        try (Reader reader = Files.newBufferedReader(etc.resolve("tls/admin.properties"))) {
            file.load(reader);
        }
        Map<String, Object> settings = new HashMap<>();
        file.forEach((name, value) -> settings.put(name.toString(), value));
        settings.put("bootstrap.servers", "localhost:" + port);
        return settings;
    }

    private static SSLContext trusting(Path certificate) throws Exception {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
