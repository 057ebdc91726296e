package io.millrace.cdc;

import java.util.Map;
import org.apache.kafka.connect.errors.RetriableException;

/** Detects a task that receives nothing, not even the heartbeats of an idle server. Not thread-safe. */
public final class Stall {

    private static final long LEAST_PATIENCE_MS = 60_000;
    private static final int MISSED_HEARTBEATS = 6;
    /** A longer gap between two polls means that the task was paused or under backpressure. */
    private static final long LONGEST_GAP_MS = 2_000;
    private static final long REPEAT_MS = 5_000;

    private final long patienceMs;
    private long silentMs;
    private long reportAtMs;
    private long lastPollMs;

    /** @param heartbeatMs 0 if heartbeats are disabled, which disables the detection */
    public Stall(long heartbeatMs) {
        patienceMs = heartbeatMs <= 0 ? Long.MAX_VALUE : Math.max(LEAST_PATIENCE_MS, MISSED_HEARTBEATS * heartbeatMs);
        reportAtMs = patienceMs;
    }

    public static Stall of(Map<String, String> debezium) {
        return new Stall(SnapshotMode.of(debezium).changes() ? Long.parseLong(debezium.getOrDefault("heartbeat.interval.ms", "0").strip()) : 0);
    }

    /** @throws RetriableException periodically while stalled; the runtime marks the task degraded and keeps polling */
    public void polled(boolean anything, long nowMs, String server) {
        silentMs = anything ? 0 : silentMs + Math.clamp(nowMs - lastPollMs, 0, LONGEST_GAP_MS);
        lastPollMs = nowMs;
        if (anything) {
            reportAtMs = patienceMs;
        } else if (silentMs >= reportAtMs) {
            reportAtMs = silentMs + REPEAT_MS;
            throw new RetriableException("received nothing from " + server + " for " + silentMs / 1000 + " s, not even a heartbeat; check the server for locks and long transactions,"
                    + " check the network, or restart the task");
        }
    }
}
