package io.millrace.broker.group.modern;

import io.millrace.broker.coordinator.Journal;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/**
 * The time of the current command: the wall clock when the shard began, advanced by {@link Journal#ticks}. Kafka's
 * coordinator measures intervals with it, so it must not follow a step of the wall clock.
 */
final class ShardTime implements Time {

    private long origin;
    private long ticks;

    void begin(long now, long nowTicks) {
        origin = now - nowTicks;
        ticks = nowTicks;
    }

    void advanceTo(long nowTicks) {
        ticks = nowTicks;
    }

    long ticks() {
        return ticks;
    }

    @Override
    public long milliseconds() {
        return origin + ticks;
    }

    @Override
    public long nanoseconds() {
        return TimeUnit.MILLISECONDS.toNanos(ticks);
    }

    @Override
    public void sleep(long millis) {
        throw new UnsupportedOperationException("a state machine does not wait");
    }
}
