package io.millrace.broker.replica;

import io.millrace.broker.control.IsrWish;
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
 * One partition while this node leads it in one epoch: which records are committed, who is in sync, who waits. Has no thread and no clock: one thread at
 * a time calls it, with the time in milliseconds from any beginning.
 *
 * <p>A record is <em>committed</em>, and its producer answered, when every replica that is or may be in sync has it on stable storage. Consumers
 * read up to the <em>high watermark</em>: so far, and beyond it what all of them have, as long as nobody waits for any of it to be stored.
 */
public final class LeaderState {

    private final int self;
    private final long lagLimit;
    private final long epochStart;
    private final Map<Integer, FollowerProgress> followers = new HashMap<>();
    /** What nodes said that are no replicas yet: they may know it earlier than this one, and say it once only if nothing is written. */
    private final Map<Integer, FollowerFetch> early = new HashMap<>();
    private final CommitWaiters waiters = new CommitWaiters();
    /** Where the followers' logs begin, and who waits for that to be later. */
    private final Map<Integer, Long> starts = new HashMap<>();
    private final CommitWaiters deletions = new CommitWaiters();
    /** Everybody this leader asked for since the partition epoch it knows: any of the wishes may have been granted, even one that was refused before. */
    private final Set<Integer> wished = new HashSet<>();
    private Assigned assigned;
    private long appended;
    private long journaled;
    private long awaited;
    private long committed;
    private long highWatermark;
    private boolean asking;
    private boolean ended;

    /**
     * @param appended      end of this node's log
     * @param journaled     how much of it is on stable storage
     * @param highWatermark as this node knew it until now; never above the true one
     * @param lagLimit      {@code replica.lag.time.max.ms}
     */
    public LeaderState(int self, Assigned assigned, long appended, long journaled, long highWatermark, long lagLimit, long now) {
        this.self = self;
        this.assigned = assigned;
        this.lagLimit = lagLimit;
        this.appended = appended;
        this.journaled = journaled;
        this.epochStart = appended;
        // Somebody may have been waiting for any of these records, and ask again.
        this.awaited = appended;
        this.highWatermark = Math.min(highWatermark, appended);
        for (int replica : assigned.state().replicas()) {
            long nodeEpoch = assigned.nodes().node(replica).map(NodeImage::epoch).orElse(-1L);
            followers.put(replica, FollowerProgress.unknown(nodeEpoch, assigned.state().isr().contains(replica), here(now)));
        }
        advance(now);
    }

    public int leaderEpoch() {
        return assigned.state().leaderEpoch();
    }

    /** Whether records can be acknowledged, which is to be asked before they are written. */
    public boolean canAcknowledge() {
        return assigned.hasEnoughInSync();
    }

    boolean hasOtherCompleteReplica() {
        return assigned.state().presumedComplete().size() > 1;
    }

    /** The image has changed, in the same leader epoch. */
    public void follow(Assigned next, long now) {
        if (next.state().partitionEpoch() > assigned.state().partitionEpoch()) {
            wished.clear();
            asking = false;
        }
        assigned = next;
        for (int replica : next.state().replicas()) {
            followers.computeIfAbsent(replica, _ -> {
                FollowerProgress unknown = FollowerProgress.unknown(-1, false, here(now));
                FollowerFetch known = early.remove(replica);
                return known == null ? unknown : unknown.with(known, here(now));
            });
        }
        followers.keySet().retainAll(next.state().replicas());
        advance(now);
    }

    /**
     * This node has appended records.
     *
     * @param end      of the log
     * @param isWaited whether the producer waits until they are committed; they are not read before
     */
    public void appended(long end, boolean isWaited, long now) {
        appended = end;
        if (isWaited) {
            awaited = end;
        }
        advance(now);
    }

    /** This node has everything before that offset on stable storage. */
    public void journaled(long end, long now) {
        journaled = Math.max(journaled, end);
        advance(now);
    }

    /** A follower has so much. */
    public void fetched(FollowerFetch fetch, long now) {
        if (followers.computeIfPresent(fetch.replica(), (_, progress) -> progress.with(fetch, here(now))) == null) {
            early.put(fetch.replica(), fetch);
        }
        advance(now);
    }

    /** A follower has no records before that offset. */
    public void starts(int replica, long offset) {
        starts.put(replica, offset);
    }

    /** Up to where every record is on stable storage wherever it has to be. */
    public long committed() {
        return committed;
    }

    /** Up to where consumers read. */
    public long highWatermark() {
        return highWatermark;
    }

    /** What a consumer is told of the end: nothing before this leader knows of all that its predecessor may have told (KIP-207). */
    public OptionalLong latestOffset() {
        return highWatermark >= epochStart ? OptionalLong.of(highWatermark) : OptionalLong.empty();
    }

    /** Up to where followers are to write to stable storage at once, since somebody waits for it. */
    public long awaited() {
        return awaited;
    }

    /**
     * Tells when everything before the offset is committed, or that this leadership ended before: then it is unknown what becomes of it. Who is told
     * is among {@link #due}.
     */
    public void await(long offset, Consumer<Errors> then) {
        waiters.add(offset, then);
    }

    /** Likewise, when no follower that may lead next has records before the offset: they would be there again. */
    public void awaitDeleted(long offset, Consumer<Errors> then) {
        deletions.add(offset, then);
    }

    /** Those who have not to wait any more, each once; to be run where they may take time. */
    public List<Runnable> due() {
        List<Runnable> due = ended ? waiters.all(Errors.NOT_LEADER_OR_FOLLOWER) : waiters.upTo(committed);
        if (deletions.isEmpty()) {
            return due;
        }
        return Stream.concat(due.stream(), (ended ? deletions.all(Errors.NOT_LEADER_OR_FOLLOWER) : deletions.upTo(lowWatermark())).stream()).toList();
    }

    private long lowWatermark() {
        return followers.keySet().stream().filter(replica -> replica != self && (isInSync(replica) || wished.contains(replica)))
                .mapToLong(replica -> starts.getOrDefault(replica, 0L)).min().orElse(Long.MAX_VALUE);
    }

    /** Another leader, another epoch, or no lease any more: {@link #due} tells all who wait. */
    public void end() {
        ended = true;
    }

    /** The ISR to ask the controller for, if another one is right than there is; then {@link #answered} is to be called, with any error if no answer comes. */
    public Optional<IsrWish> wish(long now) {
        if (asking || ended) {
            return Optional.empty();
        }
        Map<Integer, Long> members = new HashMap<>();
        for (int replica : assigned.state().replicas()) {
            FollowerProgress progress = followers.get(replica);
            if (replica == self || (isInSync(replica) ? progress.isCaughtUp(here(now), lagLimit) : mayJoin(replica, progress))) {
                members.put(replica, assigned.nodes().node(replica).map(NodeImage::epoch).orElse(-1L));
            }
        }
        if (members.keySet().equals(Set.copyOf(assigned.state().isr())) && members.keySet().containsAll(wished)) {
            return Optional.empty();
        }
        asking = true;
        wished.addAll(members.keySet());
        PartitionState state = assigned.state();
        return Optional.of(new IsrWish(assigned.topic(), assigned.index(), self, members.get(self), state.leaderEpoch(), state.partitionEpoch(), members));
    }

    /** What the controller said to a wish. It is in force only when the image has it. */
    public void answered(IsrWish wish, Errors error) {
        boolean isCurrent = wish.partitionEpoch() == assigned.state().partitionEpoch();
        // After these there is a newer state, which will come.
        boolean isOver = error == Errors.NONE || error == Errors.INVALID_UPDATE_VERSION || error == Errors.FENCED_LEADER_EPOCH;
        if (isCurrent && !isOver) {
            asking = false;
        }
    }

    private boolean isInSync(int replica) {
        return assigned.state().isr().contains(replica);
    }

    /** It must have all that is committed or was read, of former leaders, too, whose last word this one may not have heard. */
    private boolean mayJoin(int replica, FollowerProgress progress) {
        return assigned.nodes().isLive(replica, progress.nodeEpoch()) && progress.appended() >= Math.max(highWatermark, epochStart)
                && progress.journaled() >= Math.max(committed, epochStart);
    }

    private Goal here(long now) {
        return new Goal(now, appended, awaited);
    }

    private void advance(long now) {
        if (!assigned.hasEnoughInSync()) {
            // Those who left the ISR last can lead only because nothing is committed without them.
            return;
        }
        long everywhere = appended;
        long stable = journaled;
        for (Map.Entry<Integer, FollowerProgress> follower : followers.entrySet()) {
            if (follower.getKey() != self && counts(follower.getKey(), follower.getValue(), now)) {
                everywhere = Math.min(everywhere, follower.getValue().appended());
                stable = Math.min(stable, follower.getValue().journaled());
            }
        }
        committed = Math.max(committed, stable);
        highWatermark = Math.max(highWatermark, stable >= awaited ? everywhere : stable);
    }

    /** Who is about to be in sync counts, too, or else it would never reach what the others commit meanwhile. */
    private boolean counts(int replica, FollowerProgress progress, long now) {
        return isInSync(replica) || wished.contains(replica)
                || assigned.nodes().isLive(replica, progress.nodeEpoch()) && progress.isCaughtUp(here(now), lagLimit);
    }
}
