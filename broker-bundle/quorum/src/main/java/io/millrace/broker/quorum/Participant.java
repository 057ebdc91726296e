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
 * Does what the {@link Raft} of this member says: writes, sends, and lets the machine apply. The quorum's thread has it, but for what is volatile.
 *
 * <p>If the disk fails, this is as if the process had died: what is not known to be there is forgotten, and after a while it begins again with what is.
 */
final class Participant {

    private static final Logger LOG = LoggerFactory.getLogger(Participant.class);
    private static final long BEGINNING = System.nanoTime();
    /** How often it is looked after those who wait for something. */
    private static final long PATIENCE_MS = 50;
    /** After a snapshot that could not be written. */
    private static final long SNAPSHOT_AGAIN_MS = 60_000;
    /** A leader whose disk takes longer falls silent, and another one is elected. */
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
    /** By member, as each said itself: newer than what the log has. */
    private final Map<Uuid, String> addresses = new HashMap<>();
    private Store store;
    private Raft raft;
    private long nextSnapshot = Long.MIN_VALUE;
    /** While something is written; else null. */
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
        // The members are known before the quorum's thread has taken its first step.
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

    /** In milliseconds since some beginning. */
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

    /** On any thread. */
    boolean isLeading() {
        return backing.confirms(view, now());
    }

    /** When {@link #step} is to be called at the latest. */
    long deadline() {
        boolean isAwaited = !proposals.isEmpty() || !wishes.isEmpty() || !resignations.isEmpty();
        return isAwaited ? Math.min(raft.deadline(), now() + PATIENCE_MS) : raft.deadline();
    }

    void received(Letter letter) {
        if (letter.to().equals(self.id())) {
            addresses.put(letter.from().id(), letter.from().address());
            raft.received(letter.from(), letter.message(), now());
        } else {
            LOG.debug("a message is for {}, which was here before or never", letter.to());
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
            result.completeExceptionally(new IllegalArgumentException("node " + node + " is the only voter; let another one vote first"));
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

    /** All events that there were have been taken in. */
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

    /** @return what others were told meanwhile */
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

    /** Any thread has it, before the quorum's thread does. */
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
            LOG.warn("a message to {} is lost: {}", to, lost.toString());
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

    /** Tells the machine and other threads what has changed. */
    private void show() {
        boolean leading = raft.leadership().filter(leadership -> applied >= leadership.since()).isPresent();
        OptionalInt leader = raft.leader().map(member -> OptionalInt.of(member.node())).orElse(OptionalInt.empty());
        View before = view;
        // With a leader the log gets the new addresses, and what a member once said itself may be older than that.
        view = new View(leader, raft.term(), leading, raft.log().members().all().stream()
                .map(member -> leader.isEmpty() || leader.getAsInt() == member.node() ? current(member) : member).toList(), progress());
        if (raft.isIncomplete() != isIncomplete) {
            isIncomplete = raft.isIncomplete();
            if (isIncomplete) {
                LOG.warn("{} may lack entries that this node acknowledged; until a leader has refilled it, this node counts only in elections in which all voters take part", folder);
            } else {
                LOG.info("{} is complete again", folder);
            }
        }
        if (!leader.equals(before.leader()) || raft.term() != before.term() || leading != before.leading()) {
            LOG.info("term {}: {}", raft.term(), leader.isEmpty() ? "no leader" : leading ? "this node leads" : "node " + leader.getAsInt() + " leads");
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

    /** The disk has failed. */
    void stepDown() {
        store.close();
        view = new View(OptionalInt.empty(), view.term(), false, view.members(), List.of());
        machine.led(view.leader(), view.term(), false);
    }

    /** Tries to go on with what the disk has. */
    void beginAgain() throws IOException {
        begin(Store.open(folder, self, store.isDoubtful(), channels));
        proposals.lookAgain(answers, now());
    }

    void close() {
        store.close();
        acknowledgements.close();
        IllegalStateException closed = new IllegalStateException("the quorum is closed; whether it is or will be in force is unknown");
        proposals.fail(closed);
        wishes.fail(closed);
        resignations.forEach(result -> result.complete(null));
    }
}
