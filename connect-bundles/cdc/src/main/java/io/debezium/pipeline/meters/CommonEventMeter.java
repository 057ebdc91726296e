package io.debezium.pipeline.meters;

import io.debezium.data.Envelope.Operation;
import io.debezium.pipeline.metrics.traits.CommonEventMetricsMXBean;
import io.debezium.pipeline.source.spi.EventMetadataProvider;
import io.debezium.pipeline.spi.OffsetContext;
import io.debezium.spi.schema.DataCollectionId;
import io.debezium.util.Clock;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.apache.kafka.connect.data.Struct;

/**
 * Counts a CDC connector's events for JMX. Replaces Debezium's class of this name: a bundle's own classes take
 * precedence over those of its embedded jars. The original formats every event as a string for a rarely read attribute,
 * which takes a sixth of the connector's time. This one formats the last event on demand.
 */
public final class CommonEventMeter implements CommonEventMetricsMXBean {

    private record Event(DataCollectionId source, OffsetContext offset, Object key, Struct value) {}

    private final Clock clock;
    private final EventMetadataProvider provider;
    private final Map<Operation, LongAdder> kinds = new EnumMap<>(Operation.class);
    private final LongAdder all = new LongAdder();
    private final LongAdder filtered = new LongAdder();
    private final LongAdder erroneous = new LongAdder();
    private volatile Event last;
    /** The time of the last event; -1 if there was none. */
    private volatile long lastMillis = -1;

    public CommonEventMeter(Clock clock, EventMetadataProvider provider) {
        this.clock = clock;
        this.provider = provider;
        for (Operation operation : Operation.values()) {
            kinds.put(operation, new LongAdder());
        }
    }

    /** @param operation null if unknown */
    private void count(Operation operation) {
        all.increment();
        if (operation != null) {
            kinds.get(operation).increment();
        }
        lastMillis = clock.currentTimeInMillis();
    }

    public void onEvent(DataCollectionId source, OffsetContext offset, Object key, Struct value, Operation operation) {
        last = new Event(source, offset, key, value);
        count(operation);
    }

    public void onFilteredEvent() {
        onFilteredEvent(null);
    }

    public void onFilteredEvent(Operation operation) {
        filtered.increment();
        count(operation);
    }

    public void onErroneousEvent() {
        onErroneousEvent(null);
    }

    public void onErroneousEvent(Operation operation) {
        erroneous.increment();
        count(operation);
    }

    @Override
    public String getLastEvent() {
        Event event = last;
        return event == null ? null : provider.toSummaryString(event.source, event.offset, event.key, event.value);
    }

    @Override
    public long getMilliSecondsSinceLastEvent() {
        long lastEventMillis = lastMillis;
        return lastEventMillis < 0 ? -1 : clock.currentTimeInMillis() - lastEventMillis;
    }

    @Override
    public long getTotalNumberOfEventsSeen() {
        return all.sum();
    }

    @Override
    public long getTotalNumberOfCreateEventsSeen() {
        return kinds.get(Operation.CREATE).sum();
    }

    @Override
    public long getTotalNumberOfUpdateEventsSeen() {
        return kinds.get(Operation.UPDATE).sum();
    }

    @Override
    public long getTotalNumberOfDeleteEventsSeen() {
        return kinds.get(Operation.DELETE).sum();
    }

    @Override
    public long getTotalNumberOfReadEventsSeen() {
        return kinds.get(Operation.READ).sum();
    }

    @Override
    public long getNumberOfEventsFiltered() {
        return filtered.sum();
    }

    @Override
    public long getNumberOfErroneousEvents() {
        return erroneous.sum();
    }

    public void reset() {
        kinds.values().forEach(LongAdder::reset);
        all.reset();
        filtered.reset();
        erroneous.reset();
        lastMillis = -1;
        last = null;
    }
}
