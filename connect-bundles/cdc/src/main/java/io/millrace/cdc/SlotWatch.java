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
 * Periodically checks how much WAL a connector's slot retains, whether or not the connector is running. Reports it as a
 * metric, warns, and drops the slot above the configured limit. Also detects new and altered tables.
 */
final class SlotWatch implements AutoCloseable, MeterSource {

    private static final Logger LOG = LoggerFactory.getLogger(SlotWatch.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration LAST_READER = Duration.ofSeconds(10);
    private static final Duration PAUSED = Duration.ofSeconds(2);
    private static final Duration LOOK = Duration.ofMillis(100);
    private static final Meter KEPT = Meter.gauge("millrace_capture_slot_kept_bytes", "Bytes of WAL that a database server retains for a connector's replication slot.");

    /** A catalog fingerprint. It changes when a table is created or its columns, key or replica identity change. */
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
    // Used by the monitor thread only.
    private long told;
    private String catalogue = "";

    private SlotWatch(Map<String, String> properties, Duration pause) {
        this.properties = properties;
        this.connector = CaptureConfig.name(properties).connector();
        this.limits = SlotLimits.of(properties);
        this.pause = pause;
        this.silent = new SilentChanges(properties);
        this.thread = Thread.ofVirtual().name("capture-slot-monitor-" + connector).unstarted(this::watch);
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
                // The task reports connection problems to the operator.
                LOG.debug("cannot check the replication slot of connector {}", connector, e);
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
            LOG.warn("replication slot {} of connector {} retains {} of WAL on {}{}", slot.get().name(), connector, SlotLimits.size(kept), Sql.address(properties),
                    RunningCapture.find(connector).isPresent() ? ": the connector is paused, or cannot keep up with the changes" : ": the connector is not running; start it or delete it");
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

    /** Handles tables that match the settings and were created or altered since the task started. */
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
                running.warnings().add("the replica identity of " + unfit + " was changed while it was captured; downstream copies may have lost a row, so compare them with the source");
                running.outdate();
                catalogue = "";
            } else if (!missing.isEmpty()) {
                publication.requireRights(connection, selection, publication.changes(selection, true));
                LOG.info("connector {} starts capturing new tables {}", connector, missing.stream().map(table -> table.name().quoted()).toList());
                running.outdate();
                // The task may be starting right now with the old set of tables, so check again.
                catalogue = "";
            } else if (silent.look(connection, running, publication, selection)) {
                catalogue = "";
            }
        } catch (ConnectException e) {
            LOG.debug("connector {} cannot apply changes to its set of tables", connector, e);
            if (ServerCheck.hasUncoveredKey(connection, publication)) {
                // The restart fails with the table's name instead of sending wrong keys.
                running.outdate();
            } else {
                running.warnings().conditions(List.of("cannot follow schema changes: " + e.getMessage()));
            }
        }
    }

    private void drop(Connection connection, ReplicationSlot slot) throws SQLException {
        String why = "replication slot " + slot.name() + " retained " + SlotLimits.size(slot.kept()) + " of WAL, more than " + CaptureConfig.DROP_BYTES + " allows";
        LOG.error("connector {}: {}; dropping the slot", connector, why);
        RunningCapture.find(connector).ifPresent(running -> running.fail(why));
        long begin = System.nanoTime();
        // The task may have restarted meanwhile with a new slot of the same name.
        for (Optional<ReplicationSlot> now = Optional.of(slot); now.isPresent() && limits.exceeded(now.get().kept()); now = ReplicationSlot.find(connection, slot.name())) {
            if (now.get().reader() == null) {
                ReplicationSlot.drop(connection, slot.name());
            } else if (System.nanoTime() - begin > LAST_READER.toNanos()) {
                LOG.error("connector {}: cannot drop replication slot {}, because it is in use by {}", connector, slot.name(), now.get().reader());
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
