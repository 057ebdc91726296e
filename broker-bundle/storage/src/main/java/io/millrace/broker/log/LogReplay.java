package io.millrace.broker.log;

import io.millrace.broker.log.AbortedTransactions.Entry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What batches tell of producers, of aborted transactions and of leader epochs: as they are appended, and once more when a start finds them in the log
 * and nowhere else. With the log's {@code appending} held.
 */
final class LogReplay {

    private static final Logger LOG = LoggerFactory.getLogger(LogReplay.class);

    private final Segments segments;
    private final ProducerStates producers;
    private final LeaderEpochs epochs;

    LogReplay(Segments segments, ProducerStates producers, LeaderEpochs epochs) {
        this.segments = segments;
        this.producers = producers;
        this.epochs = epochs;
    }

    /**
     * Loads the newest whole snapshot and replays what follows it, leader epochs included.
     *
     * @param trustedUntil from there on aborted transactions must be found again; no later snapshot will do
     * @param onDamage     receives the offsets from which the restored state may be wrong
     */
    void restore(ProducerSnapshots snapshots, long endOffset, long trustedUntil, LongConsumer onDamage) throws IOException {
        producers.clear();
        long from = snapshots.restore(producers, Math.min(endOffset, trustedUntil), segments.first().baseOffset());
        if (from < endOffset) {
            BatchEpochs.Replay replayed = new BatchEpochs.Replay(epochs, onDamage);
            for (Segment segment : segments.from(from)) {
                replay(segment, from, trustedUntil, replayed, onDamage);
            }
            replayed.flush();
        }
    }

    /** Returns a snapshot of the producers as they were where a segment begins. Reads the log from the last snapshot before it. */
    ByteBuffer snapshotAt(ProducerSnapshots snapshots, long baseOffset, ProducerStates past) throws IOException {
        long from = snapshots.restore(past, baseOffset, segments.first().baseOffset());
        for (Segment segment : segments.from(from)) {
            if (segment.baseOffset() >= baseOffset) {
                break;
            }
            try {
                for (FileChannelRecordBatch batch : segment.batchesFrom(segment.positionBefore(from))) {
                    if (batch.baseOffset() >= from) {
                        past.appended(batch);
                    }
                }
            } catch (RuntimeException damaged) {
                ReadFailure.throwUnlessDamage(segment.logFile(), damaged);
                LOG.error("{} is damaged, so the producer state in the rest of it is unknown: {}", segment.path(".log"), damaged.getMessage());
            }
        }
        return past.snapshot();
    }

    private void replay(Segment segment, long from, long trustedUntil, BatchEpochs.Replay replayed, LongConsumer onDamage) throws IOException {
        long next = Math.max(from, segment.baseOffset());
        try {
            for (FileChannelRecordBatch batch : segment.batchesFrom(segment.positionBefore(from))) {
                if (batch.baseOffset() < from) {
                    continue;
                }
                if (StoredMarkers.isDamaged(batch)) {
                    LOG.error("{} is damaged: the batch at offset {} fails its checksum", segment.path(".log"), batch.baseOffset());
                    onDamage.accept(batch.baseOffset());
                }
                replayed.add(segment, batch);
                if (batch.hasProducerId()) {
                    note(segment, batch, batch.lastOffset() >= trustedUntil);
                }
                next = batch.nextOffset();
            }
        } catch (RuntimeException damaged) {
            ReadFailure.throwUnlessDamage(segment.logFile(), damaged);
            onDamage.accept(next);
            LOG.error("{} is damaged, so the producer state in the rest of it is unknown: {}", segment.path(".log"), damaged.getMessage());
        }
    }

    /** The batch is in the segment. */
    void appended(Segment segment, RecordBatch batch, long now) {
        if (batch.hasProducerId()) {
            note(segment, batch, true);
            producers.appendedAt(batch.producerId(), now);
        }
    }

    private void note(Segment segment, RecordBatch batch, boolean index) {
        AbortedTransaction aborted = producers.appended(batch);
        if (aborted != null && index) {
            long stable = producers.firstUndecidedOffset(batch.lastOffset() + 1);
            segment.aborted().add(new Entry(aborted.producerId(), aborted.firstOffset(), batch.lastOffset(), stable));
        }
    }
}
