package io.millrace.cdc;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.database.postgres.PostgresServer;
import io.millrace.database.postgres.PostgresTable;
import io.millrace.database.postgres.PostgresTables;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends a Debezium signal to a running task. Tables can be named in any form that {@code tables} accepts. */
final class Signal {

    private static final Logger LOG = LoggerFactory.getLogger(Signal.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TABLES = "data-collections";
    private static final String CONDITIONS = "additional-conditions";
    private static final Set<String> TYPES =
            Set.of("execute-snapshot", "stop-snapshot", "pause-snapshot", "resume-snapshot", "log");
    /** The current LSN. The WAL up to it contains every schema change that queries can see now. */
    private static final String CURRENT_LSN =
            "SELECT (CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END -"
                    + " '0/0'::pg_lsn)::text";

    private static final Duration HEARTBEAT_INTERVAL = Duration.ofMillis(300);

    private Signal() {}

    /**
     * @throws ConfigException if the signal is invalid
     * @throws ConnectException if no task can process it
     */
    static Map<String, Object> send(Map<String, String> properties, Map<String, Object> signal) {
        return send(properties, signal, true);
    }

    /** @param repairs whether a snapshot may find rows that the topics lack */
    static Map<String, Object> send(Map<String, String> properties, Map<String, Object> signal, boolean repairs) {
        String type = String.valueOf(signal.getOrDefault("type", "execute-snapshot"));
        if (!TYPES.contains(type)) {
            throw new ConfigException("unknown signal type " + type + "; use one of "
                    + TYPES.stream().sorted().collect(Collectors.joining(", ")));
        }
        Object rawData = signal.getOrDefault("data", Map.of());
        if (!(rawData instanceof Map<?, ?> fields)) {
            throw new ConfigException("data must be an object, such as {\"data-collections\": [\"public.orders\"]}");
        }
        Map<Object, Object> data = new LinkedHashMap<>(fields);
        CaptureName name = CaptureConfig.name(properties);
        RunningCapture running = RunningCapture.find(name.connector())
                .orElseThrow(() ->
                        new ConnectException("connector " + name.connector() + " has no running task; start it first"));
        try (Sql sql = CaptureConfig.connect(properties)) {
            long lsn = 0;
            if (type.equals("execute-snapshot")) {
                lsn = Long.parseLong(sql.text(CURRENT_LSN));
                data.putIfAbsent("type", "incremental");
                Selection selection =
                        ServerCheck.selection(sql, properties, Publication.of(sql, properties.get("publication.name")));
                List<TableName> tables = tables(data.get(TABLES), selection, PostgresTables.of(sql), properties);
                if (repairs) {
                    tables.forEach(running::requestOwnerSnapshot);
                }
                // Debezium takes the first condition for a table, so the user's come first.
                List<Object> conditions = new ArrayList<>(
                        data.get(CONDITIONS) instanceof List<?> userConditions ? userConditions : List.of());
                if (conditions.addAll(
                        ParentOnlyQuery.conditions(selection.tables()).toList())) {
                    data.put(CONDITIONS, conditions);
                }
                data.put(TABLES, tables.stream().map(TableName::pattern).toList());
            }
            String id = running.signal(type, JSON.writeValueAsString(data), lsn);
            Thread.ofVirtual()
                    .name("capture-snapshot-heartbeats-" + name.connector())
                    .start(() -> writeHeartbeats(properties, running));
            return Map.of("id", id, "type", type);
        } catch (SQLException e) {
            throw new ConnectException("cannot query " + CaptureConfig.address(properties) + ": " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            throw new ConfigException("data cannot be serialized as JSON: " + e.getMessage());
        }
    }

    private static List<TableName> tables(
            Object requested, Selection selection, PostgresTables all, Map<String, String> properties) {
        List<TableName> captured =
                selection.tables().stream().map(PostgresTable::name).toList();
        if (requested == null) {
            return captured;
        }
        String list = requested instanceof List<?> names
                ? names.stream().map(String::valueOf).collect(Collectors.joining(","))
                : requested.toString();
        Set<TableName> named =
                TableList.of(list, properties.get("database.dbname"), all).named();
        for (TableName table : named) {
            if (!captured.contains(table)) {
                throw new ConfigException("table " + table.quoted()
                        + " is not captured by this connector; add it to the tables setting, which also takes"
                        + " a snapshot of it");
            }
        }
        if (named.isEmpty()) {
            throw new ConfigException(TABLES + " matches no table; omit it to select all captured tables");
        }
        return List.copyOf(named);
    }

    /**
     * Writes heartbeats while the snapshot runs. Debezium reads the next chunk only when it receives a change, so on an
     * idle server it would wait for each regular heartbeat.
     */
    private static void writeHeartbeats(Map<String, String> properties, RunningCapture running) {
        try (Sql sql = CaptureConfig.connect(properties)) {
            if (PostgresServer.read(sql).standby()) {
                return;
            }
            int minHeartbeats = 20;
            for (int i = 0; i < minHeartbeats || running.hasIncrementalSnapshot(); i++) {
                sql.execute(CaptureConfig.HEARTBEAT_QUERY);
                Thread.sleep(HEARTBEAT_INTERVAL);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (SQLException | ConnectException e) {
            LOG.debug(
                    "cannot write heartbeats to {}; the incremental snapshot continues with the next change",
                    CaptureConfig.address(properties),
                    e);
        }
    }
}
