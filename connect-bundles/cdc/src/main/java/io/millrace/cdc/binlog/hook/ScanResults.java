package io.millrace.cdc.binlog.hook;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.pipeline.notification.Notification;
import io.debezium.pipeline.notification.channels.NotificationChannel;
import io.millrace.cdc.binlog.CaptureLink;

/** A Debezium notification channel that tells the task which tables an incremental snapshot has read. */
public final class ScanResults implements NotificationChannel {

    private volatile CaptureLink link;

    @Override
    public void init(CommonConnectorConfig config) {
        link = SchemaHook.link(config);
    }

    @Override
    public String name() {
        return "millrace-scans";
    }

    @Override
    public void send(Notification notification) {
        if (!"Incremental Snapshot".equals(notification.getAggregateType())) {
            return;
        }
        if ("ABORTED".equals(notification.getType())) {
            link.resends().cancel();
        } else if ("TABLE_SCAN_COMPLETED".equals(notification.getType())) {
            String table = notification.getAdditionalData().get("scanned_collection");
            switch (String.valueOf(notification.getAdditionalData().get("status"))) {
                case "SUCCEEDED", "EMPTY" -> link.resends().markRead(table);
                case "NO_PRIMARY_KEY" -> {
                    link.resends().markRead(table);
                    link.warnings()
                            .add("cannot take an incremental snapshot of " + table
                                    + ", because it has no primary key; downstream copies may be outdated");
                }
                default -> {}
            }
        }
    }

    @Override
    public void close() {
        // No resources.
    }
}
