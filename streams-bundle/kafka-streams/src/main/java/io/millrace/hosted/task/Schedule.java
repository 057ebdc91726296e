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

/** A task's time, by its records and by the clock, and what its processors want to do at certain times. */
final class Schedule {

    private final PunctuationQueue byRecords = new PunctuationQueue();
    private final PunctuationQueue byClock = new PunctuationQueue();
    private boolean hasByRecords;
    private long shortest = Long.MAX_VALUE;
    private long streamTime = -1;
    /** As told last, in ms since 1970. */
    private long now;

    /** The highest timestamp of a record so far; -1 before the first. */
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
        return add(node, type == PunctuationType.WALL_CLOCK_TIME ? now + interval.toMillis() : 0, interval, type, callback, false);
    }

    Cancellable add(ProcessorNode<?, ?, ?, ?> node, Instant start, Duration interval, PunctuationType type, Punctuator callback) {
        if (start.isBefore(Instant.EPOCH)) {
            throw new IllegalArgumentException("a schedule begins at " + start + "; it should begin after 1970");
        }
        return add(node, start.toEpochMilli(), interval, type, callback, true);
    }

    private Cancellable add(ProcessorNode<?, ?, ?, ?> node, long start, Duration interval, PunctuationType type, Punctuator callback, boolean anchored) {
        if (node == null) {
            throw new IllegalStateException("a processor schedules something outside of its methods");
        }
        long millis = interval.toMillis();
        if (millis < 1) {
            throw new IllegalArgumentException("processor " + node.name() + " schedules something every " + interval + "; a millisecond is the least");
        }
        PunctuationSchedule one = Nodes.schedule(node, start, millis, callback);
        long time = type == PunctuationType.WALL_CLOCK_TIME ? now : streamTime;
        PunctuationSchedule first = anchored && start < time ? one.next(time) : one;
        if (type == PunctuationType.WALL_CLOCK_TIME) {
            shortest = Math.min(shortest, millis);
            return byClock.schedule(first);
        }
        hasByRecords = true;
        return byRecords.schedule(first);
    }

    /** To be called after each record. */
    void runByRecords(ProcessorNodePunctuator punctuator) {
        if (hasByRecords && streamTime >= 0) {
            Nodes.punctuate(byRecords, streamTime, PunctuationType.STREAM_TIME, punctuator);
        }
    }

    /** @return whether something was due */
    boolean runByClock(ProcessorNodePunctuator punctuator) {
        return shortest != Long.MAX_VALUE && Nodes.punctuate(byClock, now, PunctuationType.WALL_CLOCK_TIME, punctuator);
    }

    /** How long to wait at most before the clock is to be looked at again, in ms. */
    long patience() {
        return shortest;
    }
}
