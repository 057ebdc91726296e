package io.millrace.broker.replica.simulation;

import java.util.Comparator;
import java.util.PriorityQueue;

/** The event queue of the simulation, in simulated milliseconds. Single-threaded and deterministic. */
final class Scheduler {

    private record Event(long at, long number, Runnable action) {}

    private final PriorityQueue<Event> events =
            new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
    private long now;
    private long count;

    long now() {
        return now;
    }

    void schedule(long delay, Runnable action) {
        events.add(new Event(now + delay, count++, action));
    }

    /**
     * Runs the next event.
     *
     * @return false if no event is due by that time
     */
    boolean runNext(long until) {
        if (events.isEmpty() || events.peek().at > until) {
            return false;
        }
        Event event = events.remove();
        now = event.at;
        event.action.run();
        return true;
    }
}
