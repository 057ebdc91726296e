package io.millrace.broker.replica;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.replica.FollowerProgress.Goal;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Errors;

/**
 * The leader's state of one partition in one leader epoch: the high watermark, the ISR, and waiting producers. Has no
 * threads or clocks. Confined to one thread at a time, which passes the time in milliseconds from any origin.
 *
 * <p>A record is <em>committed</em>, and acknowledged to its producer, when every replica that is or may be in the ISR
 * has it on stable storage. Consumers read up to the <em>high watermark</em>. It covers the committed records. It also
 * covers the records that all those replicas have appended, as long as no producer waits for stable storage.
 */
public final class LeaderState {

    private final int self;
    private final long maxLagMs;
    private final long epochStartOffset;
    private final Map<Integer, FollowerProgress> followers = new HashMap<>();
    /**
     * Fetches from nodes that are not replicas yet. They may learn of their assignment first, and report only once if
     * nothing is written.
     */
    private final Map<Integer, FollowerFetch> earlyFetches = new HashMap<>();

    private final CommitWaiters waiters = new CommitWaiters();
    /** The followers' log start offsets, and the DeleteRecords requests that wait for them to advance. */
    private final Map<Integer, Long> logStartOffsets = new HashMap<>();

    private final CommitWaiters deletions = new CommitWaiters();
    /**
     * All replicas that were proposed for the ISR in the current partition epoch (Kafka's maximal ISR). Any of the
     * proposals may have been committed, even one that was rejected before.
     */
    private final Set<Integer> proposedIsr = new HashSet<>();

    private PartitionAssignment assigned;
    private long appended;
    private long journaled;
    private long awaited;
    private long committed;
    private long highWatermark;
    private boolean isrChangeInFlight;
    private boolean ended;
    /**
     * Whether the ISR needed no change and its members had everything at the last check, and nothing has changed since.
     * Time alone cannot shrink such an ISR, and expands none.
     */
    private boolean isCalm;

    /**
     * @param appended the log end offset
     * @param journaled the offset up to which the log is on stable storage
     * @param highWatermark the last high watermark that this node knew; never above the true one
     * @param maxLagMs {@code replica.lag.time.max.ms}
     */
    public LeaderState(
            int self,
            PartitionAssignment assigned,
            long appended,
            long journaled,
            long highWatermark,
            long maxLagMs,
            long now) {
        this.self = self;
        this.assigned = assigned;
        this.maxLagMs = maxLagMs;
        this.appended = appended;
        this.journaled = journaled;
        this.epochStartOffset = appended;
        // A producer may have been waiting for any of these records, and may retry.
        this.awaited = appended;
        this.highWatermark = Math.min(highWatermark, appended);
        for (int replica : assigned.state().replicas()) {
            long nodeEpoch =
                    assigned.nodes().node(replica).map(NodeImage::epoch).orElse(-1L);
            followers.put(
                    replica,
                    FollowerProgress.unknown(nodeEpoch, assigned.state().isr().contains(replica), leaderPosition(now)));
        }
        advanceHighWatermark(now);
    }

    public int leaderEpoch() {
        return assigned.state().leaderEpoch();
    }

    /** Whether the ISR is large enough for {@code acks=all}. Must be checked before records are written. */
    public boolean canAcknowledge() {
        return assigned.hasEnoughInSync();
    }

    boolean hasOtherCompleteReplica() {
        return assigned.state().presumedComplete().size() > 1;
    }

    /** Applies a metadata change within the same leader epoch. */
    public void update(PartitionAssignment next, long now) {
        if (next.state().partitionEpoch() > assigned.state().partitionEpoch()) {
            proposedIsr.clear();
            isrChangeInFlight = false;
        }
        assigned = next;
        isCalm = false;
        for (int replica : next.state().replicas()) {
            followers.computeIfAbsent(replica, _ -> {
                FollowerProgress unknown = FollowerProgress.unknown(-1, false, leaderPosition(now));
                FollowerFetch earlyFetch = earlyFetches.remove(replica);
                return earlyFetch == null ? unknown : unknown.with(earlyFetch, leaderPosition(now));
            });
        }
        followers.keySet().retainAll(next.state().replicas());
        advanceHighWatermark(now);
    }

    /**
     * Records an append on the leader.
     *
     * @param end the new log end offset
     * @param isAwaited whether the producer waits for the commit; consumers then do not see the records before it
     */
    public void appended(long end, boolean isAwaited, long now) {
        isCalm = false;
        Goal before = leaderPosition(now);
        followers.replaceAll((replica, progress) ->
                isInSync(replica) || proposedIsr.contains(replica) ? progress.beforeAppend(before) : progress);
        appended = end;
        if (isAwaited) {
            awaited = end;
        }
        advanceHighWatermark(now);
    }

    /** Records that the leader has everything before that offset on stable storage. */
    public void journaled(long end, long now) {
        journaled = Math.max(journaled, end);
        advanceHighWatermark(now);
    }

    /** Records a follower's progress. */
    public void fetched(FollowerFetch fetch, long now) {
        isCalm = false;
        if (followers.computeIfPresent(fetch.replica(), (_, progress) -> progress.with(fetch, leaderPosition(now)))
                == null) {
            earlyFetches.put(fetch.replica(), fetch);
        }
        advanceHighWatermark(now);
    }

    /** Records a follower's log start offset. */
    public void updateLogStartOffset(int replica, long offset) {
        logStartOffsets.put(replica, offset);
    }

    /** Returns a follower's log start offset; 0 before it has reported one. */
    long logStartOffset(int replica) {
        return logStartOffsets.getOrDefault(replica, 0L);
    }

    /** Returns the offset up to which all required replicas have the records on stable storage. */
    public long committed() {
        return committed;
    }

    /** Returns the high watermark, up to which consumers read. */
    public long highWatermark() {
        return highWatermark;
    }

    /**
     * Returns the latest offset for consumers; empty until the high watermark covers all that the previous leader may
     * have exposed (KIP-207).
     */
    public OptionalLong latestOffset() {
        return highWatermark >= epochStartOffset ? OptionalLong.of(highWatermark) : OptionalLong.empty();
    }

    /** Returns the offset up to which followers must write to stable storage at once, because a producer waits. */
    public long awaited() {
        return awaited;
    }

    /**
     * Registers a callback for when everything before the offset is committed. If leadership ends first, it gets an
     * error, and the records may or may not survive. {@link #due} returns the callback when it is ready.
     */
    public void await(long offset, Consumer<Errors> callback) {
        waiters.add(offset, callback);
    }

    /**
     * Like {@link #await}, for when no follower that could become leader has records before the offset. They would
     * reappear.
     */
    public void awaitDeleted(long offset, Consumer<Errors> callback) {
        deletions.add(offset, callback);
    }

    /** Removes and returns the callbacks that are ready. The caller runs them where they may take time. */
    public List<Runnable> due() {
        List<Runnable> due = ended ? waiters.failAll(Errors.NOT_LEADER_OR_FOLLOWER) : waiters.completeUpTo(committed);
        if (deletions.isEmpty()) {
            return due;
        }
        return Stream.concat(
                        due.stream(),
                        (ended
                                        ? deletions.failAll(Errors.NOT_LEADER_OR_FOLLOWER)
                                        : deletions.completeUpTo(lowWatermark()))
                                .stream())
                .toList();
    }

    private long lowWatermark() {
        return followers.keySet().stream()
                .filter(replica -> replica != self && (isInSync(replica) || proposedIsr.contains(replica)))
                .mapToLong(replica -> logStartOffsets.getOrDefault(replica, 0L))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Ends leadership, because of a new leader epoch or a lost lease. {@link #due} then fails all callbacks. */
    public void end() {
        ended = true;
    }

    /**
     * Returns the ISR change to request from the controller, if one is needed: an ISR shrink for followers that lag, an
     * ISR expansion for those that have caught up. {@link #onIsrChangeResponse} must follow, with any error if there is
     * no
     * response.
     */
    public Optional<IsrChangeRequest> proposeIsrChange(long now) {
        if (isrChangeInFlight || ended || isCalm) {
            return Optional.empty();
        }
        Map<Integer, Long> members = new HashMap<>();
        for (int replica : assigned.state().replicas()) {
            FollowerProgress progress = followers.get(replica);
            if (replica == self
                    || (isInSync(replica)
                            ? progress.isCaughtUp(leaderPosition(now), maxLagMs)
                            : mayJoinIsr(replica, progress))) {
                members.put(
                        replica,
                        assigned.nodes().node(replica).map(NodeImage::epoch).orElse(-1L));
            }
        }
        if (members.keySet().equals(Set.copyOf(assigned.state().isr()))
                && members.keySet().containsAll(proposedIsr)) {
            Goal leader = leaderPosition(now);
            isCalm = members.keySet().stream()
                    .filter(replica -> replica != self)
                    .map(followers::get)
                    .allMatch(follower -> leader.isReached(follower.appended(), follower.journaled()));
            return Optional.empty();
        }
        isrChangeInFlight = true;
        proposedIsr.addAll(members.keySet());
        PartitionState state = assigned.state();
        return Optional.of(new IsrChangeRequest(
                assigned.topic(),
                assigned.index(),
                self,
                members.get(self),
                state.leaderEpoch(),
                state.partitionEpoch(),
                members));
    }

    /** Whether {@link #proposeIsrChange} returns nothing, at any time, until another method changes the state. */
    boolean isCalm() {
        return isCalm;
    }

    /** Handles the controller's response to an ISR change. The change takes effect only when the image has it. */
    public void onIsrChangeResponse(IsrChangeRequest request, Errors error) {
        boolean isCurrent = request.partitionEpoch() == assigned.state().partitionEpoch();
        // These results mean that a newer partition state will arrive.
        boolean isSuperseded =
                error == Errors.NONE || error == Errors.INVALID_UPDATE_VERSION || error == Errors.FENCED_LEADER_EPOCH;
        if (isCurrent && !isSuperseded) {
            isrChangeInFlight = false;
        }
    }

    private boolean isInSync(int replica) {
        return assigned.state().isr().contains(replica);
    }

    /**
     * A follower joins the ISR only with all records that were committed or read. That includes those of previous
     * leaders, whose last high watermark this leader may not know. It must have fetched even if this log is empty,
     * because it may have records that it has yet to truncate.
     */
    private boolean mayJoinIsr(int replica, FollowerProgress progress) {
        return progress.hasFetched()
                && assigned.nodes().isLive(replica, progress.nodeEpoch())
                && progress.appended() >= Math.max(highWatermark, epochStartOffset)
                && progress.journaled() >= Math.max(committed, epochStartOffset);
    }

    private Goal leaderPosition(long now) {
        return new Goal(now, appended, awaited);
    }

    private void advanceHighWatermark(long now) {
        if (!assigned.hasEnoughInSync()) {
            // The replicas that left the ISR last are eligible leaders only because nothing is committed without them.
            return;
        }
        long replicated = appended;
        long stable = journaled;
        for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
            if (follower.getKey() != self && countsForHighWatermark(follower.getKey(), follower.getValue(), now)) {
                replicated = Math.min(replicated, follower.getValue().appended());
                stable = Math.min(stable, follower.getValue().journaled());
            }
        }
        committed = Math.max(committed, stable);
        highWatermark = Math.max(highWatermark, stable >= awaited ? replicated : stable);
    }

    /** Returns whether commits wait for the follower. */
    boolean countsForHighWatermark(int replica, long now) {
        FollowerProgress progress = followers.get(replica);
        return progress != null && countsForHighWatermark(replica, progress, now);
    }

    /**
     * A follower that is about to join the ISR also counts. Otherwise it would never catch up with the others' commits.
     */
    private boolean countsForHighWatermark(int replica, FollowerProgress progress, long now) {
        return isInSync(replica)
                || proposedIsr.contains(replica)
                || assigned.nodes().isLive(replica, progress.nodeEpoch())
                        && progress.isCaughtUp(leaderPosition(now), maxLagMs);
    }
}
