package io.millrace.kernel.plugin;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.plugin.SharedPlugin.Build;
import io.millrace.kernel.plugin.StoredPlugin.Origin;
import java.io.IOException;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the plugins of all nodes in sync. A replicated value holds each plugin's desired state. A node that differs
 * from it downloads the files from another node and reconciles. A local change is published to the other nodes, and
 * their errors are returned to the caller.
 */
public final class SharedPlugins implements HealthCheck {

    /** The kind of the replicated values, which are keyed by plugin name. */
    private static final String KIND = "plugin";

    private static final Logger LOG = LoggerFactory.getLogger(SharedPlugins.class);
    /** Later releases may add fields. */
    private static final ObjectMapper JSON =
            new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    /** Covers a whole update, including the timeouts for stopping and starting connectors. */
    private static final Duration SYNC_TIMEOUT = Duration.ofSeconds(90);
    /** A change reaches the nodes at slightly different times. */
    private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The reason why a plugin on this node is out of sync.
     *
     * @param value     the desired state that could not be applied
     * @param retriable whether a retry may succeed without operator action
     */
    private record Failure(byte[] value, String reason, boolean retriable) {}

    private final PluginStore store;
    private final Installation installation;
    private final PeerNodes peers;
    /** Held while reconciling, to exclude local plugin changes. */
    private final Lock changeLock;
    /** The number of unpublished local changes, by plugin name. */
    private final Map<String, Integer> unpublished = new ConcurrentHashMap<>();

    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();
    /** Serializes reconciliation, so that no file is downloaded twice. */
    private final ReentrantLock syncLock = new ReentrantLock();

    private final ReentrantLock signalLock = new ReentrantLock();
    private final Condition clusterChanged = signalLock.newCondition();

    SharedPlugins(PluginStore store, Installation installation, PeerNodes peers, Lock changeLock) {
        this.store = store;
        this.installation = installation;
        this.peers = peers;
        this.changeLock = changeLock;
    }

    /** Records a local change, so that reconciliation does not revert it. */
    void markChanged(String name) {
        unpublished.merge(name, 1, Integer::sum);
    }

    /**
     * Publishes a {@linkplain #markChanged local change} and waits until the other nodes have applied it.
     *
     * @return an error message for each node that did not apply it
     */
    List<String> propagate(String name) {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return List.of();
        }
        try {
            publish(cluster, name);
        } catch (RuntimeException e) {
            LOG.warn("cannot publish the change of plugin {} to the other nodes, will retry: {}", name, e.getMessage());
            return List.of(
                    "not yet published to the other nodes, which will apply the change once a quorum is available: "
                            + e.getMessage());
        }
        byte[] value = cluster.values(KIND).get(name);
        // A plugin name needs no URL encoding: it has only letters, digits, '.', '_' and '-'.
        String target = "/plugins/" + name + "/follow?value=" + digest(value == null ? new byte[0] : value);
        Map<Integer, String> errors = new ConcurrentSkipListMap<>();
        List<Thread> calls = peers.others().stream()
                .map(node -> Thread.ofVirtual()
                        .start(() -> sync(node, target).ifPresent(error -> errors.put(node.id(), error))))
                .toList();
        try {
            for (Thread call : calls) {
                call.join();
            }
        } catch (InterruptedException e) {
            // The other nodes reconcile on their own.
            Thread.currentThread().interrupt();
        }
        errors.values().forEach(error -> LOG.warn("plugin {} is {}", name, error));
        return List.copyOf(errors.values());
    }

    private Optional<String> sync(ClusterNode node, String target) {
        try {
            HttpResponse<byte[]> response =
                    peers.call(node, "POST", target, Map.of(), BodyPublishers.noBody(), SYNC_TIMEOUT);
            return response.statusCode() / 100 == 2
                    ? Optional.empty()
                    : Optional.of("not applied on " + PeerNodes.name(node) + ": "
                            + JSON.readTree(response.body())
                                    .path("message")
                                    .asText("HTTP status " + response.statusCode()));
        } catch (IOException e) {
            return Optional.of("not applied on all nodes: " + e.getMessage() + "; that node will catch up when it can");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void publish(Cluster cluster, String name) {
        int changes = unpublished.getOrDefault(name, 0);
        byte[] value;
        try {
            value = JSON.writeValueAsBytes(desiredState(name));
        } catch (IOException e) {
            throw new IllegalStateException("the plugin's file cannot be read: " + e.getMessage(), e);
        }
        if (!Arrays.equals(value, cluster.values(KIND).get(name))) {
            cluster.put(KIND, name, value);
        }
        failures.remove(name);
        unpublished.computeIfPresent(name, (_, pending) -> pending == changes ? null : pending - changes);
    }

    private SharedPlugin desiredState(String name) throws IOException {
        DesiredState state = store.state();
        StoredPlugin current = state.plugins().get(name);
        if (current == null) {
            return new SharedPlugin(true, null, List.of());
        }
        List<Build> beside = new ArrayList<>();
        for (StoredPlugin plugin : state.beside()) {
            if (plugin.name().equals(name)) {
                beside.add(build(plugin));
            }
        }
        return new SharedPlugin(false, current.origin() == Origin.SHIPPED ? null : build(current), beside);
    }

    private Build build(StoredPlugin plugin) throws IOException {
        Path content = store.content(plugin);
        return Build.of(plugin, content, Files.size(content));
    }

    /** Signals that the cluster state may have changed. Does not block. */
    public void onClusterChange() {
        signalLock.lock();
        try {
            clusterChanged.signalAll();
        } finally {
            signalLock.unlock();
        }
    }

    /**
     * Publishes local changes and reconciles all local plugins with their desired state.
     *
     * @return whether to retry later
     */
    public boolean sync() throws InterruptedException {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            return true;
        }
        Map<String, byte[]> values = cluster.values(KIND);
        Set<String> toPublish = new HashSet<>(unpublished.keySet());
        DesiredState state = store.state();
        state.plugins().values().stream()
                .filter(plugin -> plugin.origin() == Origin.OPERATOR)
                .map(StoredPlugin::name)
                .forEach(toPublish::add);
        state.beside().stream().map(StoredPlugin::name).forEach(toPublish::add);
        toPublish.addAll(state.removed());
        toPublish.removeIf(name -> values.containsKey(name) && !unpublished.containsKey(name));
        boolean retry = false;
        for (String name : toPublish) {
            try {
                publish(cluster, name);
            } catch (RuntimeException e) {
                LOG.warn(
                        "cannot publish the state of plugin {} to the other nodes, will retry: {}",
                        name,
                        e.getMessage());
                retry = true;
            }
        }
        for (Map.Entry<String, byte[]> value : cluster.values(KIND).entrySet()) {
            Failure failure = failures.get(value.getKey());
            if (failure == null || failure.retriable || !Arrays.equals(failure.value, value.getValue())) {
                sync(cluster, value.getKey());
            }
        }
        return retry || failures.values().stream().anyMatch(Failure::retriable);
    }

    /**
     * Reconciles one plugin on request of the node that changed it, which waits for the result.
     *
     * @param digest the digest of the desired state to wait for
     * @throws PluginException if the change cannot be applied
     */
    public void sync(String name, String digest) throws PluginException, InterruptedException {
        Cluster cluster = peers.cluster();
        if (cluster == null) {
            throw new PluginException("this node is not part of a multi-node cluster");
        }
        long remainingNanos = PROPAGATION_TIMEOUT.toNanos();
        signalLock.lock();
        try {
            while (!digest.equals(digest(cluster.values(KIND).getOrDefault(name, new byte[0]))) && remainingNanos > 0) {
                // Waits in short steps, because the signal may have come just before the wait.
                remainingNanos -= TimeUnit.MILLISECONDS.toNanos(100)
                        - Math.max(0, clusterChanged.awaitNanos(TimeUnit.MILLISECONDS.toNanos(100)));
            }
        } finally {
            signalLock.unlock();
        }
        sync(cluster, name);
        Failure failure = failures.get(name);
        if (failure != null) {
            throw new PluginException(failure.reason);
        }
    }

    private void sync(Cluster cluster, String name) throws InterruptedException {
        syncLock.lock();
        try {
            byte[] value;
            do {
                value = cluster.values(KIND).get(name);
                if (value != null && !unpublished.containsKey(name)) {
                    sync(cluster, name, value);
                }
            } while (!Arrays.equals(value, cluster.values(KIND).get(name)));
        } finally {
            syncLock.unlock();
        }
    }

    private void sync(Cluster cluster, String name, byte[] value) throws InterruptedException {
        Path workDirectory = null;
        try {
            SharedPlugin desired = JSON.readValue(value, SharedPlugin.class);
            if (desired.matches(store.state(), name)) {
                failures.remove(name);
                return;
            }
            workDirectory = store.workFolder();
            PluginReconciler reconciler = new PluginReconciler(store, installation, name, desired);
            reconciler.prepare(new PluginFileFetcher(store, peers), workDirectory);
            changeLock.lock();
            try {
                // The plugin may have changed during the download.
                if (!unpublished.containsKey(name)
                        && Arrays.equals(value, cluster.values(KIND).get(name))) {
                    // Uses a separate thread, because plugin code can leave thread-local state behind.
                    OwnThread.call("plugin-sync", () -> {
                        reconciler.run();
                        return null;
                    });
                }
            } finally {
                changeLock.unlock();
            }
            failures.remove(name);
            LOG.info("plugin {} is now in sync with the other nodes", name);
        } catch (PluginException | IOException e) {
            Failure failure =
                    new Failure(value, Objects.toString(e.getMessage(), e.toString()), e instanceof IOException);
            Failure previous = failures.put(name, failure);
            if (previous == null || !previous.reason.equals(failure.reason)) {
                LOG.warn("plugin {} is out of sync with the other nodes: {}", name, failure.reason);
            }
        } finally {
            if (workDirectory != null) {
                store.discard(workDirectory);
            }
        }
    }

    private static String digest(byte[] value) {
        return StagedPlugin.sha256(value);
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        failures.forEach((name, failure) -> findings.add(new Finding(
                "shared plugin",
                name,
                State.DEGRADED,
                "out of sync with the other nodes: " + failure.reason
                        + (failure.retriable
                                ? "; will retry"
                                : "; fix the cause, then update the plugin again on any node"))));
        return findings;
    }
}
