package io.millrace.cdc;

import io.millrace.database.postgres.ReplicationSlot;
import io.millrace.database.sql.Engine;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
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

    private PublicationWatch() {}

    /** Runs until the latch is released. */
    static void run(RunningCapture running, Supplier<Preparation.Prepared> prepared, CountDownLatch stopping) {
        try {
            while (!stopping.await(INTERVAL.toSeconds(), TimeUnit.SECONDS)) {
                if (running.isStreaming()) {
                    check(running, prepared.get());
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

    private static void check(RunningCapture running, Preparation.Prepared prepared) {
        Map<String, String> properties = prepared.debezium();
        String name = properties.get("publication.name");
        try (Sql sql = CaptureConfig.connect(properties)) {
            Publication publication = Publication.of(sql, name);
            if (publication.state().exists()) {
                for (TableName table : prepared.published()) {
                    if (!publication.covered().contains(table)
                            && sql.text("SELECT to_regclass(?)", Engine.POSTGRESQL.quote(table)) != null) {
                        running.warnings()
                                .add(Warnings.rowsRemain("table " + table.quoted() + " left the publication"));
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
}
