package io.millrace.cdc.stream;

import io.debezium.config.CommonConnectorConfig;
import io.debezium.connector.common.BaseSourceTask;
import io.debezium.pipeline.signal.SignalProcessor;
import io.debezium.pipeline.signal.SignalRecord;
import io.debezium.pipeline.signal.channels.SignalChannelReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * The channel for signals from this node to a streaming task. The streaming thread processes them between two changes.
 * Debezium would use a separate thread, and both threads would then advance the incremental snapshot, emitting rows of
 * one table as rows of another. Debezium creates one instance per task.
 */
public final class StreamSignals implements SignalChannelReader {

    /** The channel's name in {@code signal.enabled.channels}. */
    public static final String NAME = "millrace";

    private final Queue<Waiting> waiting = new ConcurrentLinkedQueue<>();
    private volatile Thread heeding;
    /** Used only by the thread that processes signals. */
    private long reached;
    private volatile boolean isLeft;

    public static StreamSignals of(BaseSourceTask<?, ?> task) {
        return task.getAvailableSignalChannels().stream().filter(StreamSignals.class::isInstance).map(StreamSignals.class::cast).findFirst()
                .orElseThrow(() -> new IllegalStateException("META-INF/services does not list " + StreamSignals.class.getName()));
    }

    /** Queues a signal. Callable from any thread. */
    public void send(SignalRecord signal) {
        send(signal, 0);
    }

    /**
     * Queues a signal. Callable from any thread.
     *
     * @param lsn changes up to this LSN are streamed first. Otherwise older changes would follow the snapshot rows and
     *     overwrite them, without the columns that were added since
     */
    public void send(SignalRecord signal, long place) {
        waiting.add(new Waiting(signal, place));
    }

    /** Whether any signals have not been processed yet. */
    public boolean isWaiting() {
        return !waiting.isEmpty();
    }

    /** Lets Debezium's signal thread process the signals, for versions that give no access to the streaming thread. */
    public void leave() {
        isLeft = true;
    }

    /** Processes the queued signals. Call on the streaming thread. */
    public void heed(SignalProcessor<?, ?> processor) {
        heed(processor, () -> Long.MAX_VALUE);
    }

    /**
     * Processes the signals that are due. Call on the streaming thread.
     *
     * @param lsn supplies the last received LSN
     */
    public void heed(SignalProcessor<?, ?> processor, LongSupplier place) {
        Waiting first = waiting.peek();
        if (first == null) {
            return;
        }
        reached = place.getAsLong();
        if (first.place <= reached) {
            heeding = Thread.currentThread();
            processor.process();
            heeding = null;
        }
    }

    /** Debezium's signal thread also calls this periodically. */
    @Override
    public List<SignalRecord> read() {
        List<SignalRecord> signals = new ArrayList<>();
        if (isLeft || heeding == Thread.currentThread()) {
            for (Waiting first = waiting.peek(); first != null && (isLeft || first.place <= reached); first = waiting.peek()) {
                signals.add(first.signal);
                waiting.remove(first);
            }
        }
        return signals;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public void init(CommonConnectorConfig config) {
        // No settings.
    }

    @Override
    public void close() {
        waiting.clear();
    }

    private record Waiting(SignalRecord signal, long place) {}
}
