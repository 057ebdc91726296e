package io.millrace.cdc;

import io.millrace.database.postgres.PostgresPublication;
import io.millrace.database.postgres.ReplicationSlot;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices when a task's publication is dropped or loses a table, which the stream does not show. It belongs to the
 * task, because the connector's {@link SlotMonitor} may run on another node.
 */
final class PublicationWatch {

    private static final Logger LOG = LoggerFactory.getLogger(PublicationWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A table's number changes with its entry and with the publication's options, also if that is undone. */
    private static final String VERSIONS = """
        SELECT prrelid, r.oid::bigint + p.xmin::text::bigint, nspname, relname FROM pg_publication p JOIN pg_publication_rel r ON prpubid = p.oid
          JOIN pg_class c ON c.oid = prrelid JOIN pg_namespace n ON n.oid = relnamespace WHERE pubname = ?\
        """;

    private PublicationWatch() {}

    /** Runs until the latch is released. */
    static void run(RunningCapture running, Supplier<Preparation.Prepared> prepared, CountDownLatch stopping) {
        Map<Long, Long> versions = new HashMap<>();
        try {
            // What the task starts from. A snapshot may put off the first check for long.
            Optional.ofNullable(prepared.get()).ifPresent(first -> recordVersions(running, first, versions));
            while (!stopping.await(INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
                if (running.isStreaming()) {
                    check(running, prepared.get(), versions);
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Before PostgreSQL 18, a dropped publication also ends the stream. False if the server does not answer. */
    static boolean isDropped(Preparation.Prepared prepared) {
        try (Sql sql = CaptureConfig.connect(prepared.debezium())) {
            return !Publication.of(sql, prepared.debezium().get("publication.name"))
                    .state()
                    .exists();
        } catch (SQLException _) {
            return false;
        }
    }

    private static void recordVersions(
            RunningCapture running, Preparation.Prepared prepared, Map<Long, Long> versions) {
        try (Sql sql = CaptureConfig.connect(prepared.debezium())) {
            checkVersions(sql, running, prepared.debezium().get("publication.name"), versions);
        } catch (SQLException | RuntimeException e) {
            LOG.debug("cannot read the publication; the first check will", e);
        }
    }

    private static void check(RunningCapture running, Preparation.Prepared prepared, Map<Long, Long> versions) {
        Map<String, String> properties = prepared.debezium();
        String name = properties.get("publication.name");
        try (Sql sql = CaptureConfig.connect(properties)) {
            Publication publication = Publication.of(sql, name);
            if (publication.state().exists()) {
                if (!prepared.published().isEmpty()) {
                    checkDefinition(running, publication.state(), properties);
                    checkVersions(sql, running, name, versions);
                }
                for (TableName table : prepared.published()) {
                    if (!publication.covered().contains(table)
                            && sql.text("SELECT to_regclass(?)", Engine.POSTGRESQL.quote(table)) != null) {
                        running.warnings()
                                .add(Warnings.rowsRemain("table " + table.quoted() + " left the publication"));
                        running.requestOwnerSnapshot(table);
                        running.requestRestart();
                    }
                }
            } else if (!prepared.published().isEmpty()) {
                // The restart applies on.slot.lost.
                running.requestRestart();
            } else if (ReplicationSlot.find(sql, properties.get("slot.name"))
                    .map(ReplicationSlot::reader)
                    .isPresent()) {
                running.fail(LostChanges.droppedPublication(name)
                        + "; create it again, restart the connector and run millrace capture snapshot");
            }
        } catch (SQLException | RuntimeException e) {
            // The task reports connection problems to the operator.
            LOG.debug("cannot check publication {}", name, e);
        }
    }

    private static void checkDefinition(
            RunningCapture running, PostgresPublication publication, Map<String, String> properties) {
        if (!publication.allOperations()
                && PublishedOperations.of(properties).clause().isEmpty()
                && !Boolean.parseBoolean(properties.get(CaptureConfig.SKIPS_TRUNCATE))) {
            running.warnings()
                    .add("its publication leaves changes out; run "
                            + publication.alter("SET (publish = 'insert, update, delete, truncate')")
                            + ", restart the connector and run millrace capture snapshot");
        }
    }

    /** @param versions by table, as of the last check */
    private static void checkVersions(Sql sql, RunningCapture running, String publication, Map<Long, Long> versions)
            throws SQLException {
        sql.each(
                VERSIONS,
                row -> {
                    Long before = versions.put(row.getLong(1), row.getLong(2));
                    if (before != null && before != row.getLong(2)) {
                        running.requestOwnerSnapshot(new TableName(row.getString(3), row.getString(4)));
                    }
                },
                publication);
    }
}
