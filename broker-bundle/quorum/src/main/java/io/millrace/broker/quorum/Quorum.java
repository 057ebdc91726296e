package io.millrace.broker.quorum;

import io.millrace.broker.quorum.MessageCodec.Letter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's member of the Raft quorum, and the entry point of the package. A change needs a majority of the voters.
 * An applied entry is never lost as long as a majority of the voters keep their disks.
 *
 * <p>Thread-safe. No method waits for other members; only {@link #close} waits, for the quorum thread. That thread
 * completes the futures, so slow continuations must run on another thread.
 */
public final class Quorum implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(Quorum.class);

    private final Participant participant;
    private final QuorumThread thread;

    private Quorum(Path folder, Participant participant) {
        this.participant = participant;
        this.thread = new QuorumThread(folder, participant);
    }

    /**
     * Bootstraps a new quorum with this member as its only voter and immediate leader. The initial state is passed to
     * {@link StateMachine#restore}. After a crash during this call {@link #exists} may be false, and then nothing was
     * committed.
     *
     * @throws UncheckedIOException if the directory is not writable or already contains a log
     */
    public static Quorum found(Path folder, Member self, byte[] snapshot, Machine machine, Link link) {
        return create(folder, self, beginning(self, snapshot), Settings.STANDARD, machine, link);
    }

    /**
     * Creates an empty log that waits for a leader to add this member and replicate to it. Some member must call
     * {@link #addMember} for it. The state machine is not called before then.
     *
     * @throws UncheckedIOException as {@link #bootstrap} does
     */
    public static Quorum join(Path folder, Member self, Machine machine, Link link) {
        return create(folder, self, Snapshot.NONE, Settings.STANDARD, machine, link);
    }

    static Snapshot beginning(Member self, byte[] state) {
        return new Snapshot(1, 1, new Members(List.of(self.voting(true))), new Answers(Answers.MOST).before(state));
    }

    static Quorum create(Path folder, Member self, Snapshot first, Settings settings, Machine machine, Link link) {
        try {
            Store store = Store.create(folder, self, first, FileChannel::open);
            return new Quorum(folder, new Participant(folder, self, store, settings, FileChannel::open, machine, link));
        } catch (IOException refused) {
            throw new UncheckedIOException("cannot create the metadata log: " + refused.getMessage(), refused);
        }
    }

    /**
     * Opens an existing log and restores the state machine from the latest snapshot. Later entries are applied once a
     * leader reports them as committed.
     *
     * @param self this member. Its node id and member id must match the directory; a new address is passed on to the
     *     other members
     * @throws UncheckedIOException if the directory is damaged or belongs to another member; the message names the file
     *     and the fix
     */
    public static Quorum open(Path folder, Member self, Machine machine, Link link) {
        return open(folder, self, Settings.STANDARD, FileChannel::open, machine, link);
    }

    static Quorum open(Path folder, Member self, Settings settings, Channels channels, Machine machine, Link link) {
        try {
            Store store = Store.open(folder, self, false, channels);
            return new Quorum(folder, new Participant(folder, self, store, settings, channels, machine, link));
        } catch (IOException refused) {
            throw new UncheckedIOException("cannot open the metadata log: " + refused.getMessage(), refused);
        }
    }

    /** Returns whether the directory contains a log to {@link #open}. */
    public static boolean isThere(Path folder) {
        return self(folder).isPresent();
    }

    /**
     * Returns the member that owns the log, as of the last time it was opened, so a node need not store its member id
     * elsewhere. Only {@link #members} knows whether it is a voter.
     *
     * @throws UncheckedIOException if the directory is damaged
     */
    public static Optional<Member> self(Path folder) {
        try {
            return Store.owner(folder);
        } catch (IOException damaged) {
            throw new UncheckedIOException("cannot open the metadata log: " + damaged.getMessage(), damaged);
        }
    }

    /** Accepts a message from the {@link Transport}. Never blocks; logs and drops a malformed message. */
    public void received(byte[] message) {
        try {
            Letter letter = MessageCodec.decode(message);
            participant.arrived(letter);
            thread.receive(() -> participant.received(letter), message.length);
        } catch (IllegalArgumentException garbage) {
            LOG.warn("dropping an invalid Raft message: {}", garbage.getMessage());
        }
    }

    /**
     * Proposes an entry; works on any member. The entry is sent to the leader, and resent after a timeout or a leader
     * change, until this member has applied it. The state machine gets it once, unless thousands of other entries are
     * committed between two attempts.
     *
     * @param entry at most 16 MB; must not be modified afterwards
     * @return a future that completes with the state machine's result once the entry is applied <em>on this
     *     member</em>. After the timeout it fails with {@link java.util.concurrent.TimeoutException}, and the entry may
     *     or may not be committed
     */
    public CompletableFuture<Boolean> propose(byte[] entry, Duration timeout) {
        if (entry.length > Settings.MAX_ENTRY) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("a metadata log entry of " + entry.length + " bytes exceeds the limit of " + Settings.MAX_ENTRY));
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return thread.ask(() -> participant.propose(entry, result), entry.length, result);
    }

    /**
     * Adds a member, promotes a learner or updates an address; never demotes. Works on any member, by forwarding to the
     * leader. A new voter starts as a learner and is promoted once it has caught up. It replaces any member with the
     * same node id. The leader starts no change that would need votes from unreachable voters.
     *
     * @return a future that completes when the change is committed, or at once if none is needed. The change is retried
     *     until then, or until the future is cancelled or times out
     */
    public CompletableFuture<Void> admit(Member member) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.admit(member, result), 0, result);
    }

    /**
     * Removes the node's member; otherwise like {@link #addMember}. Fails with {@link IllegalArgumentException} for the
     * only voter.
     */
    public CompletableFuture<Void> remove(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.remove(node, result), 0, result);
    }

    /**
     * Demotes the node's member to a learner; otherwise like {@link #addMember}. Never completes for the only voter.
     */
    public CompletableFuture<Void> demote(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.demote(node, result), 0, result);
    }

    /** Records the address that a member reported for itself. Unlike a membership change, this needs no majority. */
    public void locate(Member member) {
        thread.receive(() -> participant.locate(member), 0);
    }

    /**
     * Returns whether this member may have lost entries that it acknowledged. Its vote then counts only in unanimous
     * elections, until a leader has repaired its log.
     */
    public boolean isIncomplete() {
        return participant.isIncomplete();
    }

    /**
     * Returns the members according to this member's latest entry; without a leader, with their last reported
     * addresses. Empty until this member has been added.
     */
    public List<Member> members() {
        return participant.view().members();
    }

    /** Returns the node id of the leader, as far as this member knows. */
    public OptionalInt leader() {
        return participant.view().leader();
    }

    /**
     * Returns whether this member is the leader, has applied all entries of earlier terms, and holds the leader lease.
     * The lease expires on time even if the state machine cannot be notified, because the disk hangs or the process was
     * paused.
     */
    public boolean isLeading() {
        return participant.isLeading();
    }

    /** Returns the error that made this member leave the quorum until the next restart; empty if there is none. */
    public Optional<String> failure() {
        return Optional.ofNullable(thread.failure()).map(cause -> cause instanceof IllegalStateException ? cause.getMessage() : cause.toString());
    }

    /** Returns the current term, which increases with each election. */
    public long term() {
        return participant.view().term();
    }

    /** Returns the index of the last entry applied to the state machine, directly or through a snapshot. */
    public long appliedIndex() {
        return participant.applied();
    }

    /** Returns the progress of each member; empty unless this member is the leader. */
    public List<Progress> progress() {
        return participant.view().progress();
    }

    /**
     * Starts a leadership transfer to the most up-to-date voter, for a controlled shutdown.
     *
     * @return a future that completes when this member is no longer the leader, or at once if it is not the leader or
     *     no other voter can take over
     */
    public CompletableFuture<Void> resign() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.resign(result), 0, result);
    }

    /** Stops the quorum thread. Pending proposals fail with {@link IllegalStateException}. */
    @Override
    public void close() {
        thread.close();
    }
}
