package io.millrace.kernel.plugin;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.plugin.PluginEvent.Step;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.http.PeerNodes;
import io.millrace.kernel.plugin.SharedPlugin.Build;
import io.millrace.kernel.plugin.SharedPlugin.Rollout;
import io.millrace.kernel.plugin.StoredPlugin.Origin;
import java.io.IOException;
import java.io.UncheckedIOException;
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
import java.util.UUID;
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
 * their errors are returned to the caller. A new current version reaches them in a {@link RollingUpdate}.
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
    /** How long the caller waits for a rolling update, which continues without it. Below the clients' timeout. */
    private static final Duration ROLLOUT_WAIT = Duration.ofSeconds(90);

    /**
     * The reason why a plugin on this node is out of sync.
     *
     * @param value     the desired state that could not be applied
     * @param desired   what the value meant then; the outcome of a rolling update changes that
     * @param retriable whether a retry may succeed without operator action
     */
    private record Failure(byte[] value, Optional<SharedPlugin> desired, String reason, boolean retriable) {}

    private final PluginStore store;
    private final Installation installation;
    private final PeerNodes peers;
    /** Held while reconciling, to exclude local plugin changes. */
    private final Lock changeLock;
    /** The number of unpublished local changes, by plugin name. */
    private final Map<String, Integer> unpublished = new ConcurrentHashMap<>();

    /** The number of those that {@link #propagate} is about to publish. Only then does their caller learn the outcome. */
    private final Map<String, Integer> awaited = new ConcurrentHashMap<>();

    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();
    /** Serializes reconciliation, so that no file is downloaded twice. */
    private final ReentrantLock syncLock = new ReentrantLock();

    private final Rollouts rollouts = new Rollouts();
    private final ReentrantLock signalLock = new ReentrantLock();
    private final Condition clusterChanged = signalLock.newCondition();

    SharedPlugins(PluginStore store, Installation installation, PeerNodes peers, Lock changeLock) {
        this.store = store;
        this.installation = installation;
        this.peers = peers;
        this.changeLock = changeLock;
    }

    /** Records a local change, so that reconciliation does not revert it. {@link #propagate} must follow. */
    void markChanged(String name) {
        awaited.merge(name, 1, Integer::sum);
        unpublished.merge(name, 1, Integer::sum);
    }

    /**
     * Publishes a {@linkplain #markChanged local change} and waits until the other nodes have applied it.
     *
     * @param progress receives the steps of a rolling update
     * @return an error message for each node that did not apply it
     * @throws PluginException if a rolling update failed and was rolled back
     */
    List<String> propagate(String name, Operation progress) throws PluginException {
        Cluster cluster = peers.cluster();
        Rollout rollout;
        try {
            if (cluster == null) {
                return List.of();
            }
            rollout = publish(cluster, name);
        } catch (RuntimeException e) {
            LOG.warn("cannot publish the change of plugin {} to the other nodes, will retry: {}", name, e.getMessage());
            return List.of(
                    "not yet published to the other nodes, which will apply the change once a quorum is available: "
                            + e.getMessage());
        } finally {
            awaited.computeIfPresent(name, (_, count) -> count == 1 ? null : count - 1);
        }
        try {
            return rollout == null ? syncOthers(cluster, name) : awaitRollout(cluster, name, rollout, progress);
        } catch (InterruptedException e) {
            // The other nodes reconcile on their own.
            Thread.currentThread().interrupt();
            return List.of();
        }
    }

    private List<String> awaitRollout(Cluster cluster, String name, Rollout rollout, Operation progress)
            throws PluginException, InterruptedException {
        long deadline = System.nanoTime() + ROLLOUT_WAIT.toNanos();
        Set<Integer> updated = new HashSet<>();
        while (true) {
            RollingUpdate state = Rollouts.read(cluster, name, rollout);
            for (int node : state.reports().keySet()) {
                if (state.isUpdated(node) && updated.add(node)) {
                    progress.step(
                            Step.HANDED_OVER,
                            "on node " + node + " (" + updated.size() + " of "
                                    + state.live().size() + ")");
                }
            }
            if (state.isCompleted()) {
                progress.step(Step.DONE, "on all running nodes");
                return List.of();
            }
            if (state.failure().isPresent()) {
                progress.step(Step.ROLLED_BACK, state.failure().get());
                throw rollBack(cluster, name, state.failure().get());
            }
            if (!rollout.equals(decode(cluster.values(KIND).get(name)).rollout())) {
                return List.of("another change of plugin " + name + " replaced this update before it had finished");
            }
            if (System.nanoTime() - deadline > 0) {
                return List.of(
                        "updated on " + updated.size() + " of " + state.live().size()
                                + " nodes so far; the update continues, and 'millrace status' shows its progress");
            }
            awaitClusterChange();
        }
    }

    /** Waits until the nodes have rolled back, and returns the error for the caller. */
    private PluginException rollBack(Cluster cluster, String name, String reason) throws InterruptedException {
        sync(cluster, name);
        List<String> errors = new ArrayList<>(syncOthers(cluster, name));
        Optional.ofNullable(failures.get(name))
                .ifPresent(failure -> errors.add("not applied on this node: " + failure.reason));
        return new PluginException("the update of plugin " + name + " was rolled back"
                + (errors.isEmpty() ? " on all nodes" : "") + ", because " + reason
                + (errors.isEmpty() ? "" : "; the rollback was " + String.join("; ", errors)));
    }

    /** Waits briefly, because the signal may have come just before the wait. */
    @SuppressWarnings("WaitNotInLoop") // The callers loop.
    private void awaitClusterChange() throws InterruptedException {
        signalLock.lock();
        try {
            long _ = clusterChanged.awaitNanos(TimeUnit.MILLISECONDS.toNanos(100));
        } finally {
            signalLock.unlock();
        }
    }

    private List<String> syncOthers(Cluster cluster, String name) throws InterruptedException {
        byte[] value = cluster.values(KIND).get(name);
        // A plugin name needs no URL encoding: it has only letters, digits, '.', '_' and '-'.
        String target = "/plugins/" + name + "/follow?value=" + digest(value == null ? new byte[0] : value);
        Map<Integer, String> errors = new ConcurrentSkipListMap<>();
        List<Thread> calls = peers.others().stream()
                .map(node -> Thread.ofVirtual()
                        .start(() -> sync(node, target).ifPresent(error -> errors.put(node.id(), error))))
                .toList();
        for (Thread call : calls) {
            call.join();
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

    /** @return the rolling update that this has started, or null */
    private Rollout publish(Cluster cluster, String name) {
        int changes = unpublished.getOrDefault(name, 0);
        byte[] published = cluster.values(KIND).get(name);
        Rollout rollout = null;
        try {
            SharedPlugin local = desiredState(name);
            if (!isRollingOut(cluster, name, published)) {
                rollout = changes > 0 ? newRollout(cluster, name, local, published) : null;
                byte[] value = JSON.writeValueAsBytes(local.with(rollout));
                if (!Arrays.equals(value, published)) {
                    cluster.put(KIND, name, value);
                }
            }
        } catch (IOException e) {
            throw new IllegalStateException("the plugin's file cannot be read: " + e.getMessage(), e);
        }
        failures.remove(name);
        unpublished.computeIfPresent(name, (_, pending) -> pending == changes ? null : pending - changes);
        return rollout;
    }

    /** Whether the local state is already on its way to all nodes, as when each node's deploy directory gets it. */
    private boolean isRollingOut(Cluster cluster, String name, byte[] published) {
        SharedPlugin desired = published == null ? null : decode(published);
        return desired != null
                && desired.rollout() != null
                && desired.matches(store.state(), name)
                && Rollouts.read(cluster, name, desired.rollout()).failure().isEmpty();
    }

    /** @return null unless the change replaces the current version and all nodes can roll */
    private Rollout newRollout(Cluster cluster, String name, SharedPlugin local, byte[] published) {
        SharedPlugin previous = null;
        if (published != null) {
            SharedPlugin last = decode(published);
            previous = last.rollout() == null
                            || Rollouts.read(cluster, name, last.rollout()).isCompleted()
                    ? last.with(null)
                    : last.rollout().previous();
        } else if (store.kept(name).stream().anyMatch(plugin -> plugin.origin() == Origin.SHIPPED)) {
            previous = new SharedPlugin(false, null, List.of());
        }
        boolean isUpdate = previous != null
                && !previous.removed()
                && !local.removed()
                && !previous.hasCurrent(store.state().plugins().get(name));
        return isUpdate && Rollouts.isSupported(cluster)
                ? new Rollout(UUID.randomUUID().toString(), peers.self(), previous)
                : null;
    }

    private static SharedPlugin decode(byte[] value) {
        try {
            return JSON.readValue(value, SharedPlugin.class);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read the state of a shared plugin", e);
        }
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
        boolean retry = toPublish.removeIf(awaited::containsKey);
        try {
            Rollouts.announceSupport(cluster, peers.self());
        } catch (RuntimeException e) {
            LOG.debug("cannot announce support for rolling updates, will retry: {}", e.toString());
            retry = true;
        }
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
            if (failure == null
                    || failure.retriable
                    || !Arrays.equals(failure.value, value.getValue())
                    || !failure.desired.equals(settledState(cluster, value.getKey(), value.getValue()))) {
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
        long deadline = System.nanoTime() + PROPAGATION_TIMEOUT.toNanos();
        while (!hasOutcome(cluster, name, digest) && System.nanoTime() - deadline < 0) {
            awaitClusterChange();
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

    private static boolean hasOutcome(Cluster cluster, String name, String digest) {
        byte[] value = cluster.values(KIND).getOrDefault(name, new byte[0]);
        return digest.equals(digest(value))
                && (value.length == 0 || settledState(cluster, name, value).isPresent());
    }

    /** Returns the state that all nodes are to have; empty during a rolling update. */
    private static Optional<SharedPlugin> settledState(Cluster cluster, String name, byte[] value) {
        SharedPlugin desired = decode(value);
        if (desired.rollout() == null) {
            return Optional.of(desired);
        }
        RollingUpdate state = Rollouts.read(cluster, name, desired.rollout());
        return state.isCompleted()
                ? Optional.of(desired)
                : state.failure().map(_ -> desired.rollout().previous());
    }

    private void sync(Cluster cluster, String name, byte[] value) throws InterruptedException {
        Optional<SharedPlugin> desired = Optional.empty();
        try {
            SharedPlugin published = decode(value);
            desired = published.rollout() == null
                    ? Optional.of(published)
                    : rollouts.advance(
                            cluster, peers.self(), name, published, () -> apply(cluster, name, value, published));
            if (desired.isPresent() && !desired.get().equals(published)) {
                restore(cluster, name, value, desired.get());
            } else if (desired.isPresent()) {
                apply(cluster, name, value, desired.get());
            }
            failures.remove(name);
        } catch (PluginException | IOException | RuntimeException e) {
            Failure failure = new Failure(
                    value, desired, Objects.toString(e.getMessage(), e.toString()), !(e instanceof PluginException));
            Failure previous = failures.put(name, failure);
            if (previous == null || !previous.reason.equals(failure.reason)) {
                LOG.warn("plugin {} is out of sync with the other nodes: {}", name, failure.reason);
            }
        }
    }

    /** A rollback has no health gate: what failed the update, such as a database that is down, would fail it too. */
    private void restore(Cluster cluster, String name, byte[] value, SharedPlugin previous)
            throws PluginException, IOException, InterruptedException {
        try {
            apply(cluster, name, value, previous);
        } catch (PluginException e) {
            LOG.warn("plugin {} cannot be handed back, so it is installed again: {}", name, e.getMessage());
            apply(cluster, name, value, new SharedPlugin(true, null, List.of()));
            apply(cluster, name, value, previous);
        }
    }

    private void apply(Cluster cluster, String name, byte[] value, SharedPlugin desired)
            throws PluginException, IOException, InterruptedException {
        if (desired.matches(store.state(), name)) {
            return;
        }
        Path workDirectory = store.workFolder();
        try {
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
            LOG.info("plugin {} is now in sync with the other nodes", name);
        } finally {
            store.discard(workDirectory);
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
        Cluster cluster = peers.cluster();
        if (cluster != null) {
            cluster.values(KIND)
                    .forEach((name, value) -> Optional.ofNullable(decode(value).rollout())
                            .map(rollout -> Rollouts.read(cluster, name, rollout))
                            .filter(state -> !state.isOver())
                            .ifPresent(state -> findings.add(new Finding(
                                    "shared plugin",
                                    name,
                                    State.STARTING,
                                    "rolling update; waiting for the nodes "
                                            + state.live().stream()
                                                    .filter(node -> !state.isUpdated(node))
                                                    .toList()))));
        }
        return findings;
    }
}
