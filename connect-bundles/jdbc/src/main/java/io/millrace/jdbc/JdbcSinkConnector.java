package io.millrace.jdbc;

import io.millrace.jdbc.driver.Endpoint;
import io.millrace.jdbc.sink.SinkConfig;
import io.millrace.jdbc.sink.SinkConnections;
import io.millrace.jdbc.sink.SinkPipeline;
import io.millrace.jdbc.source.SqlErrors;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.Config;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigValue;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.sink.SinkConnector;

/** Writes topics into tables of a database. */
public final class JdbcSinkConnector extends SinkConnector {

    private Map<String, String> properties = Map.of();

    @Override
    public void start(Map<String, String> given) {
        properties = Map.copyOf(given);
    }

    @Override
    public Class<? extends Task> taskClass() {
        return JdbcSinkTask.class;
    }

    @Override
    public List<Map<String, String>> taskConfigs(int maxTasks) {
        return Collections.nCopies(maxTasks, properties);
    }

    @Override
    public void stop() {
        // The tasks own the connections.
    }

    @Override
    public ConfigDef config() {
        return SinkConfig.DEFINITION;
    }

    /** Besides each option alone: what fits together, and whether the database answers. */
    @Override
    public Config validate(Map<String, String> given) {
        Config config = super.validate(given);
        config.configValues().stream().filter(value -> value.name().equals(SinkConfig.URL) && value.value() != null).forEach(JdbcSinkConnector::hideSecrets);
        if (config.configValues().stream().anyMatch(value -> !value.errorMessages().isEmpty())) {
            return config;
        }
        SinkConfig parsed = new SinkConfig(given);
        parsed.problems().forEach((option, problem) -> error(config, option, problem));
        Endpoint endpoint = parsed.endpoint();
        try (Connection connection = SinkConnections.connect(parsed)) {
            if (!connection.isValid(5)) {
                error(config, SinkConfig.URL, "the database at " + endpoint.redactedUrl() + " does not respond");
            }
        } catch (SQLException e) {
            error(config, SinkConfig.URL, "cannot connect to " + endpoint.redactedUrl() + (endpoint.user().isEmpty() ? "" : " as " + endpoint.user()) + ": " + SqlErrors.describe(e));
        }
        return config;
    }

    /** The answer repeats every value. */
    private static void hideSecrets(ConfigValue url) {
        Endpoint endpoint = new Endpoint(url.name(), url.value().toString(), "", "");
        if (!url.errorMessages().isEmpty()) {
            url.value(null);
        } else if (endpoint.hasSecret()) {
            url.value(endpoint.redactedUrl());
        }
    }

    /** Whoever sets the offsets of the consumer group means them, whatever the database has. */
    @Override
    public boolean alterOffsets(Map<String, String> given, Map<TopicPartition, Long> offsets) {
        SinkPipeline.reset(given, offsets.keySet());
        return true;
    }

    private static void error(Config config, String name, String message) {
        for (ConfigValue value : config.configValues()) {
            if (value.name().equals(name)) {
                value.addErrorMessage(message);
            }
        }
    }

    /** Found by name by the Millrace runtime. */
    public List<String> connectorDatabases(Map<String, String> settings) {
        return List.of(new Endpoint(SinkConfig.URL, settings.get(SinkConfig.URL), "", "").location());
    }

    @Override
    public String version() {
        return Database.version();
    }
}
