package io.millrace.jdbc;

import io.millrace.database.plugin.Drivers;
import io.millrace.jdbc.driver.Endpoint;
import io.millrace.jdbc.source.SourceConfig;
import io.millrace.jdbc.source.SqlErrors;
import io.millrace.jdbc.source.TableSearch;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the rows of tables, or of a query, into topics, and keeps polling for new rows. */
public final class JdbcSourceConnector extends SourceConnector {

    private static final Logger LOG = LoggerFactory.getLogger(JdbcSourceConnector.class);

    private final CountDownLatch stopping = new CountDownLatch(1);
    private Map<String, String> properties = Map.of();
    private SourceConfig config;
    private TableSearch search;
    /** The tables assigned to each task; null before the first assignment. */
    private volatile List<String> assignment;

    private volatile int taskCount = 1;

    @Override
    public void start(Map<String, String> settings) {
        properties = Map.copyOf(settings);
        config = new SourceConfig(settings);
        search = new TableSearch(config, new SourceConnections(config));
        if (!config.hasQuery()) {
            Thread.ofPlatform()
                    .daemon()
                    .name("jdbc-tables-" + settings.get("name"))
                    .start(this::watch);
        }
    }

    /** Polls for created and dropped tables. */
    private void watch() {
        boolean unreachable = false;
        try {
            while (!stopping.await(config.getLong("table.poll.interval.ms"), TimeUnit.MILLISECONDS)) {
                try {
                    List<String> found = search.find(taskCount);
                    if (assignment != null && !found.equals(assignment)) {
                        LOG.info("connector {}: the tables have changed", properties.get("name"));
                        context().requestTaskReconfiguration();
                    }
                    unreachable = false;
                } catch (SQLException e) {
                    if (!unreachable) {
                        LOG.warn(
                                "connector {}: cannot list the tables, will retry: {}",
                                properties.get("name"),
                                SqlErrors.describe(e));
                    }
                    unreachable = true;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public Class<? extends Task> taskClass() {
        return JdbcSourceTask.class;
    }

    /** Divides the tables among the tasks. With no tables, a single task reports the reason and waits. */
    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        if (config.hasQuery()) {
            return List.of(properties);
        }
        taskCount = maxTasks;
        List<String> found;
        try {
            found = search.find(maxTasks);
        } catch (SQLException e) {
            LOG.warn(
                    "connector {}: cannot list the tables, will retry: {}",
                    properties.get("name"),
                    SqlErrors.describe(e));
            found = List.of();
        }
        assignment = found;
        List<Map<String, String>> configs = new ArrayList<>();
        for (String tables : found.isEmpty() ? List.of("") : found) {
            Map<String, String> task = new HashMap<>(properties);
            task.put(SourceConfig.TABLES, tables);
            configs.add(task);
        }
        return configs;
    }

    @Override
    public void stop() {
        stopping.countDown();
        Drivers.deregister();
    }

    @Override
    public ConfigDef config() {
        return SourceConfig.DEFINITION;
    }

    /** Validates each setting, their combination, and that the database has the tables and columns they name. */
    @Override
    public Config validate(Map<String, String> settings) {
        Config config = super.validate(settings);
        SourceConnections connections = null;
        if (!hasErrors(config)) {
            SourceConfig parsed = new SourceConfig(settings);
            connections = new SourceConnections(parsed);
            try {
                connections.redactedUrl();
                parsed.problems().forEach((setting, problem) -> error(config, setting, problem));
            } catch (ConfigException e) {
                error(config, SourceConfig.URL, e.getMessage());
            }
            if (!hasErrors(config)) {
                validateAgainstDatabase(config, parsed, connections);
            }
        }
        hideSecrets(config, settings.get(SourceConfig.URL), connections);
        return config;
    }

    private static void validateAgainstDatabase(Config config, SourceConfig parsed, SourceConnections connections) {
        try {
            new TableSearch(parsed, connections)
                    .problems()
                    .forEach((setting, problem) -> error(config, setting, problem));
        } catch (SQLException e) {
            String login = connections.user().isEmpty() ? "" : " as " + connections.user();
            // Class 28 of SQLSTATE: invalid authorization.
            boolean authFailed = e.getSQLState() != null && e.getSQLState().startsWith("28");
            error(
                    config,
                    SourceConfig.URL,
                    "cannot read from " + connections.redactedUrl() + login + ": " + SqlErrors.describe(e)
                            + (authFailed ? "; correct connection.user or connection.password" : ""));
        }
    }

    private static boolean hasErrors(Config config) {
        return config.configValues().stream()
                .anyMatch(value -> !value.errorMessages().isEmpty());
    }

    /** The validation response echoes every value, and the connection URL may contain a password. */
    private static void hideSecrets(Config config, String url, SourceConnections connections) {
        if (url != null
                && (url.indexOf('@') >= 0 || url.toLowerCase(Locale.ROOT).contains("password"))) {
            String redacted = connections == null || hasErrors(config) ? null : connections.redactedUrl();
            config.configValues().stream()
                    .filter(value -> value.name().equals(SourceConfig.URL))
                    .forEach(value -> value.value(redacted));
        }
    }

    private static void error(Config config, String name, String message) {
        config.configValues().stream()
                .filter(value -> value.name().equals(name))
                .forEach(value -> value.addErrorMessage(message));
    }

    /** Exactly-once needs a storable row position. In {@code bulk} mode a table without a primary key starts over. */
    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> settings) {
        return "bulk".equalsIgnoreCase(settings.get("mode"))
                ? ExactlyOnceSupport.UNSUPPORTED
                : ExactlyOnceSupport.SUPPORTED;
    }

    /** Each poll returns a whole page, after which the runtime may commit a transaction. */
    @Override
    public ConnectorTransactionBoundaries canDefineTransactionBoundaries(Map<String, String> settings) {
        return ConnectorTransactionBoundaries.UNSUPPORTED;
    }

    /** Found by name by the Millrace runtime. */
    public List<String> connectorDatabases(Map<String, String> settings) {
        return List.of(new Endpoint(SourceConfig.URL, settings.get(SourceConfig.URL), "", "").location());
    }

    @Override
    public String version() {
        return Database.version();
    }
}
