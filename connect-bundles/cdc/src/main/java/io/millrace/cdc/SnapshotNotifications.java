package io.millrace.cdc;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.common.BaseSourceTask;
import io.debezium.pipeline.notification.Notification;
import io.debezium.pipeline.notification.channels.NotificationChannel;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Receives Debezium's notifications, such as the start and end of snapshots. Debezium creates one instance per task and
 * calls it on any thread.
 */
public final class SnapshotNotifications implements NotificationChannel {

    static final String NAME = "millrace";
    private static final int MAX_RECENT = 50;

    private final Deque<Map<String, Object>> recent = new ArrayDeque<>();
    private volatile boolean snapshotComplete;
    private volatile boolean initialSnapshotRunning = true;
    private volatile boolean incrementalSnapshotRunning;
    /** Whether a table scan failed. Debezium still reports the snapshot as completed. */
    private volatile boolean tableFailed;

    private final AtomicInteger completedSnapshots = new AtomicInteger();

    static SnapshotNotifications of(BaseSourceTask<?, ?> task) {
        return task.getNotificationChannels().stream()
                .filter(SnapshotNotifications.class::isInstance)
                .map(SnapshotNotifications.class::cast)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(
                        "META-INF/services does not list " + SnapshotNotifications.class.getName()));
    }

    boolean snapshotComplete() {
        return snapshotComplete;
    }

    /** Whether the initial snapshot is still running. */
    boolean isInitialSnapshotRunning() {
        return initialSnapshotRunning;
    }

    /** Whether an incremental snapshot is running. */
    boolean isIncrementalSnapshotRunning() {
        return incrementalSnapshotRunning;
    }

    /** Returns the number of incremental snapshots that completed without a failed table. */
    int completedSnapshots() {
        return completedSnapshots.get();
    }

    /** Returns recent notifications, newest first. */
    List<Map<String, Object>> recent() {
        synchronized (recent) {
            return List.copyOf(recent);
        }
    }

    /** Called each time Debezium starts or restarts the task. */
    @Override
    public void init(CommonConnectorConfig config) {
        snapshotComplete = false;
        incrementalSnapshotRunning = false;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void send(Notification notification) {
        if ("Initial Snapshot".equals(notification.getAggregateType())) {
            snapshotComplete |= "COMPLETED".equals(notification.getType());
            initialSnapshotRunning = !List.of("COMPLETED", "SKIPPED", "ABORTED").contains(notification.getType());
        } else if ("Incremental Snapshot".equals(notification.getAggregateType())) {
            incrementalSnapshotRunning = !List.of("COMPLETED", "ABORTED").contains(notification.getType());
            if ("STARTED".equals(notification.getType())) {
                tableFailed = false;
            } else if ("TABLE_SCAN_COMPLETED".equals(notification.getType())
                    && "SQL_EXCEPTION".equals(notification.getAdditionalData().get("status"))) {
                tableFailed = true;
            } else if ("COMPLETED".equals(notification.getType()) && !tableFailed) {
                completedSnapshots.incrementAndGet();
            }
        }
        Map<String, Object> entry = new LinkedHashMap<>();
        entry.put("at", Instant.now().toString());
        entry.put("about", notification.getAggregateType());
        entry.put("type", notification.getType());
        entry.put(
                "data",
                notification.getAdditionalData() == null
                        ? Map.of()
                        : new LinkedHashMap<>(notification.getAdditionalData()));
        synchronized (recent) {
            recent.addFirst(entry);
            if (recent.size() > MAX_RECENT) {
                recent.removeLast();
            }
        }
    }

    @Override
    public void close() {}
}
