package io.millrace.cdc;

import io.debezium.connector.postgresql.PostgresConnector;
import io.millrace.api.capture.CaptureOwner;
import io.millrace.cdc.type.ReleasedForms;
import io.millrace.database.plugin.Cluster;
import io.millrace.database.plugin.Drivers;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.source.ConnectorTransactionBoundaries;
import org.apache.kafka.connect.source.ExactlyOnceSupport;
import org.apache.kafka.connect.source.SourceConnector;

/**
 * Captures the tables of a PostgreSQL database into topics {@code <topic.prefix>.<schema>.<table>}, with Debezium. Positions are ordinary source
 * offsets, so that the runtime commits them in one transaction with the records.
 */
public final class CdcSourceConnector extends SourceConnector {

    private static final String HOST = "database.hostname";

    private final PostgresConnector debezium = new PostgresConnector();
    private Map<String, String> properties = Map.of();
    private String url;
    private SlotMonitor watch;

    @Override
    public void start(Map<String, String> given) {
        // The server is the task's business, which waits for it where it is away.
        properties = CaptureConfig.toDebezium(given, Cluster.id());
        url = given.get(CaptureConfig.URL);
        debezium.initialize(context());
        debezium.start(properties);
        watch = CaptureConfig.streams(properties) ? SlotMonitor.start(properties) : null;
    }

    @Override
    public Class<? extends Task> taskClass() {
        return CdcSourceTask.class;
    }

    /** Logical decoding has one reader per slot: always one task. */
    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        Map<String, String> task = new HashMap<>(properties);
        if (url != null && task.containsKey(CaptureOwner.URL_HAS_VARIABLES)) {
            task.remove("database.password");
            task.put(CaptureConfig.URL, url);
        }
        return List.of(task);
    }

    @Override
    public void stop() {
        if (watch != null) {
            watch.close();
        }
        debezium.stop();
        Drivers.deregister();
    }

    /**
     * Takes away what the connector made on the server; Millrace calls it once the connector is deleted for good.
     *
     * @return whether the stored position is of no use any more
     */
    public boolean connectorDeleted(Map<String, String> given) {
        Map<String, String> deleted = CaptureConfig.toDebezium(given, Cluster.id());
        Removal.of(deleted);
        Drivers.deregister();
        return CaptureConfig.ownsSlot(deleted) && !CaptureConfig.keepsOnDelete(deleted);
    }

    /**
     * Looks after the replication slot of a connector that is stopped or paused, for which the server keeps its log all the same.
     *
     * @return ends it
     */
    public AutoCloseable connectorRests(Map<String, String> given) {
        Map<String, String> resting = CaptureConfig.toDebezium(given, Cluster.id());
        return CaptureConfig.streams(resting) ? SlotMonitor.start(resting) : () -> { };
    }

    /** Found by name by the Millrace runtime. */
    public List<String> connectorDatabases(Map<String, String> given) {
        return List.of(CaptureConfig.address(CaptureConfig.toDebezium(given, Cluster.id())));
    }

    /** What the connector captures, what it has made on the server, what its task does and what it was last told by Debezium. */
    public Map<String, Object> connectorDetails(Map<String, String> given) {
        return ConnectorDetails.of(CaptureConfig.toDebezium(given, Cluster.id()));
    }

    /**
     * Has a running task do something, by one of Debezium's signals.
     *
     * @param signal {@code {"type": "execute-snapshot", "data": {"data-collections": ["public.orders"]}}}
     * @return the signal's id
     */
    public Map<String, Object> connectorSignal(Map<String, String> given, Map<String, Object> signal) {
        return Signal.send(CaptureConfig.toDebezium(given, Cluster.id()), signal);
    }

    /**
     * Tables that the settings match and that are not captured all the same, one a line with the reason.
     *
     * @throws ConnectException if the server cannot be asked
     */
    public List<String> leftOut(Map<String, String> given) {
        return ServerCheck.leftOut(CaptureConfig.toDebezium(given, Cluster.id()));
    }

    @Override
    public ConfigDef config() {
        ConfigDef all = new ConfigDef(CaptureConfig.OWN);
        debezium.config().configKeys().forEach((name, key) -> {
            if (!all.names().contains(name)) {
                all.define(key);
            }
        });
        return all;
    }

    @Override
    public Config validate(Map<String, String> given) {
        Map<String, String> translated;
        try {
            translated = CaptureConfig.toDebezium(given, Cluster.id());
        } catch (ConfigException e) {
            ConfigValue url = new ConfigValue(CaptureConfig.URL);
            url.addErrorMessage(e.getMessage());
            return new Config(List.of(url));
        }
        Map<String, ConfigValue> own = CaptureConfig.OWN.validateAll(given);
        List<ConfigValue> values = new ArrayList<>(debezium.validate(translated).configValues());
        values.addAll(own.values());
        // Debezium tells there what is wrong with the server, also of those who have not written this option.
        ConfigValue host = values.stream().filter(value -> value.name().equals(HOST)).findFirst().orElseThrow();
        ConfigValue address = given.getOrDefault(CaptureConfig.URL, "").isBlank() ? host : own.get(CaptureConfig.URL);
        List<String> told = translated.getOrDefault(HOST, "").isBlank() ? List.of() : List.copyOf(host.errorMessages());
        host.errorMessages().removeAll(told);
        if (values.stream().allMatch(value -> value.errorMessages().isEmpty())) {
            ServerCheck.Finding finding = ServerCheck.of(translated);
            finding.problem().ifPresentOrElse(address::addErrorMessage, () -> told.forEach(address::addErrorMessage));
            own.get(CaptureConfig.CHANGES).value(String.join("\n", finding.changes()));
        }
        return new Config(values);
    }

    @Override
    public ExactlyOnceSupport exactlyOnceSupport(Map<String, String> connectorConfig) {
        return ExactlyOnceSupport.SUPPORTED;
    }

    @Override
    public ConnectorTransactionBoundaries canDefineTransactionBoundaries(Map<String, String> connectorConfig) {
        return ConnectorTransactionBoundaries.UNSUPPORTED;
    }

    @Override
    public String version() {
        return ReleasedForms.VERSION;
    }
}
