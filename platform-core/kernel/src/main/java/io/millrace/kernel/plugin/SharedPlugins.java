package io.millrace.kernel.plugin;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.cluster.ClusterNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.plugin.PluginException;
import io.millrace.kernel.http.Neighbours;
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
    private static final ObjectMapper JSON = new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    /** Covers a whole update, including the timeouts for stopping and starting connectors. */
    private static final Duration FOLLOW_LIMIT = Duration.ofSeconds(90);
    /** A change reaches the nodes at slightly different times. */
    private static final Duration NEWS_LIMIT = Duration.ofSeconds(5);

    /**
     * The reason why a plugin on this node is out of sync.
     *
     * @param value     the desired state that could not be applied
     * @param retriable whether a retry may succeed without operator action
     */
    private record Failure(byte[] value, String reason, boolean passing) {}

    private final PluginStore store;
    private final Installation installation;
    private final Neighbours neighbours;
    /** Held while reconciling, to exclude local plugin changes. */
    private final Lock changing;
    /** The number of unpublished local changes, by plugin name. */
    private final Map<String, Integer> owed = new ConcurrentHashMap<>();
    private final Map<String, Failure> failures = new ConcurrentSkipListMap<>();
    /** Serializes reconciliation, so that no file is downloaded twice. */
    private final ReentrantLock following = new ReentrantLock();
    private final ReentrantLock news = new ReentrantLock();
    private final Condition changed = news.newCondition();

    SharedPlugins(PluginStore store, Installation installation, Neighbours neighbours, Lock changing) {
        this.store = store;
        this.installation = installation;
        this.neighbours = neighbours;
        this.changing = changing;
    }

    /** Records a local change, so that reconciliation does not revert it. */
    void owe(String name) {
        owed.merge(name, 1, Integer::sum);
    }

    /**
     * Publishes a {@linkplain #owe local change} and waits until the other nodes have applied it.
     *
     * @return an error message for each node that did not apply it
     */
    List<String> tell(String name) {
        Cluster cluster = neighbours.cluster();
        if (cluster == null) {
            return List.of();
        }
        try {
            publish(cluster, name);
        } catch (RuntimeException e) {
            LOG.warn("cannot publish the change of plugin {} to the other nodes, will retry: {}", name, e.getMessage());
            return List.of("not yet published to the other nodes, which will apply the change once a quorum is available: " + e.getMessage());
        }
        byte[] value = cluster.values(KIND).get(name);
        // A plugin name needs no URL encoding: it has only letters, digits, '.', '_' and '-'.
        String target = "/plugins/" + name + "/follow?value=" + digest(value == null ? new byte[0] : value);
        Map<Integer, String> answers = new ConcurrentSkipListMap<>();
        List<Thread> calls = neighbours.others().stream()
                .map(node -> Thread.ofVirtual().start(() -> follow(node, target).ifPresent(why -> answers.put(node.id(), why)))).toList();
        try {
            for (Thread call : calls) {
                call.join();
            }
        } catch (InterruptedException e) {
            // The other nodes reconcile on their own.
            Thread.currentThread().interrupt();
        }
        answers.values().forEach(why -> LOG.warn("plugin {} is {}", name, why));
        return List.copyOf(answers.values());
    }

    private Optional<String> follow(ClusterNode node, String target) {
        try {
            HttpResponse<byte[]> answer = neighbours.call(node, "POST", target, Map.of(), BodyPublishers.noBody(), FOLLOW_LIMIT);
            return answer.statusCode() / 100 == 2 ? Optional.empty() : Optional.of("not applied on " + Neighbours.name(node) + ": "
                    + JSON.readTree(answer.body()).path("message").asText("HTTP status " + answer.statusCode()));
        } catch (IOException e) {
            return Optional.of("not applied on all nodes: " + e.getMessage() + "; that node will catch up when it can");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private void publish(Cluster cluster, String name) {
        int changes = owed.getOrDefault(name, 0);
        byte[] value;
        try {
            value = JSON.writeValueAsBytes(shared(name));
        } catch (IOException e) {
            throw new IllegalStateException("the plugin's file cannot be read: " + e.getMessage(), e);
        }
        if (!Arrays.equals(value, cluster.values(KIND).get(name))) {
            cluster.put(KIND, name, value);
        }
        failures.remove(name);
        owed.computeIfPresent(name, (_, now) -> now == changes ? null : now - changes);
    }

    private SharedPlugin shared(String name) throws IOException {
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
    public void changed() {
        news.lock();
        try {
            changed.signalAll();
        } finally {
            news.unlock();
        }
    }

    /**
     * Publishes local changes and reconciles all local plugins with their desired state.
     *
     * @return whether to retry later
     */
    public boolean follow() throws InterruptedException {
        Cluster cluster = neighbours.cluster();
        if (cluster == null) {
            return true;
        }
        Map<String, byte[]> values = cluster.values(KIND);
        Set<String> untold = new HashSet<>(owed.keySet());
        DesiredState state = store.state();
        state.plugins().values().stream().filter(plugin -> plugin.origin() == Origin.OPERATOR).map(StoredPlugin::name).forEach(untold::add);
        state.beside().stream().map(StoredPlugin::name).forEach(untold::add);
        untold.addAll(state.removed());
        untold.removeIf(name -> values.containsKey(name) && !owed.containsKey(name));
        boolean later = false;
        for (String name : untold) {
            try {
                publish(cluster, name);
            } catch (RuntimeException e) {
                LOG.warn("cannot publish the state of plugin {} to the other nodes, will retry: {}", name, e.getMessage());
                later = true;
            }
        }
        for (Map.Entry<String, byte[]> value : cluster.values(KIND).entrySet()) {
            Failure failure = failures.get(value.getKey());
            if (failure == null || failure.passing || !Arrays.equals(failure.value, value.getValue())) {
                follow(cluster, value.getKey());
            }
        }
        return later || failures.values().stream().anyMatch(Failure::passing);
    }

    /**
     * Reconciles one plugin on request of the node that changed it, which waits for the result.
     *
     * @param digest the digest of the desired state to wait for
     * @throws PluginException if the change cannot be applied
     */
    public void follow(String name, String digest) throws PluginException, InterruptedException {
        Cluster cluster = neighbours.cluster();
        if (cluster == null) {
            throw new PluginException("this node is not part of a multi-node cluster");
        }
        long left = NEWS_LIMIT.toNanos();
        news.lock();
        try {
            while (!digest.equals(digest(cluster.values(KIND).getOrDefault(name, new byte[0]))) && left > 0) {
                // Waits in short steps, because the signal may have come just before the wait.
                left -= TimeUnit.MILLISECONDS.toNanos(100) - Math.max(0, changed.awaitNanos(TimeUnit.MILLISECONDS.toNanos(100)));
            }
        } finally {
            news.unlock();
        }
        follow(cluster, name);
        Failure failure = failures.get(name);
        if (failure != null) {
            throw new PluginException(failure.reason);
        }
    }

    private void follow(Cluster cluster, String name) throws InterruptedException {
        following.lock();
        try {
            byte[] value;
            do {
                value = cluster.values(KIND).get(name);
                if (value != null && !owed.containsKey(name)) {
                    follow(cluster, name, value);
                }
            } while (!Arrays.equals(value, cluster.values(KIND).get(name)));
        } finally {
            following.unlock();
        }
    }

    private void follow(Cluster cluster, String name, byte[] value) throws InterruptedException {
        Path work = null;
        try {
            SharedPlugin wanted = JSON.readValue(value, SharedPlugin.class);
            if (wanted.is(store.state(), name)) {
                failures.remove(name);
                return;
            }
            work = store.workFolder();
            Alignment alignment = new Alignment(store, installation, name, wanted);
            alignment.prepare(new NeighbourFiles(store, neighbours), work);
            changing.lock();
            try {
                // The plugin may have changed during the download.
                if (!owed.containsKey(name) && Arrays.equals(value, cluster.values(KIND).get(name))) {
                    // Uses a separate thread, because plugin code can leave thread-local state behind.
                    OwnThread.call("plugin-sync", () -> {
                        alignment.run();
                        return null;
                    });
                }
            } finally {
                changing.unlock();
            }
            failures.remove(name);
            LOG.info("plugin {} is now in sync with the other nodes", name);
        } catch (PluginException | IOException e) {
            Failure failure = new Failure(value, Objects.toString(e.getMessage(), e.toString()), e instanceof IOException);
            Failure before = failures.put(name, failure);
            if (before == null || !before.reason.equals(failure.reason)) {
                LOG.warn("plugin {} is out of sync with the other nodes: {}", name, failure.reason);
            }
        } finally {
            if (work != null) {
                store.discard(work);
            }
        }
    }

    private static String digest(byte[] value) {
        return StagedPlugin.sha256(value);
    }

    @Override
    public List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        failures.forEach((name, failure) -> findings.add(new Finding("shared plugin", name, State.DEGRADED, "out of sync with the other nodes: "
                + failure.reason + (failure.passing ? "; will retry" : "; fix the cause, then update the plugin again on any node"))));
        return findings;
    }
}
