package io.millrace.hosted.task;

import io.millrace.hosted.store.DuplicateSequence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.internals.Nodes;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.state.internals.RecordConverter;

/** Passes changelog records to one store in batches. */
final class StoreRestorer {

    private static final int BATCH_RECORDS = 1_000;
    private static final int BATCH_BYTES = 1024 * 1024;

    private final RecordBatchingStateRestoreCallback callback;
    private final RecordConverter converter;
    private final Optional<DuplicateSequence> sequence;
    private final Runnable afterBatch;
    private final List<ConsumerRecord<byte[], byte[]>> batch = new ArrayList<>();
    private long batchBytes;
    private boolean finished;

    /** @param afterBatch runs after each full batch, and may throw */
    StoreRestorer(StateStore store, RecordBatchingStateRestoreCallback callback, Runnable afterBatch) {
        this.callback = callback;
        this.converter = Nodes.converter(store);
        this.sequence = DuplicateSequence.of(store);
        this.afterBatch = afterBatch;
    }

    Optional<DuplicateSequence> sequence() {
        return sequence;
    }

    void restore(ConsumerRecord<byte[], byte[]> record) {
        if (sequence.isPresent()) {
            sequence.get().observeKey(record.key());
        }
        batch.add(converter.convert(record));
        batchBytes += record.serializedKeySize() + record.serializedValueSize();
        if (batch.size() >= BATCH_RECORDS || batchBytes >= BATCH_BYTES) {
            flush();
            afterBatch.run();
        }
    }

    private void flush() {
        if (!batch.isEmpty()) {
            callback.restoreBatch(batch);
            batch.clear();
            batchBytes = 0;
        }
    }

    /** Completes the restoration. Further calls do nothing. */
    void finish() {
        if (!finished) {
            finished = true;
            flush();
            sequence.ifPresent(DuplicateSequence::apply);
        }
    }
}
