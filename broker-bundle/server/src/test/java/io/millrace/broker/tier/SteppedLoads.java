package io.millrace.broker.tier;

import java.util.ArrayList;
import java.util.List;

/** The loader threads and the clock of a {@link ReadCache}, stepped by a test. */
final class SteppedLoads {

    /** Loads that have started, in that order. */
    final List<Runnable> running = new ArrayList<>();

    final List<Runnable> ticks = new ArrayList<>();
    long now;

    void finishAll() {
        while (!running.isEmpty()) {
            running.removeFirst().run();
        }
    }

    void advance(long millis) {
        for (long passed = 0; passed < millis; passed += ReadCache.TICK_MS) {
            now += ReadCache.TICK_MS;
            List<Runnable> due = List.copyOf(ticks);
            ticks.clear();
            due.forEach(Runnable::run);
        }
    }
}
