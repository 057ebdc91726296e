package io.millrace.cdc.binlog;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.plugin.PluginScope;
import io.millrace.cdc.type.ReleasedForms;
import io.millrace.database.plugin.Cluster;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Captures the changes of a MariaDB or MySQL server with Debezium's connector, which is a separate plugin. Only
 * {@code database.url}, {@code tables} and {@code topic.prefix} are needed.
 */
public final class BinlogSourceConnector extends SourceConnector {

    private static final Logger LOG = LoggerFactory.getLogger(BinlogSourceConnector.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Set<String> SIGNALS =
            Set.of("execute-snapshot", "stop-snapshot", "pause-snapshot", "resume-snapshot", "log");
    private static final int ADMIN_TIMEOUT_SECONDS = 10;

    private Map<String, String> settings = Map.of();

    @Override
    public void start(Map<String, String> properties) {
        BinlogConfig.of(properties);
        settings = Map.copyOf(properties);
    }

    @Override
    public Class<? extends Task> taskClass() {
        return BinlogSourceTask.class;
    }

    /**
     * Returns one task, because a binlog is read sequentially. The task translates the settings itself: the result
     * contains the node's address, which changes with each start.
     */
    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return List.of(settings);
    }

    @Override
    public void stop() {
        // Only the task holds resources.
    }

    @Override
    public ConfigDef config() {
        return new ConfigDef(BinlogConfig.DEFINITION);
    }

    @Override
    public Config validate(Map<String, String> properties) {
        Map<String, ConfigValue> own = BinlogConfig.DEFINITION.validateAll(properties);
        List<ConfigValue> values = new ArrayList<>(own.values());
        if (own.get(BinlogConfig.URL).errorMessages().isEmpty()) {
            try {
                BinlogConfig config = BinlogConfig.of(properties);
                DebeziumPlugin plugin = DebeziumPlugin.of(ServerKind.of(config.url()));
                BinlogServer server = BinlogServer.query(plugin, config);
                server.checkPrerequisites(config);
                own.get(BinlogConfig.CHANGES)
                        .value(String.join(
                                "\n",
                                Stream.concat(server.changes(config).stream(), server.warnings(config).stream())
                                        .toList()));
                values.addAll(validateWithDebezium(plugin, config));
            } catch (ConfigException | ConnectException e) {
                own.get(BinlogConfig.URL).addErrorMessage(e.getMessage());
            }
        }
        return new Config(values);
    }

    private static List<ConfigValue> validateWithDebezium(DebeziumPlugin plugin, BinlogConfig config) {
        try (var _ = PluginScope.of(plugin.loader())) {
            return plugin.newInstance(plugin.kind().connectorClass(), SourceConnector.class)
                    .validate(config.debezium())
                    .configValues();
        }
    }

    /**
     * Deletes the connector's schema history topic. The runtime calls this after the connector is deleted.
     *
     * @return true, because the stored offset is no longer usable
     */
    public boolean connectorDeleted(Map<String, String> properties) {
        BinlogConfig config = BinlogConfig.of(properties);
        if (config.ownsHistory()) {
            String topic = BinlogConfig.historyTopic(config.connector());
            try (Admin admin = Admin.create(new HashMap<String, Object>(Cluster.clientSettings(config.connector())))) {
                admin.deleteTopics(List.of(topic)).all().get(ADMIN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
            } catch (ExecutionException | TimeoutException e) {
                LOG.warn(
                        "connector {} was deleted, but its schema history topic {} could not be deleted: {}",
                        config.connector(),
                        topic,
                        e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
        return true;
    }

    /** Describes the captured tables and the server. */
    public Map<String, Object> connectorDetails(Map<String, String> properties) {
        BinlogConfig config = BinlogConfig.of(properties);
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("database", config.server());
        details.put("task", BinlogSourceTask.find(config.connector()).isPresent() ? "runs" : "does not run");
        try {
            BinlogServer server = BinlogServer.query(DebeziumPlugin.of(ServerKind.of(config.url())), config);
            details.put(
                    "tables",
                    config.tables().isEmpty()
                            ? server.tables().stream()
                                    .filter(table -> config.url().database().isEmpty()
                                            || table.startsWith(config.url().database() + "."))
                                    .toList()
                            : config.tables());
            details.put("server", server.settings().variables());
            details.put("on_server", server.changes(config));
            details.put("warnings", server.warnings(config));
        } catch (ConnectException e) {
            details.put("problem", e.getMessage());
        }
        return details;
    }

    /**
     * Sends a Debezium signal to the running task.
     *
     * @param signal {@code {"type": "execute-snapshot", "data": {"data-collections": ["shop.orders"]}}}
     * @return the signal's id
     */
    public Map<String, Object> connectorSignal(Map<String, String> properties, Map<String, Object> signal) {
        BinlogConfig config = BinlogConfig.of(properties);
        String type = String.valueOf(signal.getOrDefault("type", "execute-snapshot"));
        if (!SIGNALS.contains(type)) {
            throw new ConfigException("unknown signal type " + type + "; use one of "
                    + String.join(", ", SIGNALS.stream().sorted().toList()));
        }
        if (!(signal.getOrDefault("data", Map.of()) instanceof Map<?, ?> fields)) {
            throw new ConfigException("data must be an object, such as {\"data-collections\": [\"shop.orders\"]}");
        }
        Map<Object, Object> data = new LinkedHashMap<>(fields);
        if (type.equals("execute-snapshot")) {
            data.putIfAbsent("type", "incremental");
            data.put("data-collections", tables(data.get("data-collections"), config));
        }
        BinlogSourceTask task = BinlogSourceTask.find(config.connector())
                .orElseThrow(() -> new ConnectException(
                        "connector " + config.connector() + " has no running task; start it first"));
        try {
            return Map.of("id", task.signal(type, JSON.writeValueAsString(data)), "type", type);
        } catch (JsonProcessingException e) {
            throw new ConfigException("data cannot be serialized as JSON: " + e.getMessage());
        }
    }

    private static List<String> tables(Object requested, BinlogConfig config) {
        if (requested == null) {
            return config.tables().isEmpty()
                    ? List.of((config.url().database().isEmpty()
                                    ? ".*"
                                    : config.url().database()) + "\\..*")
                    : config.tables();
        }
        return requested instanceof List<?> names
                ? names.stream().map(String::valueOf).toList()
                : Arrays.stream(requested.toString().split(","))
                        .map(String::strip)
                        .toList();
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> properties) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public ConnectorTransactionBoundaries canDefineTransactionBoundaries(Map<String, String> properties) {
        return ConnectorTransactionBoundaries.UNSUPPORTED;
    }

    /** Found by name by the Millrace runtime. */
    public List<String> connectorDatabases(Map<String, String> properties) {
        return List.of(BinlogConfig.of(properties).url().location());
    }

    @Override
    public String version() {
        return ReleasedForms.VERSION;
    }
}
