package io.millrace.hosted.task;

import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;
import org.apache.kafka.streams.processor.internals.GlobalStreamThread;
import org.apache.kafka.streams.processor.internals.ProcessorTopology;
import org.apache.kafka.streams.processor.internals.StateDirectory;
import org.apache.kafka.streams.processor.internals.metrics.StreamsMetricsImpl;

/** The global stores of a topology, kept up to date by Kafka Streams' own GlobalStreamThread. */
final class GlobalTables implements AutoCloseable {

    /** Restore progress is not reported. */
    private static final StateRestoreListener NO_OP_LISTENER = new StateRestoreListener() {
        @Override
        public void onRestoreStart(TopicPartition partition, String store, long start, long end) {
            // Not reported.
        }

        @Override
        public void onBatchRestored(TopicPartition partition, String store, long end, long restored) {
            // Not reported.
        }

        @Override
        public void onRestoreEnd(TopicPartition partition, String store, long restored) {
            // Not reported.
        }
    };

    private final GlobalStreamThread thread;
    private final StateDirectory directory;
    private final AtomicReference<Throwable> failure;

    private GlobalTables(GlobalStreamThread thread, StateDirectory directory, AtomicReference<Throwable> failure) {
        this.thread = thread;
        this.directory = directory;
        this.failure = failure;
    }

    /** Starts the thread, and blocks until the global stores have caught up with their topics. */
    static GlobalTables start(
            String job, ProcessorTopology topology, StreamsConfig config, StreamsMetricsImpl metrics) {
        StateDirectory directory = new StateDirectory(config, Time.SYSTEM, topology.hasPersistentGlobalStore(), false);
        // Also locks the state directory.
        directory.initializeProcessId();
        AtomicReference<Throwable> failure = new AtomicReference<>();
        GlobalStreamThread thread = new GlobalStreamThread(
                topology,
                config,
                new DefaultKafkaClientSupplier().getGlobalConsumer(config.getGlobalConsumerConfigs(job)),
                directory,
                0,
                metrics,
                Time.SYSTEM,
                job + "-global",
                NO_OP_LISTENER,
                e -> failure.compareAndSet(null, e));
        GlobalTables tables = new GlobalTables(thread, directory, failure);
        try {
            thread.start();
        } catch (RuntimeException e) {
            tables.close();
            throw e;
        }
        return tables;
    }

    void check() {
        if (failure.get() != null) {
            throw new Failure(failure.get());
        }
    }

    @Override
    public void close() {
        thread.shutdown();
        try {
            thread.join();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        directory.close();
    }
}
