package io.debezium.metrics.stats;

import io.debezium.metrics.event.MeasurementEvent;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Passes each measurement directly to the statistic for its type. Replaces Debezium's class of this name: a bundle's
 * own classes take precedence over those of its embedded jars. The original uses a queue and a thread, and logs a
 * warning for every value that arrives while the queue is full.
 */
public final class MeasurementCollector<T extends MeasurementEvent> implements Consumer<T> {

    private final Map<Class<?>, Measurement<T>> statistics = new ConcurrentHashMap<>();

    public void addMeasurement(Class<T> kind, Measurement<T> statistic) {
        statistics.put(kind, statistic);
    }

    @Override
    public void accept(T value) {
        Measurement<T> statistic = statistics.get(value.getClass());
        if (statistic != null) {
            statistic.accept(value);
        }
    }

    /** Called by Debezium; there is no thread to start. */
    public void start() {}

    /** Called by Debezium; there is no thread to stop. */
    public void stop() {}

    /** Called by Debezium; there is no queue to clear. */
    public void reset() {}
}
