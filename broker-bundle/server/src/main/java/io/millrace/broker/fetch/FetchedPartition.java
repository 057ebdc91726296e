package io.millrace.broker.fetch;

import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Committed;
import io.millrace.broker.log.PartitionLog.EpochEnd;
import io.millrace.broker.log.RemoteReadException;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.request.Call;
import io.millrace.broker.request.Endpoint;
import io.millrace.broker.request.LeaderHint;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.apache.kafka.common.errors.OffsetOutOfRangeException;
import org.apache.kafka.common.errors.UnknownTopicIdException;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData.EpochEndOffset;
import org.apache.kafka.common.message.FetchResponseData.LeaderIdAndEpoch;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Records;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.resource.ResourceType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One partition of a session. Confined to the fetch that has the session, but for {@link #run}, by which its log says that it moved. It hears of
 * that once for each {@link #arm}, so a session that is not used costs its logs nothing.
 */
final class FetchedPartition implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(FetchedPartition.class);

    private final FetchSession session;
    private final String topic;
    private final Uuid topicId;
    private final AtomicReference<PartitionLog> armed = new AtomicReference<>();
    private FetchPartition asked;
    private TopicPartition partition;
    private PartitionLog log;
    private int leaderEpoch;
    /** Whether the leadership under which the log was found goes on; a deleted log, or a read of any replica, needs none. */
    private BooleanSupplier isStillLed = () -> true;
    /** Whether the log is a follower's, read by a consumer in its rack. */
    private boolean isFollowed;
    /** The follower that the consumer should read instead; -1 if none. */
    private int preferredReplica = -1;
    private RuntimeException refused;
    private PartitionData found;
    /** Why the last read got nothing from the remote store; else null. */
    private RemoteReadException missing;
    /** Releases what was found if that is a slice of remote records; else null. */
    private Runnable release;
    private long limit;
    private long sentHighWatermark = -1;
    private long sentStartOffset = -1;
    /** That found nothing. */
    private int quietLooks;
    private boolean forgotten;

    FetchedPartition(FetchSession session, String topic, Uuid topicId) {
        this.session = session;
        this.topic = topic;
        this.topicId = topicId;
    }

    /** Empty where the session goes by topic id. */
    String topic() {
        return topic;
    }

    /** The topic's name; null if there is no such topic. */
    String knownTopic() {
        return log == null ? null : log.topicPartition().topic();
    }

    Uuid topicId() {
        return topicId;
    }

    void ask(FetchPartition request) {
        asked = request;
    }

    /**
     * Looks up the log.
     *
     * @param ofAnyReplica whether a follower's will do
     * @param rack         the consumer's; empty if it has none
     * @return whether it is another than before, or of another leadership
     */
    boolean find(ClusterMetadata metadata, boolean byTopicId, boolean ofAnyReplica, String rack, Call call) {
        PartitionLog before = log;
        int epochBefore = leaderEpoch;
        try {
            refused = null;
            isFollowed = false;
            preferredReplica = -1;
            String name = !byTopicId ? topic : metadata.image().topic(topicId).map(TopicImage::name)
                    .orElseThrow(() -> new UnknownTopicIdException("unknown topic ID " + topicId));
            partition = new TopicPartition(name, asked.partition());
            call.check(AclOperation.READ, ResourceType.TOPIC, name);
            if (ofAnyReplica) {
                log = metadata.replica(partition);
                isStillLed = () -> true;
            } else if (rack.isEmpty() || !findFollower(metadata, rack)) {
                LedPartition led = metadata.readable(partition);
                log = led.log();
                leaderEpoch = led.leaderEpoch();
                isStillLed = () -> metadata.leader(partition).orElse(null) == led || metadata.partition(partition).isEmpty();
                led.checkEpoch(asked.currentLeaderEpoch());
                if (!rack.isEmpty()) {
                    preferredReplica = metadata.followerReads().preferred(metadata.image(), log, rack, asked.fetchOffset()).orElse(-1);
                }
            }
        } catch (ApiException failed) {
            refused = failed;
        }
        boolean other = log != before || leaderEpoch != epochBefore || refused != null || preferredReplica >= 0;
        if (other) {
            disarm();
        }
        return other;
    }

    /** @return whether this node serves the consumer as a follower */
    private boolean findFollower(ClusterMetadata metadata, String rack) {
        LedPartition followed = metadata.followerReads().readable(metadata.image(), partition, rack).orElse(null);
        if (followed != null) {
            isFollowed = true;
            log = followed.log();
            leaderEpoch = followed.leaderEpoch();
            isStillLed = () -> metadata.followerReads().isStillReadable(followed);
            followed.checkEpoch(asked.currentLeaderEpoch());
        }
        return isFollowed;
    }

    /**
     * Reads from where the client is.
     *
     * @param left      bytes the response may still take
     * @param first     whether it has none yet: then one batch is read even if it is larger
     * @param committed whether to stop at the last stable offset
     * @param version   the request's
     * @return bytes found
     */
    int read(int left, boolean first, boolean committed, short version) {
        missing = null;
        if (release != null) {
            release.run();
            release = null;
        }
        int bytes = look(left, first, committed, version);
        // After the read: a former leader may have truncated its log, and the consumer would take its offset for out of range.
        if (refused == null && !isStillLed.getAsBoolean()) {
            found = failure(new NotLeaderOrFollowerException(partition + ": the leader or the leader epoch has changed"));
            missing = null;
            session.outdated();
            bytes = 0;
        }
        quietLooks = bytes == 0 ? quietLooks + 1 : 0;
        return bytes;
    }

    private int look(int left, boolean first, boolean committed, short version) {
        try {
            if (refused != null) {
                throw refused;
            }
            return readLog(left, first, committed, version);
        } catch (RemoteReadException notAtHand) {
            missing = notAtHand;
            if (!notAtHand.isLoading()) {
                found.setErrorCode(Errors.KAFKA_STORAGE_ERROR.code());
            }
            return 0;
        } catch (OffsetOutOfRangeException outside) {
            // A follower's start may move at any time, and the leader may still have the offset.
            found = failure(isFollowed ? new NotLeaderOrFollowerException(outside.getMessage()) : outside);
            return 0;
        } catch (RuntimeException failed) {
            if (!(failed instanceof ApiException)) {
                LOG.error("{} cannot be read at offset {}", this, asked.fetchOffset(), failed);
            }
            found = failure(failed);
            return 0;
        }
    }

    private int readLog(int left, boolean first, boolean committed, short version) {
        long offset = asked.fetchOffset();
        long stable = log.lastStableOffset();
        long high = log.highWatermark();
        limit = committed ? stable : high;
        long start = log.knownStartOffset();
        found = new PartitionData().setPartitionIndex(asked.partition()).setHighWatermark(high).setLastStableOffset(stable)
                .setLogStartOffset(isFollowed && log.config().tiered() ? -1 : start).setRecords(MemoryRecords.EMPTY).setAbortedTransactions(committed ? List.of() : null);
        if (preferredReplica >= 0) {
            found.setPreferredReadReplica(preferredReplica);
            return 0;
        }
        // Both send the consumer back to the leader. OFFSET_OUT_OF_RANGE could make it reset an offset that is valid.
        if (isFollowed && offset > log.endOffset()) {
            throw new OffsetNotAvailableException(partition + ": this follower does not have offset " + offset + " yet");
        }
        if (isFollowed && offset < start) {
            throw new NotLeaderOrFollowerException(partition + ": this follower no longer has offset " + offset);
        }
        if (asked.lastFetchedEpoch() >= 0) {
            EpochEndOffset diverging = diverging();
            if (diverging != null) {
                found.setDivergingEpoch(diverging);
                return 0;
            }
        }
        if (offset > log.endOffset() || offset < start) {
            throw new OffsetOutOfRangeException(log.topicPartition() + " has offsets " + start + " to " + log.endOffset() + "; out of range: offset " + offset);
        }
        int most = Math.min(left, asked.partitionMaxBytes());
        if (offset >= limit || most <= 0 && !first) {
            return 0;
        }
        LongFunction<Committed> from = at -> committed ? log.readCommitted(at, Math.max(0, most), limit, first)
                : new Committed(log.read(at, Math.max(0, most), limit, first), List.of());
        Committed read = version < EmptyBatches.FIRST_VERSION_THAT_READS_THEM ? EmptyBatches.skip(log, offset, limit, from) : from.apply(offset);
        found.setRecords(read.records()).setAbortedTransactions(committed ? read.aborted() : null);
        if (offset < log.local().startOffset() && found.records().sizeInBytes() > 0) {
            PartitionLog source = log;
            Records slice = (Records) found.records();
            release = () -> source.release(slice);
        }
        return found.records().sizeInBytes();
    }

    boolean hasRemoteSlice() {
        return release != null;
    }

    private EpochEndOffset diverging() {
        EpochEnd end = log.endOfEpoch(asked.lastFetchedEpoch());
        boolean diverges = end.leaderEpoch() >= 0 && (end.leaderEpoch() < asked.lastFetchedEpoch() || end.endOffset() < asked.fetchOffset());
        return diverges ? new EpochEndOffset().setEpoch(end.leaderEpoch()).setEndOffset(end.endOffset()) : null;
    }

    private PartitionData failure(RuntimeException failed) {
        PartitionData data = FetchResponse.partitionResponse(asked.partition(), Errors.forException(failed));
        if (log != null && failed instanceof OffsetOutOfRangeException) {
            data.setHighWatermark(log.highWatermark()).setLogStartOffset(log.knownStartOffset()).setLastStableOffset(log.lastStableOffset());
        }
        return data;
    }

    /** What the last {@link #read} found; null if it was sent. */
    PartitionData found() {
        return found;
    }

    /**
     * An error, another history than the client's or a nearer replica, which it must hear of at once. An error of the remote store waits for the
     * response, because some clients would retry without a pause.
     */
    boolean isUrgent() {
        return found.errorCode() != Errors.NONE.code() && missing == null || found.divergingEpoch().epoch() >= 0 || found.preferredReadReplica() >= 0;
    }

    /** Whether the client should know better where the leader is. */
    boolean isLedOtherwise() {
        return refused instanceof FencedLeaderEpochException || refused instanceof NotLeaderOrFollowerException;
    }

    /** Adds that to what was found. */
    LeaderHint hint(ClusterMetadata metadata, Endpoint endpoint) {
        LeaderHint hint = LeaderHint.of(metadata, partition, endpoint);
        found.setCurrentLeader(new LeaderIdAndEpoch().setLeaderId(hint.leader()).setLeaderEpoch(hint.epoch()));
        return hint;
    }

    /** Whether what was found tells the client anything it has not been told. */
    boolean isNews() {
        return isUrgent() || found.errorCode() != Errors.NONE.code() || found.records().sizeInBytes() > 0 || found.highWatermark() != sentHighWatermark || found.logStartOffset() != sentStartOffset;
    }

    /** What was found is on its way. @return what to run when it has left, or null */
    Runnable sent() {
        // After an error the client is told that there is none any more.
        sentHighWatermark = found.errorCode() == Errors.NONE.code() ? found.highWatermark() : -1;
        sentStartOffset = found.logStartOffset();
        found = null;
        Runnable afterwards = release;
        release = null;
        return afterwards;
    }

    /** Whether there was nothing left to read, so that it need not be looked at until its log moves. */
    boolean isRead() {
        return !isUrgent() && missing == null && asked.fetchOffset() >= limit;
    }

    /** Whether there was nothing to tell of it in two looks one after the other. */
    boolean isQuiet() {
        return quietLooks >= 2 && isRead() && !isNews();
    }

    /** Lets the log say when it moves. @return whether it moved since the last {@link #read} already */
    boolean arm(boolean committed) {
        if (refused != null) {
            return false;
        }
        if (armed.compareAndSet(null, log)) {
            log.addListener(this);
        }
        return limit != (committed ? log.lastStableOffset() : log.highWatermark()) || log.knownStartOffset() > asked.fetchOffset()
                || missing != null && missing.isRetryDue();
    }

    void disarm() {
        PartitionLog heard = armed.getAndSet(null);
        if (heard != null) {
            heard.removeListener(this);
        }
    }

    void forget() {
        forgotten = true;
        disarm();
    }

    boolean isForgotten() {
        return forgotten;
    }

    @Override
    public void run() {
        PartitionLog heard = armed.get();
        if (heard != null) {
            // In this order: were it free to be armed before, the listener that goes could be the next one, and the log would never be heard again.
            heard.removeListener(this);
            if (armed.compareAndSet(heard, null)) {
                session.news(this);
            }
        }
    }

    @Override
    public String toString() {
        return (topic.isEmpty() ? topicId : topic) + "-" + asked.partition();
    }
}
