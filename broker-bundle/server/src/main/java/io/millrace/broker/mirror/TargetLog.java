package io.millrace.broker.mirror;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionProducers.ActiveProducer;
import io.millrace.broker.log.RemoteReadException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.Records;

/** The log of a mirror partition that this node leads, across both tiers. */
record TargetLog(PartitionLog log) implements RecordCursor.Log {

    private static final int CHUNK_BYTES = 1 << 20;
    private static final Duration REMOTE_TIMEOUT = Duration.ofSeconds(30);

    @Override
    public long startOffset() {
        return log.startOffset();
    }

    @Override
    public long endOffset() {
        return log.endOffset();
    }

    @Override
    public RecordCursor.Chunk read(long offset) {
        while (true) {
            try {
                return copy(log.readCommitted(offset, CHUNK_BYTES, log.endOffset(), true));
            } catch (RemoteReadException e) {
                awaitRetry(e);
            }
        }
    }

    private RecordCursor.Chunk copy(PartitionLog.Committed read) {
        try {
            ByteBuffer buffer = ByteBuffer.allocate(read.records().sizeInBytes());
            read.records().batches().forEach(batch -> batch.writeTo(buffer));
            return new RecordCursor.Chunk(MemoryRecords.readableRecords(buffer.flip()), read.aborted(), true);
        } finally {
            log.release(read.records());
        }
    }

    private static void awaitRetry(RemoteReadException e) {
        try {
            if (!e.isLoading() || !e.awaitRetry(REMOTE_TIMEOUT)) {
                throw e;
            }
        } catch (InterruptedException interrupted) {
            throw new InterruptException(interrupted);
        }
    }

    /** Does not wait for the object store. */
    Optional<PartitionCopy.BatchId> lastBatch() {
        long end = log.endOffset();
        if (log.local().startOffset() == end && log.startOffset() >= end) {
            return Optional.empty();
        }
        Records read = log.read(end - 1, 1, end, true);
        try {
            for (RecordBatch batch : read.batches()) {
                return Optional.of(PartitionCopy.BatchId.of(batch));
            }
            return Optional.empty();
        } finally {
            log.release(read);
        }
    }

    List<ActiveProducer> openTransactions() {
        return log.producers().active().stream()
                .filter(producer -> producer.currentTransactionStart() >= 0)
                .sorted(Comparator.comparingLong(ActiveProducer::currentTransactionStart))
                .toList();
    }

    /** Does not wait for the markers to be committed. */
    void abortOpenTransactions(int leaderEpoch) {
        for (ActiveProducer producer : openTransactions()) {
            log.append(
                    SourceBatches.abortMarker(producer, log.endOffset()),
                    PartitionLog.Origin.MIRROR,
                    leaderEpoch,
                    true);
        }
        log.requestDurable();
    }
}
