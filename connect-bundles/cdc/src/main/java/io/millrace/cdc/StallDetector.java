package io.millrace.cdc;

import java.util.Map;
import org.apache.kafka.connect.errors.RetriableException;

/** Detects a task that receives nothing, not even the heartbeats of an idle server. Not thread-safe. */
public final class StallDetector {

    private static final long MIN_TIMEOUT_MS = 60_000;
    private static final int MISSED_HEARTBEATS = 6;
    /** A longer gap between two polls means that the task was paused or under backpressure. */
    private static final long MAX_POLL_GAP_MS = 2_000;

    private static final long REPEAT_MS = 5_000;

    private final long timeoutMs;
    private long silentMs;
    private long reportAtMs;
    private long lastPollMs;

    /** @param heartbeatMs 0 if heartbeats are disabled, which disables the detection */
    public StallDetector(long heartbeatMs) {
        timeoutMs = heartbeatMs <= 0 ? Long.MAX_VALUE : Math.max(MIN_TIMEOUT_MS, MISSED_HEARTBEATS * heartbeatMs);
        reportAtMs = timeoutMs;
    }

    public static StallDetector of(Map<String, String> debezium) {
        return new StallDetector(
                SnapshotMode.of(debezium).changes()
                        ? Long.parseLong(debezium.getOrDefault("heartbeat.interval.ms", "0")
                                .strip())
                        : 0);
    }

    /** @throws RetriableException periodically while stalled; the runtime marks the task degraded and keeps polling */
    public void onPoll(boolean receivedRecords, long nowMs, String server) {
        silentMs = receivedRecords ? 0 : silentMs + Math.clamp(nowMs - lastPollMs, 0, MAX_POLL_GAP_MS);
        lastPollMs = nowMs;
        if (receivedRecords) {
            reportAtMs = timeoutMs;
        } else if (silentMs >= reportAtMs) {
            reportAtMs = silentMs + REPEAT_MS;
            throw new RetriableException("received nothing from " + server + " for " + silentMs / 1000
                    + " s, not even a heartbeat; check the server for locks and long transactions,"
                    + " check the network, or restart the task");
        }
    }
}
