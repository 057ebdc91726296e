package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import io.millrace.broker.quorum.MessageCodec.Letter;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes the {@link Effects} of this member's {@link Raft}: writes to disk, sends messages and applies committed
 * entries to the state machine. Confined to the quorum thread, except for the volatile fields.
 *
 * <p>A disk failure is treated like a crash: the driver discards all state that is not known to be durable, and later
 * restarts from what is on disk.
 */
final class Participant {

    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);
    private static final long BEGINNING = System.nanoTime();
    /** How often pending proposals, membership changes and resignations are checked. */
    private static final long PATIENCE_MS = 50;
    /** The backoff after a snapshot could not be written. */
    private static final long SNAPSHOT_AGAIN_MS = 60_000;
    /** A leader whose write takes longer stops sending heartbeats, so that another leader is elected. */
    private static final long LONGEST_WRITE_MS = 3_000;

    private final Path folder;
    private final Member self;
    private final Settings settings;
    private final Channels channels;
    private final Machine machine;
    private final Link link;
    private final Backing backing;
    private final AcknowledgementFile acknowledgements;
    private final Proposals proposals = new Proposals(ThreadLocalRandom.current().nextLong());
    private final Answers answers = new Answers(Answers.MOST);
    private final Wishes wishes = new Wishes();
    private final List<CompletableFuture<Void>> resignations = new ArrayList<>();
    /** The address that each member last reported for itself, which can be newer than the one in the log. */
    private final Map<Uuid, String> addresses = new HashMap<>();
    private Store store;
    private Raft raft;
    private long nextSnapshot = Long.MIN_VALUE;
    /** Set while a write is in progress; otherwise null. */
    private volatile Presence presence;
    private volatile long applied;
    private volatile boolean isIncomplete;
    private volatile View view = View.NOTHING;

    Participant(Path folder, Member self, Store store, Settings settings, Channels channels, Machine machine, Link link) {
        this.folder = folder;
        this.self = self;
        this.settings = settings;
        this.channels = channels;
        this.machine = machine;
        this.link = link;
        addresses.put(self.id(), self.address());
        this.backing = new Backing(self.id(), settings, new Rules());
        this.acknowledgements = new AcknowledgementFile(folder);
        begin(store);
        restore();
        // Publish the members before the quorum thread takes its first step.
        view = new View(OptionalInt.empty(), view.term(), false, raft.log().members().all(), List.of());
    }

    private void begin(Store next) {
        store = next;
        RaftLog log = next.log(new Rules());
        raft = new Raft(self, settings, new Rules(), new SplittableRandom(), next.ballot(), log, Math.min(applied, log.last()), acknowledgements.read(), now());
        if (log.members().find(self.id()).filter(known -> !known.address().equals(self.address())).isPresent()) {
            wishes.admit(self.voting(false), new CompletableFuture<>());
        }
    }

    /** Returns monotonic time in milliseconds. */
    static long now() {
        return (System.nanoTime() - BEGINNING) / 1_000_000;
    }

    long applied() {
        return applied;
    }

    View view() {
        return view;
    }

    boolean isIncomplete() {
        return isIncomplete;
    }

    /** May be called by any thread. */
    boolean isLeading() {
        return backing.confirms(view, now());
    }

    /** Returns the latest time at which {@link #step} must be called. */
    long deadline() {
        boolean isAwaited = !proposals.isEmpty() || !wishes.isEmpty() || !resignations.isEmpty();
        return isAwaited ? Math.min(raft.deadline(), now() + PATIENCE_MS) : raft.deadline();
    }

    void received(Letter letter) {
        if (letter.to().equals(self.id())) {
            addresses.put(letter.from().id(), letter.from().address());
            raft.received(letter.from(), letter.message(), now());
        } else {
            LOG.debug("dropping a message for member {}, which is not this node's current member id", letter.to());
        }
    }

    void propose(byte[] entry, CompletableFuture<Boolean> result) {
        proposals.add(entry, result);
    }

    void admit(Member member, CompletableFuture<Void> result) {
        wishes.admit(member, result);
    }

    void remove(int node, CompletableFuture<Void> result) {
        Members members = raft.log().members();
        if (members.haveNode(node) && members.without(node).isEmpty()) {
            result.completeExceptionally(new IllegalArgumentException("node " + node + " is the only voter; add another voter first"));
        } else {
            wishes.remove(node, result);
        }
    }

    void demote(int node, CompletableFuture<Void> result) {
        wishes.demote(node, result);
    }

    void locate(Member member) {
        addresses.put(member.id(), member.address());
    }

    void resign(CompletableFuture<Void> result) {
        resignations.add(result);
    }

    /** Advances Raft and executes its effects. Called after the pending events have been delivered. */
    void step() throws IOException {
        raft.tick(now());
        ask();
        Effects effects = raft.effects(now());
        while (effects.isToBeWritten() || !effects.messages().isEmpty()) {
            if (effects.isToBeWritten()) {
                raft.stored(write(effects), now());
            }
            effects.messages().forEach(envelope -> send(current(envelope.to()), envelope.message()));
            show();
            apply();
            effects = raft.effects(now());
        }
        show();
        acknowledgements.update(raft.acknowledged());
        wishes.check(raft.log().membersAt(raft.committed()));
    }

    private void ask() {
        raft.leader().ifPresent(leader -> {
            boolean leads = leader.id().equals(self.id());
            proposals.ask(proposal -> ask(leader, proposal), raft.term(), leads, now());
            wishes.ask(wish -> ask(leader, wish), now());
        });
        resignations.removeIf(result -> !raft.leadership().filter(leadership -> leadership.handOver(now())).isPresent() && result.complete(null));
    }

    private boolean ask(Member leader, Message.Wish wish) {
        if (leader.id().equals(self.id())) {
            return raft.grant(wish, now());
        }
        send(current(leader), wish);
        return true;
    }

    /** Writes the effects to disk, and returns the heartbeats that were exchanged during the write. */
    private Presence write(Effects effects) throws IOException {
        Presence there = raft.presence();
        List<Envelope> signs = there.signs().stream().map(sign -> new Envelope(current(sign.to()), sign.message())).toList();
        presence = there;
        long end = now() + LONGEST_WRITE_MS;
        later(there, signs, end);
        try {
            store.write(effects);
            return there;
        } catch (IOException failed) {
            if (effects.snapshot() != null) {
                nextSnapshot = now() + SNAPSHOT_AGAIN_MS;
            }
            throw failed;
        } finally {
            presence = null;
        }
    }

    private void later(Presence there, List<Envelope> signs, long end) {
        if (!signs.isEmpty()) {
            CompletableFuture.delayedExecutor(settings.heartbeat(), TimeUnit.MILLISECONDS).execute(() -> {
                if (presence == there && now() < end) {
                    signs.forEach(sign -> send(sign.to(), Presence.stamped(sign.message(), now())));
                    later(there, signs, end);
                }
            });
        }
    }

    /** Called by the receiving thread, before the message is queued for the quorum thread. */
    void arrived(Letter letter) {
        if (!letter.to().equals(self.id())) {
            return;
        }
        backing.heard(letter.from(), letter.message(), now());
        Presence there = presence;
        if (there != null) {
            there.answer(letter.from(), letter.message(), now()).ifPresent(answer -> send(letter.from(), answer));
        }
    }

    private Member current(Member member) {
        return member.at(addresses.getOrDefault(member.id(), member.address()));
    }

    private void send(Member to, Message message) {
        backing.sending(message);
        try {
            link.send(to, MessageCodec.encode(new Letter(to.id(), self, message)));
        } catch (RuntimeException lost) {
            LOG.warn("cannot send a Raft message to {}: {}", to, lost.toString());
        }
    }

    private void apply() {
        restore();
        while (applied < raft.committed()) {
            long index = applied + 1;
            Entry entry = raft.log().entry(index);
            if (entry.kind() == Entry.Kind.DATA) {
                Tag tag = Tag.of(entry.bytes());
                Boolean before = answers.find(tag);
                boolean result = before != null ? before : machine.apply(index, Tag.content(entry.bytes()));
                answers.add(tag, result);
                applied = index;
                proposals.applied(tag, result);
            }
            applied = index;
        }
        if (raft.log().isLong(applied, settings) && now() >= nextSnapshot) {
            raft.compact(applied, answers.before(machine.snapshot()), now());
        }
    }

    private void restore() {
        Snapshot snapshot = raft.log().snapshot();
        if (snapshot.index() > applied) {
            machine.restore(snapshot.index(), answers.restore(snapshot.bytes()));
            applied = snapshot.index();
            proposals.lookAgain(answers, now());
        }
    }

    /** Publishes the current state to other threads, and notifies the state machine of a leader change. */
    private void show() {
        boolean leading = raft.leadership().filter(leadership -> applied >= leadership.since()).isPresent();
        OptionalInt leader = raft.leader().map(member -> OptionalInt.of(member.node())).orElse(OptionalInt.empty());
        View before = view;
        // While there is a leader, new addresses reach the log, so a self-reported address may be the older one.
        view = new View(leader, raft.term(), leading, raft.log().members().all().stream()
                .map(member -> leader.isEmpty() || leader.getAsInt() == member.node() ? current(member) : member).toList(), progress());
        if (raft.isIncomplete() != isIncomplete) {
            isIncomplete = raft.isIncomplete();
            if (isIncomplete) {
                LOG.warn("{} may lack entries that this node acknowledged; until a leader has repaired the log, this node's vote counts only in elections in which all voters take part", folder);
            } else {
                LOG.info("the metadata log in {} is complete again", folder);
            }
        }
        if (!leader.equals(before.leader()) || raft.term() != before.term() || leading != before.leading()) {
            LOG.info("metadata quorum term {}: {}", raft.term(), leader.isEmpty() ? "no leader" : leading ? "this node is the leader" : "node " + leader.getAsInt() + " is the leader");
            machine.led(leader, raft.term(), leading);
        }
    }

    private List<Progress> progress() {
        long since1970 = System.currentTimeMillis() - now();
        return raft.leadership().map(leadership -> raft.log().members().all().stream().map(member -> leadership.follower(member.id())
                .map(follower -> new Progress(member, follower.matched(), follower.heard() < 0 ? -1 : follower.heard() + since1970,
                        follower.caughtUp() < 0 ? -1 : follower.caughtUp() + since1970))
                .orElseGet(() -> new Progress(member, raft.log().last(), now() + since1970, now() + since1970))).toList()).orElse(List.of());
    }

    /** Steps down after a disk failure. */
    void stepDown() {
        store.close();
        view = new View(OptionalInt.empty(), view.term(), false, view.members(), List.of());
        machine.led(view.leader(), view.term(), false);
    }

    /** Restarts from the state on disk. */
    void beginAgain() throws IOException {
        begin(Store.open(folder, self, store.isDoubtful(), channels));
        proposals.lookAgain(answers, now());
    }

    void close() {
        store.close();
        acknowledgements.close();
        IllegalStateException closed = new IllegalStateException("the metadata quorum is closed; the change may or may not be committed");
        proposals.fail(closed);
        wishes.fail(closed);
        resignations.forEach(result -> result.complete(null));
    }
}
