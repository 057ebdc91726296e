package io.millrace.cdc.copy;

import io.millrace.cdc.copy.apply.CopySettings;
import io.millrace.cdc.copy.apply.Preflight;
import io.millrace.cdc.copy.apply.StateStore;
import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.postgres.PostgresDatabase;
import io.millrace.database.plugin.Drivers;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a database: see {@code docs/build/copy.md}. The runtime's {@code /copies} routes and {@code millrace copy} work with
 * connectors of this class.
 */
public final class CopyConnector extends SourceConnector {

    private static final Logger LOG = LoggerFactory.getLogger(CopyConnector.class);

    private Map<String, String> properties = Map.of();

    @Override
    public void start(Map<String, String> configs) {
        CopyConfig.of(configs);
        properties = Map.copyOf(configs);
    }

    @Override
    public Class<? extends Task> taskClass() {
        return CopyTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return Stream.of(CopyTask.READER, CopyTask.WRITER)
                .map(role -> {
                    Map<String, String> config = new HashMap<>(properties);
                    config.put(CopyConfig.ROLE, role);
                    return config;
                })
                .toList();
    }

    @Override
    public void stop() {
        Drivers.deregister();
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef(CopyConfig.DEFINITION);
    }

    @Override
    public Config validate(Map<String, String> configs) {
        Map<String, ConfigValue> values = CopyConfig.DEFINITION.validateAll(configs);
        if (values.values().stream().allMatch(value -> value.errorMessages().isEmpty())) {
            try {
                Preflight.of(CopyConfig.of(configs).settings(), false)
                        .problems()
                        .forEach(values.get(CopyConfig.SOURCE)::addErrorMessage);
            } catch (ConfigException e) {
                values.get(CopyConfig.SOURCE).addErrorMessage(e.getMessage());
            } finally {
                Drivers.deregister();
            }
        }
        return new Config(List.copyOf(values.values()));
    }

    /** Runs the checks of {@link #validate} for a new copy, and also returns the warnings and the tables. */
    public Map<String, Object> connectorCheck(Map<String, String> configs) {
        try {
            Preflight found = Preflight.of(CopyConfig.of(configs).settings(), true);
            return Map.of("problems", found.problems(), "warnings", found.warnings(), "tables", found.tables());
        } finally {
            Drivers.deregister();
        }
    }

    /** Returns the source and the target as {@code host:port/database}. */
    public List<String> connectorDatabases(Map<String, String> configs) {
        CopySettings settings = CopyConfig.of(configs).settings();
        return Stream.of(settings.source(), settings.target())
                .map(database -> database.displayUrl().replaceFirst("^\\w+://", ""))
                .toList();
    }

    /**
     * Returns the copy's figures for {@code GET /pipeline}, at once and without quoting rows.
     *
     * @param configs has only the name
     */
    public Map<String, Object> connectorProgress(Map<String, String> configs) {
        String name = configs.get("name");
        Map<String, Object> progress = new HashMap<>(Map.of("topic", CopyConfig.topic(name)));
        RunningCopy.find(name).ifPresent(copy -> progress.putAll(copy.progress()));
        return progress;
    }

    public Map<String, Object> connectorDetails(Map<String, String> configs) {
        CopyConfig config = CopyConfig.of(configs);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("name", config.name());
        details.put("source", config.settings().source().displayUrl());
        details.put("target", config.settings().target().displayUrl());
        details.putAll(RunningCopy.find(config.name())
                .orElseGet(() -> new RunningCopy(config.name()))
                .status());
        return details;
    }

    /**
     * Starts {@code {"type": "verify"}}, {@code repair} or {@code cutover}; the details show the result under
     * {@code operation}.
     */
    public Map<String, Object> connectorSignal(Map<String, String> configs, Map<String, Object> signal) {
        String name = CopyConfig.of(configs).name();
        return RunningCopy.find(name)
                .orElseThrow(() ->
                        new ConnectException("copy " + name + " is not running; see millrace copy status " + name))
                .start(signal);
    }

    /** Removes the slot, the publication, the topic and the copy's state. The copied tables remain. */
    public boolean connectorDeleted(Map<String, String> configs) {
        connectorCleanUp(configs);
        return true;
    }

    /** @return a map whose {@code warnings} list the objects that could not be removed */
    public Map<String, Object> connectorCleanUp(Map<String, String> configs) {
        CopyConfig config = CopyConfig.of(configs);
        CopySettings settings = config.settings();
        List<String> warnings = new ArrayList<>();
        try (Connections connections = new Connections()) {
            try (Source source = settings.source().openSource(settings.id(), connections)) {
                source.removeLog();
            } catch (SQLException e) {
                if (settings.source() instanceof PostgresDatabase) {
                    warnings.add("unless the copy was cut over, the source still has its slot, which retains WAL ("
                            + Sql.reason(e) + "); run SELECT pg_drop_replication_slot('" + settings.id()
                            + "'); DROP PUBLICATION " + settings.id());
                }
            }
            try (Target target = settings.target().openTarget(connections)) {
                new StateStore(target, settings.id()).delete();
                target.commit();
            } catch (SQLException e) {
                warnings.add("the target still has the state of " + settings.id() + ": " + Sql.reason(e));
            }
            CopyTopic.delete(config);
        } catch (ConnectException e) {
            warnings.add(e.getMessage());
        } finally {
            Drivers.deregister();
        }
        warnings.forEach(warning -> LOG.warn("copy {} was deleted, but {}", config.name(), warning));
        return Map.of("warnings", warnings);
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> config) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public String version() {
        return CopyTask.VERSION;
    }
}
