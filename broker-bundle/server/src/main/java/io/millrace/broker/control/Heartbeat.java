package io.millrace.broker.control;

/**
 * A broker heartbeat.
 *
 * @param epoch the broker epoch of the node's registration
 * @param appliedIndex the index of the last metadata that it has applied
 */
public record Heartbeat(int node, long epoch, long appliedIndex) {}
