package io.millrace.hosted.task;

import java.time.Duration;
import java.time.Instant;
import org.apache.kafka.streams.processor.Cancellable;
import org.apache.kafka.streams.processor.PunctuationType;
import org.apache.kafka.streams.processor.Punctuator;
import org.apache.kafka.streams.processor.internals.Nodes;
import org.apache.kafka.streams.processor.internals.ProcessorNode;
import org.apache.kafka.streams.processor.internals.ProcessorNodePunctuator;
import org.apache.kafka.streams.processor.internals.PunctuationQueue;
import org.apache.kafka.streams.processor.internals.PunctuationSchedule;

/** Tracks a task's stream time and wall-clock time, and schedules its punctuators. */
final class PunctuationScheduler {

    private final PunctuationQueue streamTimeQueue = new PunctuationQueue();
    private final PunctuationQueue wallClockQueue = new PunctuationQueue();
    private boolean hasStreamTimePunctuator;
    private long minWallClockInterval = Long.MAX_VALUE;
    private long streamTime = -1;
    /** The wall-clock time as last set, in epoch milliseconds. */
    private long now;

    /** Returns the highest record timestamp so far, or -1 before the first record. */
    long streamTime() {
        return streamTime;
    }

    void observe(long timestamp) {
        if (timestamp > streamTime) {
            streamTime = timestamp;
        }
    }

    long now() {
        return now;
    }

    void now(long millis) {
        now = millis;
    }

    Cancellable add(ProcessorNode<?, ?, ?, ?> node, Duration interval, PunctuationType type, Punctuator callback) {
        return add(
                node,
                type == PunctuationType.WALL_CLOCK_TIME ? now + interval.toMillis() : 0,
                interval,
                type,
                callback,
                false);
    }

    Cancellable add(
            ProcessorNode<?, ?, ?, ?> node,
            Instant start,
            Duration interval,
            PunctuationType type,
            Punctuator callback) {
        if (start.isBefore(Instant.EPOCH)) {
            throw new IllegalArgumentException(
                    "punctuation start time " + start + " is invalid; it must not be before 1970");
        }
        return add(node, start.toEpochMilli(), interval, type, callback, true);
    }

    private Cancellable add(
            ProcessorNode<?, ?, ?, ?> node,
            long start,
            Duration interval,
            PunctuationType type,
            Punctuator callback,
            boolean anchored) {
        if (node == null) {
            throw new IllegalStateException(
                    "a processor called schedule() outside of init(), process() or a punctuator");
        }
        long millis = interval.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("processor " + node.name() + " schedules a punctuator every " + interval
                    + "; the interval must be at least 1 ms");
        }
        PunctuationSchedule schedule = Nodes.schedule(node, start, millis, callback);
        long time = type == PunctuationType.WALL_CLOCK_TIME ? now : streamTime;
        PunctuationSchedule first = anchored && start < time ? schedule.next(time) : schedule;
        if (type == PunctuationType.WALL_CLOCK_TIME) {
            minWallClockInterval = Math.min(minWallClockInterval, millis);
            return wallClockQueue.schedule(first);
        }
        hasStreamTimePunctuator = true;
        return streamTimeQueue.schedule(first);
    }

    /** Runs the stream-time punctuators that are due. Call it after each record. */
    void punctuateStreamTime(ProcessorNodePunctuator punctuator) {
        if (hasStreamTimePunctuator && streamTime >= 0) {
            Nodes.punctuate(streamTimeQueue, streamTime, PunctuationType.STREAM_TIME, punctuator);
        }
    }

    /** Runs the wall-clock punctuators that are due, and returns whether there were any. */
    boolean punctuateWallClockTime(ProcessorNodePunctuator punctuator) {
        return minWallClockInterval != Long.MAX_VALUE
                && Nodes.punctuate(wallClockQueue, now, PunctuationType.WALL_CLOCK_TIME, punctuator);
    }

    /** Returns the shortest wall-clock punctuation interval in ms, or Long.MAX_VALUE if there is none. */
    long minWallClockInterval() {
        return minWallClockInterval;
    }
}
