package io.millrace.broker.log;

import io.millrace.broker.log.AbortedTransactions.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a log says of the aborted transactions of one of its segments. It cannot tell whether one is missing in the index without reading all of the
 * segment, nor a transaction's first batch from one that follows it: {@link TransactionIndexCount} detects lost entries, and a file in which a
 * transaction begins at another of its own batches is believed.
 */
final class MarkersInLog implements AbortedTransactions.Witness {

    private static final Logger LOG = LoggerFactory.getLogger(MarkersInLog.class);

    private final TopicPartition partition;
    private final Segments segments;
    private final Segment segment;

    MarkersInLog(TopicPartition partition, Segments segments, Segment segment) {
        this.partition = partition;
        this.segments = segments;
        this.segment = segment;
    }

    @Override
    public boolean confirms(List<Entry> entries) {
        long before = segment.baseOffset() - 1;
        for (Entry entry : entries) {
            boolean sane = entry.producerId() >= 0 && entry.firstOffset() >= 0 && entry.firstOffset() <= entry.lastOffset() && entry.lastOffset() > before
                    && entry.lastOffset() < segment.endOffset() && entry.lastStableOffset() >= 0 && entry.lastStableOffset() <= entry.lastOffset() + 1;
            if (!sane || !isInLog(entry)) {
                return false;
            }
            before = entry.lastOffset();
        }
        return true;
    }

    private boolean isInLog(Entry entry) {
        try {
            for (Segment each : segments.from(entry.firstOffset())) {
                for (FileChannelRecordBatch batch : each.batchesFrom(each.positionBefore(entry.firstOffset()))) {
                    if (batch.lastOffset() >= entry.lastOffset()) {
                        return batch.lastOffset() == entry.lastOffset() && batch.producerId() == entry.producerId() && StoredMarkers.isAbort(batch);
                    }
                    if (batch.lastOffset() >= entry.firstOffset() && !allows(entry, batch)) {
                        return false;
                    }
                }
            }
        } catch (KafkaException | IllegalArgumentException damaged) {
            LOG.debug("{}: damaged near offset {}", partition, entry.firstOffset(), damaged);
        }
        return false;
    }

    /** Whether a batch between the transaction's beginning and its marker can be there. The cleaner may have taken the first one away. */
    private static boolean allows(Entry entry, FileChannelRecordBatch batch) {
        boolean own = batch.producerId() == entry.producerId();
        if (batch.baseOffset() <= entry.firstOffset()) {
            return own && batch.baseOffset() == entry.firstOffset() && batch.isTransactional() && !StoredMarkers.isMarker(batch);
        }
        return !own || !StoredMarkers.isMarker(batch);
    }

    @Override
    public boolean isShort() {
        if (segment == segments.active()) {
            return false;
        }
        long end = segment.baseOffset();
        try {
            for (FileChannelRecordBatch batch : segment.batchesFrom(0)) {
                end = batch.nextOffset();
            }
        } catch (KafkaException | IllegalArgumentException damaged) {
            LOG.debug("{}: damaged near offset {}", partition, end, damaged);
        }
        return end < segment.endOffset();
    }

    @Override
    public List<Entry> replay() throws IOException {
        ProducerStates producers = new ProducerStates(partition);
        PartitionFolder folder = segment.folder();
        ProducerSnapshots snapshots = new ProducerSnapshots(folder);
        snapshots.found(folder.snapshots(), Long.MAX_VALUE);
        long from = snapshots.restore(producers, segment.baseOffset(), segments.first().baseOffset());
        List<Entry> found = new ArrayList<>();
        for (Segment each : segments.from(from)) {
            if (each.baseOffset() > segment.baseOffset()) {
                break;
            }
            try {
                for (FileChannelRecordBatch batch : each.batchesFrom(each.positionBefore(from))) {
                    AbortedTransaction aborted = batch.baseOffset() < from ? null : producers.appended(batch);
                    if (aborted != null && each == segment) {
                        found.add(new Entry(aborted.producerId(), aborted.firstOffset(), batch.lastOffset(), producers.firstUndecidedOffset(batch.lastOffset() + 1)));
                    }
                }
            } catch (RuntimeException damaged) {
                ReadFailure.throwUnlessDamage(each.logFile(), damaged);
                LOG.error("{} is damaged, so the aborted transactions in the rest of it are unknown: {}", each.path(".log"), damaged.getMessage());
            }
        }
        return List.copyOf(found);
    }
}
