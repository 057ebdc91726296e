package io.millrace.broker.control;

/**
 * A node says that it is there.
 *
 * @param epoch   of its registration
 * @param applied index of the last metadata that it follows
 */
public record Heartbeat(int node, long epoch, long applied) {
}
