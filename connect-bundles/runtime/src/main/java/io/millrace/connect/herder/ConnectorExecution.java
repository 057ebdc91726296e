package io.millrace.connect.herder;

import io.millrace.api.plugin.Plugin;
import io.millrace.connect.catalog.Catalog;
import io.millrace.connect.catalog.Kind;
import io.millrace.connect.catalog.Provided;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Declaration;
import io.millrace.connect.config.UnknownSettings;
import io.millrace.connect.config.Variables;
import io.millrace.connect.store.ConnectorConfigs;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The running parts of a connector: its instance, its tasks, and its plugin's hook while it is paused or stopped.
 * Modified only by the connector's operations; readable from any thread.
 */
final class ConnectorExecution {

    private static final Logger LOG = LoggerFactory.getLogger(ConnectorExecution.class);

    private static final long MIN_TTL_MS = 1_000;

    private final Node node;
    private final ConnectorConfigs configs;
    private final String connector;
    private final AbandonableCalls calls;
    /** The plugins that supply any of its classes. */
    private final Set<Plugin> plugins = ConcurrentHashMap.newKeySet();

    private final SharedTasks tasks;

    private volatile ConnectorInstance instance;
    private volatile String settingsWarning = "";
    /** The resolved settings of the instance. */
    private Variables.Resolved resolved;

    private PausedConnectorHook pauseHook = PausedConnectorHook.NONE;

    ConnectorExecution(Node node, ConnectorConfigs configs, TaskHost host, String connector) {
        this.node = node;
        this.configs = configs;
        this.connector = connector;
        this.calls = new AbandonableCalls(node.settings().callLimit());
        this.tasks = new SharedTasks(node, configs, host, connector);
    }

    boolean uses(Plugin plugin) {
        return plugins.contains(plugin) || tasks.uses(plugin);
    }

    private void use(Provided provided) {
        if (provided.plugin() != null) {
            plugins.add(provided.plugin());
        }
    }

    SharedTasks tasks() {
        return tasks;
    }

    /** Returns the class of the instance, or empty while there is no instance. */
    Optional<Catalog.Entry> entry() {
        return Optional.ofNullable(instance).map(ConnectorInstance::entry);
    }

    /** Returns a warning about settings that are probably misspelled, or an empty string. */
    String settingsWarning() {
        return settingsWarning;
    }

    /**
     * Starts the connector instance, and its tasks unless the running ones are up to date.
     *
     * @param callbacks receives the instance's calls to the runtime
     * @return the number of tasks
     */
    int start(Catalog.Entry entry, Variables.Resolved settings, ConnectorContexts.Calls callbacks)
            throws InterruptedException {
        use(entry.provided());
        Declaration.of(entry).check();
        resolved = settings;
        ConnectorConfig config = new ConnectorConfig(node.withDefaults(settings.values()), entry.kind() == Kind.SINK);
        instance = ConnectorInstance.start(node, entry, config, calls, callbacks);
        List<Map<String, String>> taskConfigs = instance.taskConfigs();
        List<Map<String, String>> displayConfigs = resolved.restored(taskConfigs);
        tasks.generated(taskConfigs, displayConfigs);
        if (!tasks.isUpToDate(instance, displayConfigs)) {
            tasks.start(instance, displayConfigs);
        } else {
            tasks.resume(instance);
        }
        return taskConfigs.size();
    }

    /** Asks the instance for its current task configurations and applies them. */
    void reconfigure() throws InterruptedException {
        List<Map<String, String>> taskConfigs = instance.taskConfigs();
        List<Map<String, String>> displayConfigs = resolved.restored(taskConfigs);
        tasks.generated(taskConfigs, displayConfigs);
        if (!tasks.isUpToDate(instance, displayConfigs)) {
            LOG.info(
                    "connector {}: reconfiguring tasks, from {} to {} task(s)",
                    connector,
                    tasks.displayConfigs().size(),
                    taskConfigs.size());
            tasks.start(instance, displayConfigs);
        }
    }

    /** Returns how long the values of its variables are valid, or empty if they are not reloaded. */
    OptionalLong timeToLiveMs() {
        return instance.config().reloads() && resolved.ttlMs() < Long.MAX_VALUE
                ? OptionalLong.of(Math.max(MIN_TTL_MS, resolved.ttlMs()))
                : OptionalLong.empty();
    }

    /** Warns only of unknown settings that resemble a known one. Others may be passed on, to a driver for example. */
    void warnAboutUnknownSettings() throws InterruptedException {
        String before = settingsWarning;
        String misspelled = instance.unknownSettings().stream()
                .filter(setting -> setting.meant() != null)
                .map(UnknownSettings.Unknown::toString)
                .collect(Collectors.joining(", "));
        settingsWarning = misspelled.isEmpty() ? "" : "its class does not define " + misspelled;
        if (!settingsWarning.isEmpty() && !settingsWarning.equals(before)) {
            LOG.warn("connector {}: {}", connector, settingsWarning);
        }
    }

    /** Registers the stored tasks without running them. */
    void parkTasks() {
        tasks.park(configs.tasks(connector));
    }

    /** Removes all tasks, including their stored configurations. */
    void removeTasks() throws InterruptedException {
        try {
            configs.putTasks(connector, List.of());
        } catch (ConnectException e) {
            LOG.warn(
                    "connector {} is stopped, but its task configurations could not be removed: {}",
                    connector,
                    e.getMessage());
        }
        tasks.park(List.of());
    }

    boolean hasPauseHook() {
        return pauseHook != PausedConnectorHook.NONE;
    }

    /** @param hook runs until the next {@link #stop} */
    void setPauseHook(PausedConnectorHook hook) {
        pauseHook = hook;
        if (hook.provided() != null) {
            use(hook.provided());
        }
    }

    /** Releases the thread that is waiting for a call into the instance. */
    void abandonCall() {
        calls.abandon();
    }

    /** Stops the instance. Its tasks keep running. */
    void stopInstance() throws InterruptedException {
        ConnectorInstance stopped = instance;
        instance = null;
        if (stopped != null) {
            stopped.stop();
        }
    }

    /** Stops everything and releases the plugins. */
    void stop() throws InterruptedException {
        tasks.stop();
        stopInstance();
        pauseHook.stop(connector);
        pauseHook = PausedConnectorHook.NONE;
        plugins.clear();
    }
}
