package io.millrace.connect.herder;

import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginHost;
import io.millrace.connect.task.TaskId;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugin host for nodes that share tasks. An update moves this node's tasks to the new version, and also the
 * connector instances if they run on this node.
 */
public final class SharedPlugins implements PluginHost {

    private static final Logger LOG = LoggerFactory.getLogger(SharedPlugins.class);
    private static final long HEALTH_TIMEOUT_MS = 15_000;
    private static final long POLL_INTERVAL_MS = 20;

    private final Node node;
    private final TaskHost host;
    private final Supplier<Herder> herder;
    private final long observationMs;

    /** @param herder supplies null while another node runs the connector instances */
    public SharedPlugins(Node node, TaskHost host, Supplier<Herder> herder, Duration observation) {
        this.node = node;
        this.host = host;
        this.herder = herder;
        this.observationMs = observation.toMillis();
    }

    @Override
    public String name() {
        return "connect";
    }

    @Override
    public void arrived(Plugin plugin) {
        node.catalog().add(plugin);
        Herder localHerder = herder.get();
        if (localHerder != null) {
            localHerder.startWaiting();
        }
        host.requestReconcile();
    }

    @Override
    public void validate(Plugin current, Plugin candidate) throws PluginException {
        Herder localHerder = herder.get();
        if (localHerder != null) {
            new ConnectPlugins(localHerder, Duration.ofMillis(observationMs)).validate(current, candidate);
        }
    }

    @Override
    public void handOver(Plugin current, Plugin candidate) throws PluginException {
        try {
            Set<TaskId> moved = move(current, candidate);
            Optional<String> problem = awaitHealth(moved);
            if (problem.isPresent()) {
                LOG.warn("{} is unhealthy, rolling back: {}", candidate, problem.get());
                move(candidate, current);
                throw new PluginException(candidate + ": " + problem.get() + "; rolled back to " + current);
            }
            LOG.info("{} task(s) handed over from {} to {}", moved.size(), current, candidate);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new PluginException(candidate + ": interrupted during the hand-over");
        }
    }

    private Set<TaskId> move(Plugin from, Plugin to) throws InterruptedException {
        Herder localHerder = herder.get();
        Collection<HostedConnector> connectors = localHerder == null ? List.of() : localHerder.using(from);
        Herder.together(connectors, HostedConnector::stop);
        Set<TaskId> moved = host.restartAround(from, () -> {
            node.catalog().remove(from);
            node.catalog().add(to);
        });
        Herder.together(connectors, HostedConnector::start);
        return moved;
    }

    /** @return the problem, or empty if all moved tasks that are still on this node are healthy */
    private Optional<String> awaitHealth(Set<TaskId> moved) throws InterruptedException {
        long startMs = System.currentTimeMillis();
        long healthySince = -1;
        while (true) {
            long now = System.currentTimeMillis();
            List<TaskRunner.Status> tasks = moved.stream()
                    .flatMap(id -> host.status(id.connector(), id.task()).stream())
                    .toList();
            Optional<TaskRunner.Status> failed = tasks.stream()
                    .filter(task -> task.state() == RunState.FAILED || task.restarts() > 0)
                    .findFirst();
            if (failed.isPresent()) {
                return Optional.of("task " + failed.get().id() + " failed: "
                        + Traces.reason(failed.get().trace()));
            }
            boolean healthy = tasks.stream()
                    .allMatch(task -> task.state() == RunState.RUNNING || task.state() == RunState.PAUSED);
            healthySince = !healthy ? -1 : healthySince < 0 ? now : healthySince;
            if (healthy && (moved.isEmpty() || now - healthySince >= observationMs)) {
                return Optional.empty();
            }
            if (!healthy && now - startMs >= HEALTH_TIMEOUT_MS) {
                return Optional.of("its tasks are not running after " + HEALTH_TIMEOUT_MS + " ms");
            }
            Thread.sleep(POLL_INTERVAL_MS);
        }
    }

    @Override
    public void withdraw(Plugin plugin) {
        Herder localHerder = herder.get();
        List<HostedConnector> orphans = localHerder == null ? List.of() : localHerder.using(plugin);
        try {
            Herder.together(orphans, HostedConnector::stop);
            // Restarted tasks no longer find their class and report in their status which plugin they are waiting for.
            host.restartAround(plugin, () -> node.catalog().remove(plugin));
            Herder.together(orphans, HostedConnector::start);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
