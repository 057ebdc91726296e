package io.millrace.broker.log;

import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.log.follow.LeaderBatches;
import io.millrace.broker.log.follow.ReplicaRole;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.record.internal.FileRecords.TimestampAndOffset;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition's log as a folder of segments. It is put together here, from what appends, what reads, what brings records to the disk and what tends the
 * files; {@link LogLocks} says what excludes what.
 */
final class SegmentedLog implements PartitionLog {

    private static final Logger LOG = LoggerFactory.getLogger(SegmentedLog.class);

    private final TopicPartition partition;
    private final Uuid topicId;
    private final Clock clock;
    private final LogLocks locks = LogLocks.create();
    private final LogPlace place;
    private final OpenSegments openSegments;
    private final Segments segments = new Segments(this::enqueue);
    private final ProducerStates states;
    private final LogProducers producers;
    private final LeaderEpochs epochs;
    private final LogOffsets offsets;
    private final Availability availability;
    private final LogFlush flush;
    private final CommitRequests commits;
    private final LogCheckpoint checkpoint;
    private final ProducerSnapshots snapshots;
    private final LogReplay replay;
    private final LogTail tail;
    private final LogAppender appender;
    private final LogReader reader;
    private final LogFiles files;
    private final ReplicaRole role = new ReplicaRole();
    private final WriteCache cache = new WriteCache();
    private final SegmentManifest manifest;
    private final ReplicaFiles replica;
    private volatile LogConfig config;
    private volatile LogLimits limits;
    private volatile boolean lacksRecords;
    private volatile boolean asClosed;
    /** From a start until the metadata has configured the log. */
    private volatile boolean hasUnknownTopic;
    /** Null until the first backup. */
    private volatile AppendPause pause;
    /** Whether a {@link CheckpointQueue} has the log as changed. */
    private volatile boolean isQueued;

    /** To be opened before anything else. @param producerExpirationMs after which idle producers are forgotten */
    SegmentedLog(PartitionFolder folder, TopicPartition partition, Uuid topicId, LogConfig config, Clock clock, LogDir dir, OpenSegments openSegments,
            long producerExpirationMs) throws IOException {
        this.partition = partition;
        this.topicId = topicId;
        this.config = config;
        this.limits = LogLimits.of(config);
        this.clock = clock;
        this.place = new LogPlace(folder, dir);
        this.openSegments = openSegments;
        this.states = new ProducerStates(partition);
        this.producers = new LogProducers(states, segments, locks.appending(), clock, producerExpirationMs);
        this.epochs = new LeaderEpochs(folder.leaderEpochs());
        this.offsets = new LogOffsets(states, this::enqueue);
        DurableOffset durable = new DurableOffset();
        this.availability = new Availability(partition, place, durable, offsets);
        this.flush = new LogFlush(partition, topicId, place, segments, offsets, durable, availability, locks);
        this.commits = new CommitRequests(partition, flush, durable, offsets, availability);
        this.snapshots = new ProducerSnapshots(folder);
        this.checkpoint = new LogCheckpoint(locks, segments, states, snapshots, epochs, offsets, flush, availability);
        this.replay = new LogReplay(segments, states, epochs);
        this.tail = new LogTail(place, segments, offsets, replay, epochs, flush, checkpoint, openSegments, clock);
        this.appender = new LogAppender(partition, place, states, tail, offsets, availability);
        this.reader = new LogReader(partition, segments, offsets, availability);
        this.manifest = new SegmentManifest(place, segments, this::enqueue);
        this.replica = new ReplicaFiles(this, role, manifest);
        this.files = new LogFiles(partition, place, locks, segments, offsets, epochs, tail, replay, flush, checkpoint, availability, openSegments, manifest);
    }

    /** Finds the segments and brings them into order. */
    void open(LogRecovery.Known known) throws IOException {
        PartitionFolder folder = place.folder();
        PartitionFolder.Content content = folder.content();
        LostRecords lost = new LostRecords(folder.path(), dir().journaled(topicId, partition.partition()));
        manifest.verify(content.logs());
        OverflowedSegments.repair(folder, content.logs(), manifest);
        LostIndexes.check(folder, content, known);
        new LogRecovery(folder, limits.indexIntervalBytes(), openSegments, lost).open(segments, content.logs(), known);
        tail.begin(known.startOffset());
        long found = offsets.end();
        snapshots.found(content.snapshots(), found);
        replay.restore(snapshots, found, known.trustedUntil(), replica::markDamaged);
        if (found > 0) {
            // Of a log that the disk lost they stay: the next epoch is none that anybody has seen.
            // A log whose records have all expired keeps its last epoch, by which an election compares it.
            epochs.truncateTo(Math.max(known.startOffset(), segments.first().baseOffset()) == found ? found + 1 : found);
        }
        segments.all().forEach(segment -> segment.aborted().suspect(new MarkersInLog(partition, segments, segment)));
        for (Segment segment : segments.from(known.clean() ? found : Math.max(0, known.recoveryPoint() - 1))) {
            flush.dirty().add(segment);
            if (segment != segments.active()) {
                checkpoint.seal(segment);
            }
        }
        flush.recovered(known.clean() ? found : Math.min(known.recoveryPoint(), found));
        checkpoint.begin(flush.durableOffset(), known.endOffset());
        manifest.recovered();
        boolean restored = lost.restore(tail, limits, clock.millis(), manifest::sealedShort);
        long expectedEnd = Math.max(known.recoveryPoint(), known.closedEnd());
        if (offsets.end() < expectedEnd && !lost.areIncomplete()) {
            LOG.warn("{} ends at offset {}, but had reached {} when the node last ran", folder.path(), offsets.end(), expectedEnd);
        }
        lacksRecords = lost.areIncomplete() || offsets.end() < expectedEnd || manifest.firstLost().isPresent();
        asClosed = known.clean() && offsets.end() == known.closedEnd();
        if (offsets.end() < known.startOffset()) {
            // Deleted by request before they were on stable storage: their offsets are not given again, they would be hidden by the next start.
            tail.skipTo(known.startOffset());
        }
        if (restored || !known.clean()) {
            flush.sync();
        }
        offsets.startAt(Math.min(Math.max(known.startOffset(), segments.first().baseOffset()), offsets.end()));
        offsets.advance(offsets.end());
        hasUnknownTopic = !known.equals(LogRecovery.Known.NEW);
        replica.opened(known.equals(LogRecovery.Known.NEW) && offsets.end() == 0);
    }

    @Override
    public Appended append(MemoryRecords records, Origin origin, int leaderEpoch, boolean mustBeDurable, Verification verification) {
        if (pause != null) {
            pause.await();
        }
        LogLimits limit = limits;
        boolean waits = mustBeDurable && !limit.writeCaching();
        boolean syncs = limit.writeCaching() && origin != Origin.CLIENT && origin != Origin.IMPORT && WriteCache.mustBeSynced(partition, records);
        Appended appended;
        CommitTracker commitment = role.commitTracker();
        if (commitment != null && mustBeDurable && !origin.isCoordinator()) {
            commitment.checkMinIsr();
        }
        locks.appending().lock();
        try {
            if (syncs) {
                cache.beforeSyncedAppend(offsets.end(), flush.durableOffset());
            }
            role.checkLeaderEpoch(partition, leaderEpoch);
            appended = appender.append(records, origin, leaderEpoch, verification, limit, clock.millis(), waits);
            if (!appended.duplicate()) {
                if (waits) {
                    offsets.withhold();
                } else {
                    offsets.appended(appended.firstOffset());
                }
            }
        } finally {
            if (syncs) {
                cache.afterSyncedAppend(offsets.end());
            }
            locks.appending().unlock();
        }
        if (commitment != null) {
            commitment.appended(mustBeDurable);
        }
        if (!waits) {
            offsets.tell();
            commits.applyFlushSettings(appended.lastOffset() + 1, limit);
        }
        return appended;
    }

    @Override
    public void lead(int leaderEpoch) {
        locks.appending().lock();
        try {
            if (leaderEpoch < epochs.latest()) {
                throw new FencedLeaderEpochException(partition + ": leader epoch " + leaderEpoch + " is fenced, because the log already has epoch " + epochs.latest());
            }
            tail.lead(leaderEpoch);
        } finally {
            locks.appending().unlock();
        }
    }

    @Override
    public void lead(int leaderEpoch, CommitTracker commitment, long readable) {
        locks.appending().lock();
        try {
            lead(leaderEpoch);
            role.lead(leaderEpoch, commitment);
            offsets.limit(readable);
        } finally {
            locks.appending().unlock();
        }
    }

    @Override
    public void follow(long committed) {
        locks.appending().lock();
        try {
            role.follow();
            offsets.limit(committed);
        } finally {
            locks.appending().unlock();
        }
    }

    @Override
    public void allowReads(CommitTracker by, long offset) {
        if (offset <= offsets.highWatermark()) {
            // Most calls change nothing, and would only wait behind an append.
            return;
        }
        locks.appending().lock();
        try {
            if (role.commitTracker() != by || !offsets.raiseLimit(offset)) {
                return;
            }
        } finally {
            locks.appending().unlock();
        }
        offsets.tell();
    }

    @Override
    public boolean knowsEnd() {
        CommitTracker commitment = role.commitTracker();
        return commitment == null || commitment.isLatestOffsetKnown();
    }

    @Override
    public long storedOffset() {
        return limits.writeCaching() ? cache.storedOffset(offsets.end(), flush.durableOffset()) : flush.durableOffset();
    }

    /** Whether the records below the offset may be acknowledged from the page cache. A later marker does not change that. */
    private boolean isCached(long offset) {
        return limits.writeCaching() && storedOffset() >= offset;
    }

    @Override
    public long appendAsReplica(MemoryRecords records, boolean mustBeDurable) {
        LogLimits limit = limits;
        boolean waits = mustBeDurable && !limit.writeCaching();
        boolean syncs = limit.writeCaching() && WriteCache.mustBeSynced(partition, records);
        long end;
        if (offsets.start() == offsets.end()) {
            if (epochs.latest() > (offsets.end() == 0 ? -1 : epochs.at(offsets.end()))) {
                // A start keeps the epochs of a log whose records are all gone. They would fence the leader's older batches.
                truncateTo(offsets.end());
            }
            LeaderBatches.startWithin(records, offsets.end()).ifPresent(this::restartAt);
        }
        locks.appending().lock();
        try {
            long first = offsets.end();
            if (syncs) {
                cache.beforeSyncedAppend(first, flush.durableOffset());
            }
            try {
                appender.follow(records, limit, clock.millis(), waits);
            } finally {
                // Some of them may have been written.
                end = offsets.end();
                if (syncs) {
                    cache.afterSyncedAppend(end);
                }
                if (waits) {
                    offsets.withhold();
                } else {
                    offsets.appended(first);
                }
            }
        } finally {
            locks.appending().unlock();
        }
        if (!waits) {
            offsets.tell();
            commits.applyFlushSettings(end, limit);
        }
        return end;
    }

    @Override
    public long truncateTo(long offset) {
        if (replica.isReplica()) {
            lowerHighWatermark(offset);
        }
        closeLater(files.truncateTo(offset, limits));
        return offsets.end();
    }

    private void lowerHighWatermark(long offset) {
        locks.appending().lock();
        try {
            if (offset < offsets.highWatermark()) {
                offsets.limit(offset);
            }
        } finally {
            locks.appending().unlock();
        }
        replica.lowerHighWatermark(offset);
    }

    @Override
    public ReplicaFiles replica() {
        return replica;
    }

    @Override
    public void restartAt(long offset) {
        closeLater(files.restartAt(offset));
    }

    void closeLater(List<Segment> cut) {
        if (!cut.isEmpty()) {
            deleteLater(() -> cut.forEach(this::close));
        }
    }

    @Override
    public void requestDurable() {
        if (!isCached(offsets.end())) {
            commits.request();
        }
    }

    @Override
    public void commit() {
        if (!isCached(offsets.end())) {
            commits.commit();
        }
    }

    @Override
    public void awaitDurable(long offset) throws InterruptedException {
        CommitTracker commitment = role.commitTracker();
        if (commitment != null) {
            requestDurable();
            commitment.await(offset);
        } else if (!isCached(offset)) {
            commits.await(offset);
        }
    }

    @Override
    public boolean whenDurable(long offset, Runnable then) {
        CommitTracker commitment = role.commitTracker();
        if (commitment != null) {
            requestDurable();
            return commitment.whenCommitted(offset, then);
        }
        return !isCached(offset) && commits.whenDurable(offset, then);
    }

    @Override
    public Records read(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        try {
            return reader.read(offset, maxBytes, maxOffset, minOneBatch);
        } catch (KafkaException e) {
            throw replica.readFailed(offset, e);
        }
    }

    @Override
    public Committed readCommitted(long offset, int maxBytes, long maxOffset, boolean minOneBatch) {
        try {
            return reader.readCommitted(offset, maxBytes, maxOffset, minOneBatch);
        } catch (KafkaException e) {
            throw replica.readFailed(offset, e);
        }
    }

    @Override
    public List<AbortedTransaction> abortedTransactions(long fromOffset, long toOffset) {
        return reader.abortedTransactions(fromOffset, toOffset);
    }

    @Override
    public Optional<TimestampAndOffset> offsetForTimestamp(long timestamp, long maxOffset) {
        return reader.offsetForTimestamp(timestamp, maxOffset);
    }

    @Override
    public Optional<TimestampAndOffset> maxTimestamp() {
        return reader.maxTimestamp();
    }

    @Override
    public long startOffset() {
        return offsets.start();
    }

    @Override
    public long endOffset() {
        return offsets.end();
    }

    @Override
    public long highWatermark() {
        return offsets.highWatermark();
    }

    @Override
    public long lastStableOffset() {
        return offsets.lastStable();
    }

    @Override
    public void addListener(Runnable moved) {
        offsets.addListener(moved);
    }

    @Override
    public void removeListener(Runnable moved) {
        offsets.removeListener(moved);
    }

    @Override
    public void notifyListeners() {
        offsets.tell();
    }

    @Override
    public int leaderEpoch() {
        return epochs.latest();
    }

    @Override
    public EpochEnd endOfEpoch(int leaderEpoch) {
        return epochs.endOf(leaderEpoch, offsets.end());
    }

    @Override
    public int epochAt(long offset) {
        return epochs.at(offset);
    }

    @Override
    public long deleteBefore(long offset) {
        long start = RecordDeletion.deleteBefore(this, offset, clock.millis());
        CommitTracker commitment = role.commitTracker();
        if (commitment != null && limits.tiered()) {
            commitment.startMoved();
        }
        return start;
    }

    @Override
    public long size() {
        return segments.bytes();
    }

    @Override
    public int segments() {
        return segments.count();
    }

    @Override
    public LogProducers producers() {
        return producers;
    }

    @Override
    public int producerCount() {
        return states.count();
    }

    @Override
    public TopicPartition topicPartition() {
        return partition;
    }

    @Override
    public Uuid topicId() {
        return topicId;
    }

    @Override
    public LogConfig config() {
        return config;
    }

    @Override
    public void reconfigure(LogConfig changed) {
        limits = LogLimits.of(changed);
        config = changed;
        hasUnknownTopic = false;
    }

    boolean mayBeTiered() {
        return hasUnknownTopic || limits.tiered();
    }

    @Override
    public boolean takesRecords() {
        return availability.isOnline() && !place.dir().space().isScarce();
    }

    @Override
    public boolean isOnline() {
        return availability.isOnline();
    }

    private void enqueue() {
        if (!isQueued) {
            isQueued = true;
            place.dir().checkpointQueue().add(this);
        }
    }

    /** To be called before the checkpoint reads the log's state, so that it misses no change. */
    void dequeued() {
        isQueued = false;
    }

    LogSnapshot snapshot(AppendPause appends) {
        pause = appends;
        return new LogSnapshot(this, locks, segments);
    }

    LocalTier localTier() {
        return new LocalTier(this, locks, segments, offsets, tail, epochs, role);
    }

    /** Returns the producer snapshot where a segment begins. With {@code renaming} held. */
    ByteBuffer producersAt(long baseOffset) throws IOException {
        checkpoint.store(false);
        return replay.snapshotAt(snapshots, baseOffset, new ProducerStates(partition));
    }

    LogLimits limits() {
        return limits;
    }

    /** Whether the start missed records that had been on stable storage. */
    boolean lacksRecords() {
        return lacksRecords;
    }

    /** It replaces a log that had records, and whose directory the start did not find. */
    void replacesLostLog() {
        lacksRecords = true;
    }

    /** Whether it was closed in order, and the start found it as it was left. */
    boolean isAsClosed() {
        return asClosed;
    }

    LogDir dir() {
        return place.dir();
    }

    Path folder() {
        return place.folder().path();
    }

    /** Runs it when nobody can be reading files any more that are taken out of the log now. */
    void deleteLater(LogHousekeeping.Task removal) {
        dir().housekeeping().later(limits.fileDeleteDelayMs(), removal);
    }

    LogFiles files() {
        return files;
    }

    CommitRequests commits() {
        return commits;
    }

    LogFlush flush() {
        return flush;
    }

    LogCheckpoint checkpoint() {
        return checkpoint;
    }

    Availability availability() {
        return availability;
    }

    /**
     * Refuses everything from now on; slices taken before stay readable until the log is closed. Waits for an append or sync in progress, because
     * those use the directory's name, which may soon be another log's.
     */
    void delete() {
        locks.renaming().lock();
        locks.flushing().lock();
        locks.appending().lock();
        try {
            availability.delete();
        } finally {
            locks.appending().unlock();
            locks.flushing().unlock();
            locks.renaming().unlock();
        }
        availability.tell();
    }

    /** Writes what makes the next start quick, and ends. Whether it could be written, the checkpoint tells. */
    void close() {
        flush.sync();
        try {
            checkpoint.complete();
            replica.storeManifest();
        } catch (IOException | RuntimeException e) {
            LOG.warn("{} was not closed cleanly and will be recovered at the next start: {}", folder(), e.toString());
        }
        abandon();
    }

    /** Ends without writing anything. */
    void abandon() {
        locks.renaming().lock();
        locks.appending().lock();
        try {
            availability.close();
            segments.all().forEach(this::close);
        } finally {
            locks.appending().unlock();
            locks.renaming().unlock();
        }
        availability.tell();
    }

    private void close(Segment segment) {
        try {
            segment.close();
        } catch (IOException e) {
            LOG.debug("closing {}", segment.path(".log"), e);
        }
    }
}
