package io.millrace.broker.quorum;

import io.millrace.broker.quorum.MessageCodec.Packet;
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

    private final RaftDriver driver;
    private final QuorumThread thread;

    private Quorum(Path directory, RaftDriver driver) {
        this.driver = driver;
        this.thread = new QuorumThread(directory, driver);
    }

    /**
     * Bootstraps a new quorum with this member as its only voter and immediate leader. The initial state is passed to
     * {@link StateMachine#restore}. After a crash during this call {@link #exists} may be false, and then nothing was
     * committed.
     *
     * @throws UncheckedIOException if the directory is not writable or already contains a log
     */
    public static Quorum bootstrap(
            Path directory, Member self, byte[] snapshot, StateMachine stateMachine, Transport transport) {
        return create(directory, self, initialSnapshot(self, snapshot), Settings.DEFAULT, stateMachine, transport);
    }

    /**
     * Creates an empty log that waits for a leader to add this member and replicate to it. Some member must call
     * {@link #addMember} for it. The state machine is not called before then.
     *
     * @throws UncheckedIOException as {@link #bootstrap} does
     */
    public static Quorum join(Path directory, Member self, StateMachine stateMachine, Transport transport) {
        return create(directory, self, Snapshot.NONE, Settings.DEFAULT, stateMachine, transport);
    }

    static Snapshot initialSnapshot(Member self, byte[] state) {
        return new Snapshot(
                1,
                1,
                new Members(List.of(self.withVoter(true))),
                new ProposalResults(ProposalResults.MAX_RESULTS).prependTo(state));
    }

    static Quorum create(
            Path directory,
            Member self,
            Snapshot first,
            Settings settings,
            StateMachine stateMachine,
            Transport transport) {
        try {
            Store store = Store.create(directory, self, first, FileChannel::open);
            return new Quorum(
                    directory,
                    new RaftDriver(directory, self, store, settings, FileChannel::open, stateMachine, transport));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create the metadata log: " + e.getMessage(), e);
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
    public static Quorum open(Path directory, Member self, StateMachine stateMachine, Transport transport) {
        return open(directory, self, Settings.DEFAULT, FileChannel::open, stateMachine, transport);
    }

    static Quorum open(
            Path directory,
            Member self,
            Settings settings,
            FileOpener opener,
            StateMachine stateMachine,
            Transport transport) {
        try {
            Store store = Store.open(directory, self, false, opener);
            return new Quorum(
                    directory, new RaftDriver(directory, self, store, settings, opener, stateMachine, transport));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the metadata log: " + e.getMessage(), e);
        }
    }

    /** Returns whether the directory contains a log to {@link #open}. */
    public static boolean exists(Path directory) {
        return self(directory).isPresent();
    }

    /**
     * Returns the member that owns the log, as of the last time it was opened, so a node need not store its member id
     * elsewhere. Only {@link #members} knows whether it is a voter.
     *
     * @throws UncheckedIOException if the directory is damaged
     */
    public static Optional<Member> self(Path directory) {
        try {
            return Store.owner(directory);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot open the metadata log: " + e.getMessage(), e);
        }
    }

    /** Accepts a message from the {@link Transport}. Never blocks; logs and drops a malformed message. */
    public void receive(byte[] message) {
        try {
            Packet packet = MessageCodec.decode(message);
            driver.onArrival(packet);
            thread.receive(() -> driver.receive(packet), message.length);
        } catch (IllegalArgumentException e) {
            LOG.warn("dropping an invalid Raft message: {}", e.getMessage());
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
        if (entry.length > Settings.MAX_ENTRY_BYTES) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("a metadata log entry of " + entry.length
                    + " bytes exceeds the limit of " + Settings.MAX_ENTRY_BYTES));
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return thread.submit(() -> driver.propose(entry, result), entry.length, result);
    }

    /**
     * Adds a member, promotes a learner or updates an address; never demotes. Works on any member, by forwarding to the
     * leader. A new voter starts as a learner and is promoted once it has caught up. It replaces any member with the
     * same node id. The leader starts no change that would need votes from unreachable voters.
     *
     * @return a future that completes when the change is committed, or at once if none is needed. The change is retried
     *     until then, or until the future is cancelled or times out
     */
    public CompletableFuture<Void> addMember(Member member) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.submit(() -> driver.addMember(member, result), 0, result);
    }

    /**
     * Removes the node's member; otherwise like {@link #addMember}. Fails with {@link IllegalArgumentException} for the
     * only voter.
     */
    public CompletableFuture<Void> removeMember(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.submit(() -> driver.removeMember(node, result), 0, result);
    }

    /**
     * Demotes the node's member to a learner; otherwise like {@link #addMember}. Never completes for the only voter.
     */
    public CompletableFuture<Void> demote(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.submit(() -> driver.demote(node, result), 0, result);
    }

    /** Records the address that a member reported for itself. Unlike a membership change, this needs no majority. */
    public void updateAddress(Member member) {
        thread.receive(() -> driver.updateAddress(member), 0);
    }

    /**
     * Returns whether this member may have lost entries that it acknowledged. Its vote then counts only in unanimous
     * elections, until a leader has repaired its log.
     */
    public boolean isIncomplete() {
        return driver.isIncomplete();
    }

    /**
     * Returns the members according to this member's latest entry; without a leader, with their last reported
     * addresses. Empty until this member has been added.
     */
    public List<Member> members() {
        return driver.view().members();
    }

    /** Returns the node id of the leader, as far as this member knows. */
    public OptionalInt leader() {
        return driver.view().leader();
    }

    /**
     * Returns whether this member is the leader, has applied all entries of earlier terms, and holds the leader lease.
     * The lease expires on time even if the state machine cannot be notified, because the disk hangs or the process was
     * paused.
     */
    public boolean isLeader() {
        return driver.isLeader();
    }

    /** Returns the error that made this member leave the quorum until the next restart; empty if there is none. */
    public Optional<String> failure() {
        return Optional.ofNullable(thread.failure())
                .map(cause -> cause instanceof IllegalStateException ? cause.getMessage() : cause.toString());
    }

    /** Returns the current term, which increases with each election. */
    public long term() {
        return driver.view().term();
    }

    /** Returns the index of the last entry applied to the state machine, directly or through a snapshot. */
    public long appliedIndex() {
        return driver.lastApplied();
    }

    /** Returns the progress of each member; empty unless this member is the leader. */
    public List<MemberStatus> progress() {
        return driver.view().progress();
    }

    /**
     * Starts a leadership transfer to the most up-to-date voter, for a controlled shutdown.
     *
     * @return a future that completes when this member is no longer the leader, or at once if it is not the leader or
     *     no other voter can take over
     */
    public CompletableFuture<Void> resign() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.submit(() -> driver.resign(result), 0, result);
    }

    /** Stops the quorum thread. Pending proposals fail with {@link IllegalStateException}. */
    @Override
    public void close() {
        thread.close();
    }
}
