package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.postgres.Database;
import io.millrace.sql.postgres.SchemaDrift;
import io.millrace.sql.postgres.SinkDatabase;
import io.millrace.sql.postgres.SourceTables;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the changes in the databases of sources and sinks that no change event reports. Thread-safe. */
final class DatabaseWatch {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseWatch.class);
    /** In a warning of the CDC connector, this follows the cause of deletes that it has missed. */
    private static final String MISSED_DELETES = "; the server logs no deletes";

    /** A single check can fail because a connector is restarting or moving. */
    private static final int MAX_FAILURES = 2;

    /** @param drift by topic */
    private record Observation(Map<String, SchemaDrift> drift, Optional<String> problem) {}

    private final LocalRest rest;
    /** By the id of the source or sink. */
    private final Map<String, Observation> observations = new ConcurrentHashMap<>();

    /** Consecutive failed checks, by the same id. */
    private final Map<String, Integer> failures = new ConcurrentHashMap<>();

    DatabaseWatch(LocalRest rest) {
        this.rest = rest;
    }

    /** Keeps the last result if the database does not answer. */
    void check(CatalogEntry entry) {
        try {
            rest.get("connectors", entry.workerName(), "config").ifPresent(config -> {
                if (entry.kind() == ObjectKind.SOURCE) {
                    checkSource(entry, config);
                } else {
                    observations.put(entry.id(), new Observation(Map.of(), checkSink(entry, config)));
                }
            });
            failures.remove(entry.id());
        } catch (SqlException e) {
            if (failures.merge(entry.id(), 1, Integer::sum) == MAX_FAILURES) {
                LOG.warn("cannot check the database of {}: {}", entry.describe(), Secrets.mask(e.getMessage()));
            }
        }
    }

    /** A connector that is idle, or has an older connection, does not report this. */
    boolean isUnchecked(CatalogEntry entry) {
        return failures.getOrDefault(entry.id(), 0) >= MAX_FAILURES;
    }

    private void checkSource(CatalogEntry source, JsonNode config) {
        SourceTables tables = new SourceTables(source, config);
        Map<String, SchemaDrift> drift = tables.drift();
        Stream<String> missed = rest.get("connectors", source.workerName(), "status").stream()
                .flatMap(status -> status.at("/tasks/0/warnings").valueStream())
                .map(JsonNode::asText)
                .filter(warning -> warning.contains(MISSED_DELETES))
                .map(warning -> warning.substring(0, warning.indexOf(MISSED_DELETES))
                        + ", and its old rows remain; drop the source and create it again");
        observations.put(
                source.id(),
                new Observation(
                        drift,
                        Stream.concat(
                                        drift.values().stream()
                                                .map(SchemaDrift::ofTable)
                                                .filter(Objects::nonNull),
                                        missed)
                                .findFirst()));
        if (!tables.connectorChanges().isEmpty()) {
            rest.patchConnector(source.workerName(), tables.connectorChanges());
        }
    }

    /** Several nodes may refill a table at once, which is harmless only for rows with a key. */
    private Optional<String> checkSink(CatalogEntry sink, JsonNode config) {
        SinkDatabase target = SinkDatabase.ofConnector(config);
        String oid = target.oid();
        if (oid != null && oid.equals(config.path(Database.TABLE_OIDS).asText(oid))) {
            return Optional.empty();
        }
        RowFormat format = sink.dataflow().output();
        String lost = "its table was dropped or replaced";
        if (!format.isKeyed()) {
            return Optional.of(lost + "; empty the table, and drop the sink and create it again");
        } else if (rest.connectorStatus(sink.workerName()).state().matches("PAUSED|STOPPED")) {
            return Optional.of(lost + "; resume its connector to refill it");
        }
        try {
            rest.rewindConnector(sink.workerName(), () -> Map.of(Database.TABLE_OIDS, target.createTable(format)));
            LOG.warn("{}: {}, so it writes all rows again", sink.describe(), lost);
            return Optional.empty();
        } catch (SqlException e) {
            LOG.warn("{}: {}, and cannot be refilled: {}", sink.describe(), lost, Secrets.mask(e.getMessage()));
            return Optional.of(lost + ", and cannot be refilled; the node's log has the reason");
        }
    }

    void forgetAllExcept(Catalog catalog) {
        List<String> ids = Exprs.map(catalog.all(), CatalogEntry::id);
        observations.keySet().retainAll(ids);
        failures.keySet().retainAll(ids);
    }

    Optional<String> problem(CatalogEntry entry) {
        return Optional.ofNullable(entry.dataflow())
                .flatMap(this::drift)
                .or(() -> Optional.ofNullable(observations.get(entry.id())).flatMap(Observation::problem));
    }

    /** Whether a source's problem concerns only the readers of one table, which have their own. */
    boolean isAboutOneTable(CatalogEntry source, String problem) {
        return Stream.ofNullable(observations.get(source.id()))
                .flatMap(observation -> observation.drift.values().stream())
                .anyMatch(drift -> problem.equals(drift.ofTable()));
    }

    /** Returns why the dataflow must not read on. */
    Optional<String> drift(Dataflow dataflow) {
        return dataflow.reads()
                .flatMap(read -> drift(read.format().topic(), read.columns()).stream())
                .findFirst();
    }

    Optional<String> drift(String topic, List<Column> columns) {
        return observations.values().stream()
                .map(observation -> observation.drift.get(topic))
                .filter(Objects::nonNull)
                .flatMap(drift -> drift.affecting(columns).stream())
                .findFirst();
    }
}
