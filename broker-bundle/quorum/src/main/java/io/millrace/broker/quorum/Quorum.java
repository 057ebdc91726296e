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
 * This node's part in the agreement on one log. A majority of the voters has to be there for anything to change; what was applied is never lost as long as
 * a majority of them keeps its disks.
 *
 * <p>Every method may be called by any thread and none waits for other members, but for {@link #close}, which waits for the quorum's thread. Futures are
 * completed by the quorum's thread: whoever goes on from there and may take long goes on elsewhere.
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
     * A new cluster of one, which begins with that state; self leads at once. The machine is given the state with {@link Machine#restore}. Until this
     * returns, {@link #isThere} can be false after a crash, and then nothing was decided.
     *
     * @throws UncheckedIOException if the folder cannot be written, or has a log already
     */
    public static Quorum found(Path folder, Member self, byte[] snapshot, Machine machine, Link link) {
        return create(folder, self, beginning(self, snapshot), Settings.STANDARD, machine, link);
    }

    /**
     * An empty log that waits until a leader admits and fills it: some member is to be asked to {@link #admit} self. Only then the machine is called.
     *
     * @throws UncheckedIOException as {@link #found}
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
            throw new UncheckedIOException("the quorum's log cannot be made: " + refused.getMessage(), refused);
        }
    }

    /**
     * A log that was there. The machine is given its newest snapshot; what came after that is applied when a leader says that it is committed.
     *
     * @param self its address may have changed, and the others learn it; its node and id are those of the folder
     * @throws UncheckedIOException if the folder is damaged or another member's; the message names the file and the mend
     */
    public static Quorum open(Path folder, Member self, Machine machine, Link link) {
        return open(folder, self, Settings.STANDARD, FileChannel::open, machine, link);
    }

    static Quorum open(Path folder, Member self, Settings settings, Channels channels, Machine machine, Link link) {
        try {
            Store store = Store.open(folder, self, false, channels);
            return new Quorum(folder, new Participant(folder, self, store, settings, channels, machine, link));
        } catch (IOException refused) {
            throw new UncheckedIOException("the quorum's log cannot be opened: " + refused.getMessage(), refused);
        }
    }

    /** Whether there is a log to {@link #open}. */
    public static boolean isThere(Path folder) {
        return self(folder).isPresent();
    }

    /**
     * Whose copy of the log is there, as it was last opened: a node need not remember its id elsewhere. Whether it votes is known by {@link #members} only.
     *
     * @throws UncheckedIOException if the folder is damaged
     */
    public static Optional<Member> self(Path folder) {
        try {
            return Store.owner(folder);
        } catch (IOException damaged) {
            throw new UncheckedIOException("the quorum's log cannot be opened: " + damaged.getMessage(), damaged);
        }
    }

    /** What a {@link Link} brought. Never blocks; refuses garbage with a log line. */
    public void received(byte[] message) {
        try {
            Letter letter = MessageCodec.decode(message);
            participant.arrived(letter);
            thread.receive(() -> participant.received(letter), message.length);
        } catch (IllegalArgumentException garbage) {
            LOG.warn("the quorum refuses a message: {}", garbage.getMessage());
        }
    }

    /**
     * Any member may propose. The entry is sent to the leader, and again after a while or when another leads, until it was applied here. It is given to the
     * machine once, unless thousands of others come between.
     *
     * @param entry 16 MB at most, not to be changed any more
     * @return completes when the entry was applied <em>on this member</em>, with what the machine returned. Fails with a
     *     {@link java.util.concurrent.TimeoutException} after the given time: then it is unknown whether it is or will be in force
     */
    public CompletableFuture<Boolean> propose(byte[] entry, Duration timeout) {
        if (entry.length > Settings.MAX_ENTRY) {
            return CompletableFuture.failedFuture(new IllegalArgumentException("an entry has " + entry.length + " bytes, more than " + Settings.MAX_ENTRY));
        }
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        result.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return thread.ask(() -> participant.propose(entry, result), entry.length, result);
    }

    /**
     * Adds that member, makes a learner a voter, or corrects an address; never takes a vote away. Works on any member by asking the leader. A new voter
     * learns first and votes when it has caught up; it takes the place of the one with the same node and another id. No change is begun that would need the
     * consent of voters who are away.
     *
     * @return completes when it is so, at once if it was; goes on trying until then, or until whoever waits cancels it or lets it time out
     */
    public CompletableFuture<Void> admit(Member member) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.admit(member, result), 0, result);
    }

    /** Takes the node's member away, as {@link #admit} adds it. Refused with an {@link IllegalArgumentException} for the only voter. */
    public CompletableFuture<Void> remove(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.remove(node, result), 0, result);
    }

    /** Makes the node's member a learner, as {@link #admit} makes it a voter. Never completes for the only voter. */
    public CompletableFuture<Void> demote(int node) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.demote(node, result), 0, result);
    }

    /** That member has said where it listens now, which needs no majority, unlike a change of the log. */
    public void locate(Member member) {
        thread.receive(() -> participant.locate(member), 0);
    }

    /** Whether this member may have lost entries that it acknowledged, so that it counts only in unanimous elections until a leader has refilled its log. */
    public boolean isIncomplete() {
        return participant.isIncomplete();
    }

    /** By the newest entry that this member has, and without a leader at the addresses last heard of. Empty as long as nobody has admitted it. */
    public List<Member> members() {
        return participant.view().members();
    }

    /** The node that leads as far as this member knows. */
    public OptionalInt leader() {
        return participant.view().leader();
    }

    /**
     * Whether this member leads, has applied all of before, and no other can have been elected. This ends in time also where the machine cannot be
     * told, since the disk hangs or the process was paused.
     */
    public boolean isLeading() {
        return participant.isLeading();
    }

    /** Why this member has left the quorum for as long as the process runs; empty if it has not. */
    public Optional<String> failure() {
        return Optional.ofNullable(thread.failure()).map(cause -> cause instanceof IllegalStateException ? cause.getMessage() : cause.toString());
    }

    /** Rises with each election. */
    public long term() {
        return participant.view().term();
    }

    /** Index of the last entry that the machine was given, alone or in a snapshot. */
    public long appliedIndex() {
        return participant.applied();
    }

    /** On the leader, how far each member is; empty elsewhere. */
    public List<Progress> progress() {
        return participant.view().progress();
    }

    /**
     * Hands leadership over to the most advanced voter, for an orderly stop.
     *
     * @return completes when this member does not lead any more, or at once if it does not lead or no other can
     */
    public CompletableFuture<Void> resign() {
        CompletableFuture<Void> result = new CompletableFuture<>();
        return thread.ask(() -> participant.resign(result), 0, result);
    }

    /** Ends the thread. What was proposed and is not applied here fails with an {@link IllegalStateException}. */
    @Override
    public void close() {
        thread.close();
    }
}
