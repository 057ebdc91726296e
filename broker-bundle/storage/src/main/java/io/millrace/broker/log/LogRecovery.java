package io.millrace.broker.log;

import io.millrace.broker.log.file.ClosedLog;
import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.file.FailedWriteback;
import io.millrace.broker.log.format.OldFormat;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.FileLogInputStream.FileChannelRecordBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds a log's segments at start and brings them into order: indexes are rebuilt, a torn tail is cut, a lost end is taken from the journal. */
final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger(LogRecovery.class);

    /** How a log was left. */
    enum Left {
        /** By this store in order: it is whole, and so is what stands beside it. */
        CLOSED,
        /** By Kafka in order, or by this store and somebody has touched it since: all but its end is trusted. */
        CLOSED_BY_OTHERS,
        /** Other files are there than this store left, a backup for example: nothing is known of them. */
        REPLACED,
        /** In the middle of work. */
        CRASHED
    }

    /**
     * What is known of a log before it is opened.
     *
     * @param recoveryPoint everything before was whole and on stable storage
     * @param startOffset   the first offset that counts
     * @param closed        where the log ends, if it is {@link Left#CLOSED}; else null
     * @param closedEnd     where the log ended when this store closed it, whatever is there now; -1 if that is not known
     */
    record Known(Left left, long recoveryPoint, long startOffset, ClosedLog closed, long closedEnd) {

        Known(Left left, long recoveryPoint, long startOffset, ClosedLog closed) {
            this(left, recoveryPoint, startOffset, closed, -1);
        }

        /** Nothing exists yet. */
        static final Known NEW = new Known(Left.CLOSED_BY_OTHERS, 0, 0, null);

        boolean clean() {
            return left == Left.CLOSED || left == Left.CLOSED_BY_OTHERS;
        }

        /** Batches from here on are checked one by one, and what is beside them is made anew. */
        long trustedUntil() {
            return switch (left) {
                case CLOSED, CLOSED_BY_OTHERS -> Long.MAX_VALUE;
                case REPLACED -> 0;
                case CRASHED -> recoveryPoint;
            };
        }

        /** Of a log that need not be looked at, or -1. */
        long endOffset() {
            return left == Left.CLOSED ? closed.endOffset() : -1;
        }

        private boolean isEnd(long segment) {
            return left == Left.CLOSED && closed.lastSegment() == segment;
        }
    }

    private enum Found { WHOLE, CUT, OLD_FORMAT }

    private final PartitionFolder folder;
    private final int indexIntervalBytes;
    private final OpenSegments openSegments;
    private final LostRecords lost;

    LogRecovery(PartitionFolder folder, int indexIntervalBytes, OpenSegments openSegments, LostRecords lost) {
        this.folder = folder;
        this.indexIntervalBytes = indexIntervalBytes;
        this.openSegments = openSegments;
        this.lost = lost;
    }

    /** @param bases of the segments, in order */
    void open(Segments segments, List<Long> bases, Known known) throws IOException {
        for (int i = 0; i < bases.size(); i++) {
            long base = bases.get(i);
            long next = i == bases.size() - 1 ? Long.MAX_VALUE : bases.get(i + 1);
            // A segment that ends at the recovery point may have been rolled after it, and its index files may be of an earlier moment.
            if (next < known.trustedUntil()) {
                if (known.left() == Left.CLOSED_BY_OTHERS && OldFormat.beginsWith(folder.log(base))) {
                    renew(base);
                }
                Segment segment = Segment.sealed(folder, base, next, openSegments);
                segment.suspect(Integer.MAX_VALUE);
                segments.add(segment);
                continue;
            }
            Segment segment = Segment.open(folder, base, openSegments);
            if (known.isEnd(base)) {
                segments.add(segment);
                segment.trust(known.endOffset());
                segment.suspect(segment.bytes());
                continue;
            }
            Found found = recover(segment, next, known);
            if (found == Found.OLD_FORMAT) {
                segment.close();
                renew(base);
                segment = Segment.open(folder, base, openSegments);
                found = recover(segment, next, known);
            }
            segments.add(segment);
            if (found == Found.CUT) {
                // In this order: once the damage is gone, a start after another crash would accept the later segments.
                dropAfter(segment, bases.subList(i + 1, bases.size()));
                segment.truncateTo(segment.bytes());
                // Nothing else syncs a segment that gets no records, and a torn end that returns looks like a replaced file.
                segment.flush();
                break;
            } else if (next != Long.MAX_VALUE) {
                lost.restore(segment, next, indexIntervalBytes);
                if (known.left() == Left.CRASHED && segment.endOffset() < next && RollMarker.exists(folder, next)) {
                    dropAfter(segment, bases.subList(i + 1, bases.size()));
                    break;
                }
            }
        }
        if (!segments.isEmpty() && segments.active().endOffset() < known.recoveryPoint()) {
            lost.areGone();
            LOG.error("{} ends at offset {}, but was on stable storage up to {}: the disk lost data, or a file was removed", folder.path(),
                    segments.active().endOffset(), known.recoveryPoint());
        }
    }

    private void renew(long base) throws IOException {
        OldFormat.rewrite(folder.log(base));
        dropIndexes(base);
    }

    private void dropIndexes(long base) throws IOException {
        for (String suffix : new String[] {".index", ".timeindex", TransactionIndexCount.SUFFIX, ".txnindex", RollMarker.SUFFIX}) {
            Files.deleteIfExists(folder.path().resolve(PartitionFolder.name(base) + suffix));
        }
    }

    /** Looks at what the last checkpoint does not cover, and finds where the segment must be truncated. */
    private Found recover(Segment segment, long nextBase, Known known) throws IOException {
        String wrong = null;
        int checkedFrom = -1;
        int from = segment.resume(known.trustedUntil());
        // No CRC covers a batch's base offset. A batch that is not right behind the one before it is believed when the next one confirms it. Offsets are
        // missing where a log was compacted, and in the last segment of one that was a follower's of such a log.
        FileChannelRecordBatch unconfirmed = null;
        boolean behindGap = false;
        long expected = from == 0 ? segment.baseOffset() : -1;
        boolean mayLackAborts = from == 0 && known.left() == Left.CRASHED && !LostIndexes.hasTransactionIndex(folder, segment.baseOffset());
        try {
            for (FileChannelRecordBatch batch : segment.batchesFrom(from)) {
                if (OldFormat.isOf(batch)) {
                    return Found.OLD_FORMAT;
                }
                BatchSearch.checkFormat(folder.log(segment.baseOffset()).toFile(), batch);
                boolean gap = expected >= 0 && batch.baseOffset() != expected;
                if (batch.baseOffset() < Math.max(expected, segment.baseOffset()) || batch.lastOffset() < batch.baseOffset() || batch.nextOffset() > nextBase
                        || batch.lastOffset() - segment.baseOffset() > Integer.MAX_VALUE) {
                    wrong = "batch at byte " + batch.position() + " has offsets " + batch.baseOffset() + " to " + batch.lastOffset() + " after " + (expected - 1);
                    unconfirmed = behindGap ? null : unconfirmed;
                    break;
                }
                if (batch.nextOffset() > known.trustedUntil()) {
                    if (checkedFrom < 0) {
                        checkedFrom = batch.position();
                        // The journal is deleted once the rest of this file is valid and synced.
                        FailedWriteback.repair(segment.logFile(), checkedFrom);
                    }
                    batch.ensureValid();
                } else if (mayLackAborts && StoredMarkers.isAbort(batch)) {
                    LostIndexes.requestRebuild(folder, segment.baseOffset());
                    mayLackAborts = false;
                }
                if (unconfirmed != null) {
                    segment.observe(unconfirmed, indexIntervalBytes);
                }
                unconfirmed = batch;
                behindGap = gap;
                expected = batch.nextOffset();
            }
        } catch (KafkaException | IllegalArgumentException e) {
            ReadFailure.throwUnlessDamage(segment.logFile(), e);
            wrong = "a batch is incomplete: " + e.getMessage();
        }
        boolean endsBehindGap = unconfirmed != null && behindGap && nextBase == Long.MAX_VALUE && !folder.hasGaps();
        if (endsBehindGap && known.left() == Left.CRASHED && unconfirmed.nextOffset() > known.trustedUntil()) {
            // A log has no gaps where it is written to, unless it followed another one.
            wrong = "the last batch has base offset " + unconfirmed.baseOffset() + ", which does not follow the previous batch";
        } else if (unconfirmed != null) {
            if (endsBehindGap) {
                // Somebody has put it here. After a crash it is the same log.
                folder.noteGaps();
            }
            segment.observe(unconfirmed, indexIntervalBytes);
        }
        int whole = segment.bytes();
        segment.suspect(checkedFrom < 0 ? whole : checkedFrom);
        if (known.left() == Left.REPLACED) {
            segment.aborted().beginRebuild();
        } else if (!known.clean()) {
            segment.aborted().truncateTo(known.trustedUntil());
        }
        if (wrong == null && whole == segment.fileBytes()) {
            return Found.WHOLE;
        }
        if (known.left() != Left.CRASHED || segment.endOffset() < known.recoveryPoint()) {
            // Not a write that was cut off: somebody may have no other copy.
            Path aside = segment.logFile().resolveSibling(segment.logFile().getFileName() + ".damaged");
            Files.copy(segment.logFile(), aside, StandardCopyOption.REPLACE_EXISTING);
            LOG.warn("{}: the original is kept as {}", segment.logFile(), aside.getFileName());
        }
        LOG.warn("{}: {}; truncated from {} to {} bytes; offsets from {} on are lost unless the journal has them", folder.log(segment.baseOffset()),
                wrong == null ? "the last batch is torn" : wrong, segment.fileBytes(), whole, segment.endOffset());
        return Found.CUT;
    }

    private void dropAfter(Segment segment, List<Long> later) throws IOException {
        for (long base : later) {
            Path file = folder.log(base);
            Path aside = file.resolveSibling(file.getFileName() + ".unreachable");
            for (int number = 2; Files.exists(aside); number++) {
                aside = file.resolveSibling(file.getFileName() + "." + number + ".unreachable");
            }
            LOG.warn("{}: set aside as {}, because the preceding segment {} was truncated", file, aside.getFileName(), folder.log(segment.baseOffset()).getFileName());
            Files.move(file, aside);
            // A segment of that name may be begun again.
            dropIndexes(base);
        }
        if (!later.isEmpty()) {
            DurableFile.syncFolder(folder.path());
        }
    }
}
