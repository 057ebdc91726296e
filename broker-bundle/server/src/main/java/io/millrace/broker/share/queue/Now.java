package io.millrace.broker.share.queue;

/**
 * One moment on two clocks.
 *
 * @param millis epoch milliseconds, for delivery times; may jump
 * @param ticks milliseconds of a monotonic clock, for acquisition locks
 */
public record Now(long millis, long ticks) {}
