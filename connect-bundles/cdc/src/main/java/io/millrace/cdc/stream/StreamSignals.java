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

    private final Queue<PendingSignal> pending = new ConcurrentLinkedQueue<>();
    private volatile Thread processingThread;
    /** Used only by the thread that processes signals. */
    private long receivedLsn;

    private volatile boolean usesSignalThread;

    public static StreamSignals of(BaseSourceTask<?, ?> task) {
        return task.getAvailableSignalChannels().stream()
                .filter(StreamSignals.class::isInstance)
                .map(StreamSignals.class::cast)
                .findFirst()
                .orElseThrow(() ->
                        new IllegalStateException("META-INF/services does not list " + StreamSignals.class.getName()));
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
    public void send(SignalRecord signal, long lsn) {
        pending.add(new PendingSignal(signal, lsn));
    }

    /** Whether any signals have not been processed yet. */
    public boolean hasPending() {
        return !pending.isEmpty();
    }

    /** Lets Debezium's signal thread process the signals, for versions that give no access to the streaming thread. */
    public void useSignalThread() {
        usesSignalThread = true;
    }

    /** Processes the queued signals. Call on the streaming thread. */
    public void process(SignalProcessor<?, ?> processor) {
        process(processor, () -> Long.MAX_VALUE);
    }

    /**
     * Processes the signals that are due. Call on the streaming thread.
     *
     * @param lsn supplies the last received LSN
     */
    public void process(SignalProcessor<?, ?> processor, LongSupplier lsn) {
        PendingSignal first = pending.peek();
        if (first == null) {
            return;
        }
        receivedLsn = lsn.getAsLong();
        if (first.lsn <= receivedLsn) {
            processingThread = Thread.currentThread();
            processor.process();
            processingThread = null;
        }
    }

    /** Debezium's signal thread also calls this periodically. */
    @Override
    public List<SignalRecord> read() {
        List<SignalRecord> signals = new ArrayList<>();
        if (usesSignalThread || processingThread == Thread.currentThread()) {
            for (PendingSignal first = pending.peek();
                    first != null && (usesSignalThread || first.lsn <= receivedLsn);
                    first = pending.peek()) {
                signals.add(first.signal);
                pending.remove(first);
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
        pending.clear();
    }

    private record PendingSignal(SignalRecord signal, long lsn) {}
}
