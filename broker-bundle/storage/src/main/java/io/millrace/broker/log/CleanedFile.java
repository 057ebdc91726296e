package io.millrace.broker.log;

import io.millrace.broker.log.AbortedTransactions.Entry;
import io.millrace.broker.log.clean.CleanableLog.AbortedTransaction;
import io.millrace.broker.log.clean.CleanableSegment;
import io.millrace.broker.log.clean.CleanedSegment;
import io.millrace.broker.log.clean.LogChanged;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.record.internal.FileRecords;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A segment being cleaned into, as files with suffixes of {@link SegmentSwap}. */
final class CleanedFile implements CleanedSegment {

    private static final Logger LOG = LoggerFactory.getLogger(CleanedFile.class);

    private final SegmentedLog log;
    private final long baseOffset;
    private final SegmentSwap swap;
    private final IndexBuilder index;
    private final List<Entry> aborted = new ArrayList<>();
    private final FileRecords file;
    private boolean ended;

    private CleanedFile(SegmentedLog log, long baseOffset, SegmentSwap swap, FileRecords file) {
        this.log = log;
        this.baseOffset = baseOffset;
        this.index = new IndexBuilder(baseOffset, log.limits().indexIntervalBytes());
        this.swap = swap;
        this.file = file;
    }

    static CleanedFile create(SegmentedLog log, long baseOffset) throws IOException {
        log.files().renaming().lock();
        try {
            log.availability().check();
            SegmentSwap swap = new SegmentSwap(log.files().folder(), baseOffset);
            swap.discard();
            return new CleanedFile(log, baseOffset, swap, FileRecords.open(swap.cleaned(".log").toFile(), true));
        } finally {
            log.files().renaming().unlock();
        }
    }

    @Override
    public void append(MemoryRecords batches) throws IOException {
        int position = file.sizeInBytes();
        file.append(batches);
        for (RecordBatch batch : batches.batches()) {
            index.add(batch, position);
            position += batch.sizeInBytes();
        }
    }

    @Override
    public void append(AbortedTransaction transaction) {
        aborted.add(new Entry(transaction.producerId(), transaction.firstOffset(), transaction.lastOffset(), transaction.lastStableOffset()));
    }

    @Override
    public void replace(List<? extends CleanableSegment> cleaned) throws IOException {
        List<Segment> old = cleaned.stream().map(each -> ((CompactedLog.Source) each).segment()).toList();
        if (log.files().segments().after(old.getLast()) == null) {
            throw new LogChanged(log.topicPartition() + ": the log was truncated during compaction");
        }
        // The bulk of it goes to disk before anybody is kept waiting.
        file.flush();
        log.files().renaming().lock();
        try {
            log.availability().check();
            if (!log.files().folder().equals(swap.folder())) {
                throw new LogChanged(log.topicPartition() + ": the log was moved to another log directory during compaction");
            }
            for (Segment segment : old) {
                if (log.files().segments().holding(segment.baseOffset()) != segment) {
                    throw new LogChanged(log.topicPartition() + ": a segment was deleted during compaction");
                }
                segment.detach();
            }
            writeIndexes();
            Files.setLastModifiedTime(swap.cleaned(".log"), Files.getLastModifiedTime(old.getLast().path(".log")));
            begin(old);
            exchange(old);
        } finally {
            log.files().renaming().unlock();
        }
        ended = true;
        file.close();
        log.deleteLater(() -> delete(log, old));
        log.replica().renewManifest();
    }

    private void writeIndexes() throws IOException {
        index.build().store(swap.cleaned(".index"), swap.cleaned(".timeindex"));
        Files.write(swap.cleaned(".txnindex"), new byte[0]);
        if (!aborted.isEmpty()) {
            AbortedTransactions.write(swap.cleaned(".txnindex"), 0, aborted, false);
        }
    }

    private void begin(List<Segment> old) throws IOException {
        try {
            swap.folder().noteCompaction();
            log.files().manifest().invalidate(old.getFirst().baseOffset(), old.getLast().baseOffset() + 1);
            swap.begin();
        } catch (IOException | RuntimeException e) {
            if (swap.isBegun()) {
                // The next start would finish it, over whatever is cleaned until then.
                log.availability().fail("could not sync a compacted segment", e);
            }
            throw e;
        }
    }

    private void exchange(List<Segment> old) throws IOException {
        try {
            for (Segment segment : old.subList(1, old.size())) {
                segment.retire();
            }
            swap.complete();
            log.files().replace(old, baseOffset, log.files().segments().after(old.getLast()).baseOffset());
        } catch (IOException | RuntimeException e) {
            // Part of it is done; the next start does the rest.
            log.availability().fail("could not swap in a compacted segment", e);
            throw e;
        }
    }

    private static void delete(SegmentedLog log, List<Segment> old) throws IOException {
        log.files().renaming().lock();
        try {
            // The first one's names belong to the segment in its place, and all of them to another log if this one was deleted.
            old.getFirst().close();
            for (Segment segment : old.subList(1, old.size())) {
                if (log.isOnline()) {
                    log.files().delete(segment);
                } else {
                    segment.close();
                }
            }
        } finally {
            log.files().renaming().unlock();
        }
    }

    @Override
    public void discard() {
        if (ended) {
            return;
        }
        ended = true;
        log.files().renaming().lock();
        try {
            file.close();
            // The folder of a log that is offline may be gone, or another log's already; if not, its next start removes this.
            if (log.isOnline() && !swap.isBegun()) {
                swap.discard();
            }
        } catch (IOException e) {
            LOG.warn("{}: cannot delete an unfinished compacted segment; it stays until the next start: {}", log.topicPartition(), e.toString());
        } finally {
            log.files().renaming().unlock();
        }
    }
}
