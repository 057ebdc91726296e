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
public final class Notices implements NotificationChannel {

    static final String NAME = "millrace";
    private static final int KEPT = 50;

    private final Deque<Map<String, Object>> latest = new ArrayDeque<>();
    private volatile boolean snapshotComplete;
    private volatile boolean reading = true;
    private volatile boolean incremental;
    /** Whether a table scan failed. Debezium still reports the snapshot as completed. */
    private volatile boolean tableLeftOut;
    private final AtomicInteger completed = new AtomicInteger();

    static Notices of(BaseSourceTask<?, ?> task) {
        return task.getNotificationChannels().stream().filter(Notices.class::isInstance).map(Notices.class::cast).findFirst()
                .orElseThrow(() -> new IllegalStateException("META-INF/services does not list " + Notices.class.getName()));
    }

    boolean snapshotComplete() {
        return snapshotComplete;
    }

    /** Whether the initial snapshot is still running. */
    boolean readsRows() {
        return reading;
    }

    /** Whether an incremental snapshot is running. */
    boolean incremental() {
        return incremental;
    }

    /** Returns the number of incremental snapshots that completed without a failed table. */
    int completed() {
        return completed.get();
    }

    /** Returns recent notifications, newest first. */
    List<Map<String, Object>> latest() {
        synchronized (latest) {
            return List.copyOf(latest);
        }
    }

    /** Called each time Debezium starts or restarts the task. */
    @Override
    public void init(CommonConnectorConfig config) {
        snapshotComplete = false;
        incremental = false;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void send(Notification notification) {
        if ("Initial Snapshot".equals(notification.getAggregateType())) {
            snapshotComplete |= "COMPLETED".equals(notification.getType());
            reading = !List.of("COMPLETED", "SKIPPED", "ABORTED").contains(notification.getType());
        } else if ("Incremental Snapshot".equals(notification.getAggregateType())) {
            incremental = !List.of("COMPLETED", "ABORTED").contains(notification.getType());
            if ("STARTED".equals(notification.getType())) {
                tableLeftOut = false;
            } else if ("TABLE_SCAN_COMPLETED".equals(notification.getType()) && "SQL_EXCEPTION".equals(notification.getAdditionalData().get("status"))) {
                tableLeftOut = true;
            } else if ("COMPLETED".equals(notification.getType()) && !tableLeftOut) {
                completed.incrementAndGet();
            }
        }
        Map<String, Object> notice = new LinkedHashMap<>();
        notice.put("at", Instant.now().toString());
        notice.put("about", notification.getAggregateType());
        notice.put("type", notification.getType());
        notice.put("data", notification.getAdditionalData() == null ? Map.of() : new LinkedHashMap<>(notification.getAdditionalData()));
        synchronized (latest) {
            latest.addFirst(notice);
            if (latest.size() > KEPT) {
                latest.removeLast();
            }
        }
    }

    @Override
    public void close() {}
}
