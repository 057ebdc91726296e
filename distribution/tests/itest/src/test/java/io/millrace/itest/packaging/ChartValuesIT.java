package io.millrace.itest.packaging;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.itest.support.Result;
import io.millrace.testing.Suite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the Helm chart opens to whom, and what it refuses. */
@Tag(Suite.FAULTS)
class ChartValuesIT {

    private static final String NODE_PORT = "external.type=NodePort,external.host=machines.test";
    /** A commit whose chart has no external access, and discards the key of its CA. */
    private static final String EARLIER = "996860d8";

    @TempDir
    private Path directory;

    @BeforeAll
    static void needHelm() {
        ContainersIT.assumeInstalled("helm");
    }

    @ParameterizedTest
    @Tag(Suite.E2E)
    @CsvSource(delimiter = '|', textBlock = """
        NODE_PORT,security.enabled=false                             | set security.enabled=true
        NODE_PORT,settings.insecure\\.allow=true                     | insecure.allow could expose
        NODE_PORT,settings.listener\\.security\\.protocol\\.map=x    | listener.security.protocol.map could expose
        NODE_PORT,extraEnv[0].name=MILLRACE_HTTP_ENCRYPT             | MILLRACE_HTTP_ENCRYPT would change
        NODE_PORT,extraEnv[0].name=MILLRACE_LISTENERS_FILE           | MILLRACE_LISTENERS_FILE would change
        NODE_PORT,external.sql=true,settings.sql\\.listen=           | remove sql.listen
        NODE_PORT,external.domain=shop.test                          | external.domain needs external.type=LoadBalancer
        NODE_PORT,external.sourceRanges={203.0.113.0/24}             | cannot restrict a NodePort
        NODE_PORT,networkPolicy.enabled=true                         | would block the clients outside
        external.type=NodePort,external.host=machines.test:9092      | host
        external.type=LoadBalancer                                   | needs external.domain
        external.sql=true                                            | external.sql needs external.type
        networkPolicy.clients[0].ipBlock.cidr=203.0.113.0/24         | need networkPolicy.enabled=true
        """)
    void valuesThatAreUnsafeOrHaveNoEffectAreRefusedByName(String values, String message) throws Exception {
        Result result = HelmRelease.helm(
                "template", HelmRelease.CHART.toString(), "--set", values.replace("NODE_PORT", NODE_PORT));
        assertThat(result.exitCode()).isNotZero();
        assertThat(result.output()).contains(message);
    }

    @Test
    @Tag(Suite.E2E)
    void anUnsecuredNodeKeepsSqlOnLoopback() throws Exception {
        HelmRelease release = HelmRelease.render(directory, "security.enabled=false");
        assertThat(release.objects().toString()).doesNotContain("sql");
    }

    @Test
    @Tag(Suite.E2E)
    void scalingAddsAServiceAndRestartsNoPodButANewAddressDoes() throws Exception {
        JsonNode pod = HelmRelease.render(directory, NODE_PORT).statefulSet().path("template");
        HelmRelease larger = HelmRelease.render(directory, NODE_PORT + ",replicas=4");
        assertThat(larger.statefulSet().path("template")).isEqualTo(pod);
        assertThat(larger.selectedPod(larger.object("Service", "millrace-3-external")))
                .isEqualTo(3);
        HelmRelease moved = HelmRelease.render(directory, NODE_PORT + ",external.firstNodePort=31000");
        assertThat(moved.statefulSet().path("template")).isNotEqualTo(pod);
    }

    @Test
    @Tag(Suite.E2E)
    void thePolicyAdmitsEachPeerToItsOwnPortsOnly() throws Exception {
        HelmRelease release = HelmRelease.render(
                directory,
                NODE_PORT + ",external.sql=true,external.sourceRanges={203.0.113.0/24},networkPolicy.enabled=true,"
                        + "networkPolicy.extraIngress[0].ports[0].port=9999");
        JsonNode policy = release.object("NetworkPolicy", "millrace").path("spec");
        JsonNode nodes = release.statefulSet().path("selector");
        assertThat(policy.path("podSelector")).isEqualTo(nodes);
        assertThat(policy.path("ingress"))
                .map(rule -> rule.path("from") + " " + rule.findValuesAsText("port"))
                .containsExactly(
                        "[{\"podSelector\":" + nodes + "}] []",
                        "[{\"podSelector\":{}}] [9092, 8083, 6875]",
                        "[{\"ipBlock\":{\"cidr\":\"203.0.113.0/24\"}}] [9093, 6875]",
                        " [9999]");
    }

    @Test
    void anUpgradeFromAnEarlierChartKeepsItsSecretsAndAddressesAndNeverReplacesItsCa() throws Exception {
        ContainersIT.assumeInstalled("kube-apiserver");
        String extract = "cd \"$(git rev-parse --show-toplevel)\" && git archive " + EARLIER
                + ":distribution/assembly/src/main/millrace/helm/millrace | tar -x -C \"$0\"";
        Path chart = Files.createDirectory(directory.resolve("earlier"));
        assertThat(Result.of(Duration.ofMinutes(1), List.of("sh", "-c", extract, chart.toString()), Map.of()))
                .isEqualTo(new Result(0, ""));
        try (ApiServer server = new ApiServer(directory)) {
            server.start();
            HelmRelease before = HelmRelease.upgrade(directory, server, chart, "replicas=3");

            HelmRelease after = HelmRelease.upgrade(directory, server, HelmRelease.CHART, "replicas=3");

            assertThat(after.objects()).hasSameSizeAs(before.objects());
            assertThat(after.objects("Secret"))
                    .map(secret -> secret.path("data"))
                    .isEqualTo(before.objects("Secret").stream()
                            .map(secret -> secret.path("data"))
                            .toList());
            assertThat(after.container().path("env"))
                    .containsExactlyInAnyOrderElementsOf(before.container().path("env"));
            assertThat(after.object("Service", "millrace").at("/spec/ports"))
                    .containsAll(before.object("Service", "millrace").at("/spec/ports"));
            assertThat(server.upgrade(HelmRelease.CHART, NODE_PORT).output())
                    .contains("lacks the name machines.test", "set security.tlsSecret");
            HelmRelease own =
                    HelmRelease.upgrade(directory, server, HelmRelease.CHART, NODE_PORT + ",security.tlsSecret=own");
            assertThat(own.objects("Service")).hasSize(6);
        }
    }
}
