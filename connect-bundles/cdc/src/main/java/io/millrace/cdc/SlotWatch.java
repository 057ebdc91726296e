package io.millrace.cdc;

import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.millrace.api.metrics.Meter;
import io.millrace.api.metrics.MeterSource;
import io.millrace.api.metrics.Meters;
import io.millrace.api.metrics.Tags;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.connect.errors.ConnectException;
import org.osgi.framework.Bundle;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Looks every few seconds how much of the server's log a connector's slot keeps, whether or not the connector runs: tells of it, warns, and drops the slot beyond
 * the user's limit. On the way it notices tables that have come.
 */
final class SlotWatch implements AutoCloseable, MeterSource {

    private static final Logger LOG = LoggerFactory.getLogger(SlotWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration LAST_READER = Duration.ofSeconds(10);
    private static final Duration PAUSED = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Meter KEPT = Meter.gauge("millrace_capture_slot_kept_bytes", "Log that a database server keeps on its disk for a connector's replication slot.");

    /** Another text whenever a table has come, has other columns, or has got what it takes to be captured. */
    private static final String CATALOGUE = """
            SELECT concat_ws(' ', count(*), max(oid::bigint), count(*) FILTER (WHERE relreplident <> 'd'), (SELECT count(*) FROM pg_index WHERE indisprimary),
                (SELECT sum(indexrelid::bigint) FROM pg_index WHERE indisreplident), (SELECT sum(inhrelid::bigint) FROM pg_inherits), sum(hashtext(relname || relreplident::text)::bigint),
              (SELECT sum(hashtext(attname || ' ' || atttypid || ' ' || atttypmod)::bigint) FROM pg_attribute WHERE attrelid >= 16384 AND attnum > 0 AND NOT attisdropped))
            FROM pg_class WHERE relkind IN ('r', 'p') AND relpersistence = 'p'""";

    private final Map<String, String> properties;
    private final String connector;
    private final SlotLimits limits;
    private final Duration pause;
    private final SilentChanges silent;
    private final Thread thread;
    private final ServiceRegistration<MeterSource> meters;
    private volatile long kept;
    // Of the thread.
    private long told;
    private String catalogue = "";

    private SlotWatch(Map<String, String> properties, Duration pause) {
        this.properties = properties;
        this.connector = CaptureConfig.name(properties).connector();
        this.limits = SlotLimits.of(properties);
        this.pause = pause;
        this.silent = new SilentChanges(properties);
        this.thread = Thread.ofVirtual().name("capture-watch-" + connector).unstarted(this::watch);
        Bundle bundle = FrameworkUtil.getBundle(SlotWatch.class);
        this.meters = bundle == null || bundle.getBundleContext() == null ? null : bundle.getBundleContext().registerService(MeterSource.class, this, null);
    }

    static SlotWatch start(Map<String, String> properties) {
        return start(properties, PAUSE);
    }

    static SlotWatch start(Map<String, String> properties, Duration pause) {
        SlotWatch watch = new SlotWatch(properties, pause);
        watch.thread.start();
        return watch;
    }

    private void watch() {
        while (!Thread.currentThread().isInterrupted()) {
            try (PostgresConnection opened = Sql.connect(properties)) {
                while (true) {
                    look(opened.connection());
                    Thread.sleep(pause);
                }
            } catch (InterruptedException _) {
                return;
            } catch (SQLException | RuntimeException e) {
                // Whoever runs the connector is told by its task.
                LOG.debug("the slot of connector {} cannot be looked at", connector, e);
            }
            try {
                Thread.sleep(pause);
            } catch (InterruptedException _) {
                return;
            }
        }
    }

    private void look(Connection connection) throws SQLException {
        Optional<ReplicationSlot> slot = ReplicationSlot.find(connection, properties.get("slot.name"));
        kept = slot.map(ReplicationSlot::kept).orElse(0L);
        if (limits.exceeded(kept)) {
            drop(connection, slot.get());
        } else if (limits.worthTelling(kept, told)) {
            told = kept;
            LOG.warn("replication slot {} of connector {} keeps {} of the server's log at {} on its disk{}", slot.get().name(), connector, SlotLimits.size(kept), Sql.address(properties),
                    RunningCapture.find(connector).isPresent() ? ": the connector is paused, or changes come faster than they are read" : ": the connector does not run; start it or delete it");
        } else if (kept < limits.warn() / 2) {
            told = 0;
        }
        Optional<RunningCapture> running = RunningCapture.find(connector);
        if (running.isPresent() && CaptureConfig.publishes(properties)) {
            String now = Sql.text(connection, CATALOGUE);
            if (!now.equals(catalogue)) {
                catalogue = now;
                lookForTables(connection, running.get());
            }
        }
    }

    /** Tables that the settings take in, and that were made since the capture began. */
    private void lookForTables(Connection connection, RunningCapture running) throws SQLException {
        Publication publication = Publication.of(connection, properties.get("publication.name"));
        if (!publication.exists() || !CaptureConfig.ownsPublication(properties)) {
            catalogue = CaptureConfig.ownsPublication(properties) ? "" : catalogue;
            return;
        }
        try {
            Selection selection = ServerCheck.selection(connection, properties, publication);
            List<Table> missing = selection.tables().stream().filter(table -> !publication.covered().contains(table.name())).toList();
            running.warnings().conditions(selection.warnings());
            List<Table.Name> unfit = selection.leftOut().keySet().stream().filter(publication.listed()::contains).toList();
            if (!unfit.isEmpty() && publication.changeable()) {
                running.warnings().add("the replica identity of " + unfit + " was changed while it was captured; compare its copies, which may have lost a row");
                running.outdate();
                catalogue = "";
            } else if (!missing.isEmpty()) {
                publication.requireRights(connection, selection, publication.changes(selection, true));
                LOG.info("connector {} takes in {}, which has come", connector, missing.stream().map(table -> table.name().quoted()).toList());
                running.outdate();
                // It may have been beginning at this moment, with the tables of before.
                catalogue = "";
            } else if (silent.look(connection, running, publication, selection)) {
                catalogue = "";
            }
        } catch (ConnectException e) {
            LOG.debug("connector {} cannot take in what has come", connector, e);
            if (ServerCheck.hasUncoveredKey(connection, publication)) {
                // The task's new start names the table, and fails rather than send wrong keys.
                running.outdate();
            } else {
                running.warnings().conditions(List.of("changes of the tables are not followed: " + e.getMessage()));
            }
        }
    }

    private void drop(Connection connection, ReplicationSlot slot) throws SQLException {
        String why = "replication slot " + slot.name() + " kept " + SlotLimits.size(slot.kept()) + " of the server's log, more than " + CaptureConfig.DROP_BYTES + " allows";
        LOG.error("connector {}: {}; it is dropped", connector, why);
        RunningCapture.find(connector).ifPresent(running -> running.fail(why));
        long begin = System.nanoTime();
        // The task may have begun anew meanwhile, with another slot of the name.
        for (Optional<ReplicationSlot> now = Optional.of(slot); now.isPresent() && limits.exceeded(now.get().kept()); now = ReplicationSlot.find(connection, slot.name())) {
            if (now.get().reader() == null) {
                ReplicationSlot.drop(connection, slot.name());
            } else if (System.nanoTime() - begin > LAST_READER.toNanos()) {
                LOG.error("connector {}: replication slot {} cannot be dropped, for {} reads from it", connector, slot.name(), now.get().reader());
                return;
            } else {
                if (System.nanoTime() - begin > PAUSED.toNanos()) {
                    RunningCapture.find(connector).ifPresent(RunningCapture::stopReading);
                }
                LockSupport.parkNanos(LOOK.toNanos());
            }
        }
    }

    @Override
    public void tell(Meters all) {
        all.gauge(KEPT, Tags.of("connector", connector), () -> kept);
    }

    @Override
    public void close() {
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(2));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        if (meters != null) {
            meters.unregister();
        }
    }
}
