package io.millrace.kernel.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.health.HealthCheck.Finding;
import io.millrace.api.http.HttpResource;
import io.millrace.api.plugin.Delivery;
import io.millrace.api.plugin.PluginChange;
import io.millrace.api.plugin.PluginEvent;
import io.millrace.api.plugin.PluginHost;
import io.millrace.api.plugin.PluginManager.PluginInfo;
import io.millrace.kernel.http.HttpListener;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.http.TestCluster;
import io.millrace.kernel.status.PluginsResource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.Signature;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharedPluginsTest {

    private static final long MAX_PLUGIN_BYTES = 64L << 20;

    @TempDir
    Path temp;

    private final TestCluster cluster = new TestCluster();
    private final List<Node> nodes = new ArrayList<>();

    /** A plugin manager with its REST interface. */
    private record Node(Platform platform, HttpListener http) {

        LivePlugins plugins() {
            return platform.plugins;
        }

        List<String> versions() {
            return plugins().list().stream()
                    .map(plugin -> plugin.name() + " " + plugin.version())
                    .toList();
        }
    }

    private Node start(int id, PluginRules rules) throws Exception {
        Platform platform = Platform.in(temp.resolve("node" + id), rules);
        HttpListener http = HttpListener.open(platform.framework.getBundleContext(), "127.0.0.1:0", 1000);
        platform.framework
                .getBundleContext()
                .registerService(
                        HttpResource.class,
                        new PluginsResource(
                                platform.plugins,
                                platform.plugins.retired(),
                                temp.resolve("uploads" + id),
                                temp,
                                MAX_PLUGIN_BYTES),
                        null);
        Node node = new Node(platform, http);
        nodes.add(node);
        cluster.join(id, platform.framework.getBundleContext());
        cluster.put(PeerNodes.ADDRESSES, Integer.toString(id), http.address().getBytes(StandardCharsets.UTF_8));
        platform.plugins.share(http.neighbours());
        return node;
    }

    private Node start(int id) throws Exception {
        return start(id, Platform.RULES);
    }

    @AfterEach
    void stop() throws Exception {
        for (Node node : nodes) {
            node.http.close();
            node.platform.close();
        }
    }

    private Path greeter(String version) {
        return PluginJar.bundle("greeter", version).writeTo(temp.resolve("greeter-" + version + ".jar"));
    }

    @Test
    void aChangeOnOneNodeIsAppliedOnAllNodes() throws Exception {
        Node first = start(1);
        Node second = start(2);
        assertThat(first.plugins().install(greeter("1.0.0")).detail()).isEmpty();
        assertThat(second.versions()).containsExactly("greeter 1.0.0");
        second.plugins().update("greeter", greeter("2.0.0"));
        assertThat(first.versions()).containsExactly("greeter 2.0.0");
        first.plugins().installBeside(Delivery.of(greeter("3.0.0")));
        assertThat(second.versions()).containsExactly("greeter 2.0.0", "greeter 3.0.0");
        first.plugins().update("greeter", greeter("3.0.0"));
        assertThat(second.versions()).isEqualTo(first.versions()).first().isEqualTo("greeter 3.0.0");
        first.plugins().rollback("greeter", "1.0.0");
        assertThat(second.versions()).isEqualTo(first.versions()).first().isEqualTo("greeter 1.0.0");
        second.plugins().remove("greeter");
        assertThat(first.versions()).isEmpty();
    }

    @Test
    void aPlainPluginHasTheSameNameAndVersionAtAllNodes() throws Exception {
        Node first = start(1);
        Node second = start(2);
        Path file = PluginJar.plain().with(Platform.class).writeTo(temp.resolve("connect-greeter-1.2.3.jar"));
        first.plugins().install(file);
        assertThat(second.versions()).containsExactly("connect-greeter 1.2.3");
        first.plugins()
                .update("connect-greeter", PluginJar.plain().with(Node.class).writeTo(temp.resolve("other-2.0.jar")));
        assertThat(second.versions()).containsExactly("connect-greeter 2.0.0");
        assertThat(first.plugins().shared().sync()).isFalse();
        assertThat(first.plugins().history("connect-greeter"))
                .as("the originating node does not apply its own change again")
                .hasSize(2);
    }

    @Test
    void aNewOrReturningNodeCatchesUpOnInstallsAndRemovals() throws Exception {
        Node first = start(1);
        first.plugins().install(greeter("1.0.0"));
        Node second = start(2);
        assertThat(first.plugins().shared().sync()).isFalse();
        assertThat(second.plugins().shared().sync()).isFalse();
        assertThat(second.versions()).containsExactly("greeter 1.0.0");
        cluster.setLive(2, false);
        Path baker = PluginJar.bundle("baker", "1.0.0").writeTo(temp.resolve("baker.jar"));
        assertThat(first.plugins().install(baker).detail())
                .as("an offline node is not waited for")
                .isEmpty();
        first.plugins().remove("greeter");
        assertThat(second.versions()).containsExactly("greeter 1.0.0");
        cluster.setLive(2, true);
        assertThat(second.plugins().shared().sync()).isFalse();
        assertThat(second.versions()).containsExactly("baker 1.0.0");
    }

    @Test
    void aChangeWithoutAQuorumIsKeptAndPublishedLater() throws Exception {
        Node first = start(1);
        Node second = start(2);
        first.plugins().install(greeter("1.0.0"));
        cluster.setLive(1, false);
        assertThat(first.plugins().update("greeter", greeter("2.0.0")).detail()).contains("no quorum");
        assertThat(first.plugins().shared().sync()).as("a retry is needed").isTrue();
        assertThat(first.versions()).containsExactly("greeter 2.0.0");
        cluster.setLive(1, true);
        assertThat(first.plugins().shared().sync()).isFalse();
        second.plugins().shared().sync();
        assertThat(second.versions()).containsExactly("greeter 2.0.0");
    }

    @Test
    void eachNodeVerifiesSignaturesAndTheCallerLearnsWhichOneRejected() throws Exception {
        KeyPair acme = KeyPairGenerator.getInstance("Ed25519").generateKeyPair();
        Path keys = Files.createDirectory(temp.resolve("keys"));
        Node first = start(1);
        Node strict = start(2, new PluginRules(3, 5_000, "require", keys));
        Path file = PluginJar.plain().with(Platform.class).writeTo(temp.resolve("sink-1.0.0.jar"));
        PluginInfo unsigned = first.plugins().install(file);
        assertThat(unsigned.detail())
                .startsWith("not applied on node 2 (node2:9092): plugin file sink-1.0.0.jar is not signed");
        assertThat(strict.versions()).isEmpty();
        assertThat(strict.plugins().shared().findings())
                .extracting(Finding::name)
                .containsExactly("sink");
        first.plugins().remove("sink");
        assertThat(strict.plugins().shared().findings()).isEmpty();

        Files.writeString(
                keys.resolve("acme.pub"),
                "-----BEGIN PUBLIC KEY-----\n"
                        + Base64.getEncoder().encodeToString(acme.getPublic().getEncoded())
                        + "\n-----END PUBLIC KEY-----\n");
        PluginInfo signed =
                first.plugins().install(new Delivery(file, "", signature(acme, StagedPlugin.sha256(file)), ""));
        assertThat(signed.detail()).isEmpty();
        assertThat(strict.versions()).containsExactly("sink 1.0.0");
    }

    @Test
    void anUpdateReachesTheNodesOneAfterAnother() throws Exception {
        List<Node> three = List.of(start(1), start(2), start(3));
        three.get(1).plugins().install(greeter("1.0.0"));
        assertThat(updateWhileNodesSync(three.get(1), greeter("2.0.0")).detail())
                .isEmpty();
        three.forEach(node -> assertThat(node.versions()).containsExactly("greeter 2.0.0"));
        assertThat(three.get(1).plugins().events(0, java.time.Duration.ZERO))
                .extracting(PluginEvent::detail)
                .endsWith("on node 3 (3 of 3)", "on all running nodes");
    }

    @Test
    void anUpdateThatFailsOnOneNodeIsRolledBackEverywhereAndNeverReachesTheRest() throws Exception {
        Node first = start(1);
        Node second = start(2);
        Node down = start(3);
        Node last = start(4);
        first.plugins().install(greeter("1.0.0"));
        down.plugins().shared().sync();
        cluster.setLive(3, false);
        RecordingHost host = new RecordingHost("picky");
        host.refuseHandOver = true;
        last.platform.framework.getBundleContext().registerService(PluginHost.class, host, null);
        Node spared = start(5);

        assertThatThrownBy(() -> updateWhileNodesSync(first, greeter("2.0.0")))
                .hasMessageContaining("rolled back on all nodes, because it failed on node 4");
        cluster.setLive(3, true);
        down.plugins().shared().sync();
        nodes.forEach(node -> assertThat(node.versions()).containsExactly("greeter 1.0.0"));
        assertThat(second.plugins().history("greeter"))
                .extracting(PluginChange::version)
                .containsExactly("1.0.0", "2.0.0", "1.0.0");
        assertThat(spared.plugins().history("greeter")).hasSize(1);
        assertThat(down.plugins().history("greeter")).hasSize(1);
    }

    @Test
    void aRollbackDoesNotDependOnTheHealthOfThePreviousVersion() throws Exception {
        Node first = start(1);
        Node second = start(2);
        first.plugins().install(greeter("1.0.0"));
        RecordingHost failsLater = new RecordingHost("first");
        first.platform.framework.getBundleContext().registerService(PluginHost.class, failsLater, null);
        RecordingHost failsNow = new RecordingHost("second");
        failsNow.refuseHandOver = true;
        second.platform.framework.getBundleContext().registerService(PluginHost.class, failsNow, null);
        syncNodes();
        FutureTask<PluginInfo> update = new FutureTask<>(() -> first.plugins().update("greeter", greeter("2.0.0")));
        Thread.ofVirtual().start(update);
        for (long seen = 0;
                failsLater.running == null || !failsLater.running.version().equals("2.0.0"); ) {
            seen += first.plugins()
                    .events(seen, java.time.Duration.ofMillis(20))
                    .size();
        }
        failsLater.refuseHandOver = true;

        assertThatThrownBy(() -> awaitWhileNodesSync(update)).hasMessageContaining("rolled back on all nodes");
        assertThat(first.versions()).containsExactly("greeter 1.0.0");
        assertThat(failsLater.running.version()).isEqualTo("1.0.0");
    }

    /** Stands in for the thread with which each node follows the cluster. */
    private PluginInfo updateWhileNodesSync(Node origin, Path file) throws Exception {
        syncNodes();
        FutureTask<PluginInfo> update = new FutureTask<>(() -> origin.plugins().update("greeter", file));
        Thread.ofVirtual().start(update);
        return awaitWhileNodesSync(update);
    }

    private PluginInfo awaitWhileNodesSync(FutureTask<PluginInfo> update) throws Exception {
        while (true) {
            try {
                return update.get(20, TimeUnit.MILLISECONDS);
            } catch (TimeoutException e) {
                syncNodes();
            }
        }
    }

    private void syncNodes() throws InterruptedException {
        for (Node node : nodes) {
            node.plugins().shared().sync();
        }
    }

    private static String signature(KeyPair key, String source) throws Exception {
        Signature signer = Signature.getInstance("Ed25519");
        signer.initSign(key.getPrivate());
        signer.update(("millrace-plugin-v1 " + source).getBytes(StandardCharsets.US_ASCII));
        return HexFormat.of()
                        .formatHex(
                                MessageDigest.getInstance("SHA-256")
                                        .digest(key.getPublic().getEncoded()),
                                0,
                                8) + ":" + Base64.getEncoder().encodeToString(signer.sign());
    }

    @Test
    void aChangeThatFailsLocallyIsNotPropagated() throws Exception {
        Node first = start(1);
        Node second = start(2);
        Path broken = Files.writeString(temp.resolve("broken.jar"), "no archive");
        assertThatThrownBy(() -> first.plugins().install(broken)).hasMessageContaining("broken");
        assertThat(second.plugins().events(0, java.time.Duration.ZERO)).isEmpty();
    }
}
