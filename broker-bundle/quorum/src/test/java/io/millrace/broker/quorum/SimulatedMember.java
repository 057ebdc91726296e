package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;

/** A simulated node: its disk and, while it runs, a process that behaves like {@link Quorum}. */
final class SimulatedMember {

    /** Small, so that some results are evicted. */
    private static final int ANSWERS = 20;

    final Member self;
    private final RaftSimulation cluster;
    final SimulatedDisk disk;
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private Proposals proposals;
    private final Answers answers = new Answers(ANSWERS);
    private Raft raft;
    private Backing backing;
    private Effects writing;
    private Presence presence;
    private long applied;
    private long state;
    private long pausedUntil;
    private long wakeAt;
    private int starts;
    private boolean isDiskBroken;

    SimulatedMember(Member self, RaftSimulation cluster, SimulatedDisk disk) {
        this.self = self;
        this.cluster = cluster;
        this.disk = disk;
    }

    void start() {
        if (raft != null) {
            return;
        }
        applied = 0;
        proposals = new Proposals(cluster.random.nextLong());
        begin();
    }

    private void begin() {
        starts++;
        backing = new Backing(self.id(), cluster.settings, cluster.rules);
        RaftLog log = disk.log(cluster.rules);
        if (log.snapshot().index() > applied) {
            applied = log.snapshot().index();
            state = state(log.snapshot());
        }
        raft = new Raft(self, cluster.settings, cluster.rules, cluster.random, disk.ballot(), log, applied, disk.acknowledged, cluster.now());
        wakeAt = Long.MAX_VALUE;
        cluster.trace(this, "starts with term %d, log %d to %d", raft.term(), log.snapshot().index(), log.last());
        in(0, this::step);
    }

    /** Makes the next write fail. The process then restarts Raft from what was written before. */
    void failNextWrite() {
        isDiskBroken = true;
    }

    void crash(boolean isPowerLost) {
        if (raft == null) {
            return;
        }
        cluster.trace(this, isPowerLost ? "loses power" : "is killed");
        if (writing != null) {
            disk.tear(writing, cluster.random, isPowerLost && cluster.damage.isPlanned());
        }
        cluster.damage.restarts(this);
        if (isPowerLost && cluster.defect == RaftDefect.VOTE_NOT_STORED) {
            disk.forgetVote();
        }
        raft = null;
        writing = null;
        inbox.clear();
        pausedUntil = 0;
    }

    void pause(long millis) {
        pausedUntil = cluster.now() + millis;
        in(millis, this::step);
    }

    /** Returns null while the process is down. */
    Raft raft() {
        return raft;
    }

    long applied() {
        return applied;
    }

    boolean isWriting() {
        return writing != null;
    }

    boolean hasLease() {
        return raft != null && backing.confirms(new View(OptionalInt.empty(), raft.term(), raft.leadership().isPresent(), raft.log().members().all(), List.of()), cluster.now());
    }

    boolean isIdle() {
        return proposals.isEmpty();
    }

    void propose(long tag) {
        if (raft != null) {
            proposals.add(ByteBuffer.allocate(Long.BYTES + cluster.random.nextInt(30)).putLong(tag).array(), new CompletableFuture<>());
            enter(() -> { });
        }
    }

    /** Forwards a request to the leader, if one is known, as a real member does. */
    void ask(Message.Wish wish) {
        enter(() -> raft.leader().ifPresent(leader -> ask(leader, wish)));
    }

    private boolean ask(Member leader, Message.Wish wish) {
        if (leader.equals(self)) {
            return raft.grant(wish, cluster.now());
        }
        cluster.send(this, new Envelope(leader, wish));
        return true;
    }

    void receive(Member from, Message message) {
        if (raft != null) {
            backing.heard(from, message, cluster.now());
        }
        if (writing != null && cluster.now() >= pausedUntil && cluster.defect != RaftDefect.SILENT_WRITES) {
            presence.answer(from, message, cluster.now()).ifPresent(answer -> cluster.send(this, new Envelope(from, answer)));
        }
        enter(() -> {
            cluster.trace(this, "receives from %d: %s", from.node(), message);
            raft.received(from, message, cluster.now());
        });
    }

    private void enter(Runnable event) {
        if (raft != null) {
            inbox.add(event);
            step();
        }
    }

    private void in(long millis, Runnable event) {
        int process = starts;
        cluster.in(millis, () -> {
            if (process == starts && raft != null) {
                event.run();
            }
        });
    }

    private void step() {
        if (writing != null || cluster.now() < pausedUntil) {
            return;
        }
        while (!inbox.isEmpty()) {
            inbox.remove().run();
        }
        raft.tick(cluster.now());
        raft.leader().ifPresent(leader -> proposals.ask(proposal -> ask(leader, proposal), raft.term(), leader.equals(self), cluster.now()));
        Effects effects = raft.effects(cluster.now());
        effects.messages().forEach(envelope -> backing.sending(envelope.message()));
        cluster.invariants.decided(this);
        cluster.invariants.noLeaseOutlivesItsTerm(this, cluster.members);
        if (effects.isToBeWritten() && isDiskBroken) {
            cluster.trace(this, "cannot write");
            isDiskBroken = false;
            disk.tear(effects, cluster.random, false);
            cluster.damage.restarts(this);
            begin();
            proposals.lookAgain(answers, cluster.now());
        } else if (effects.isToBeWritten()) {
            writing = effects;
            presence = raft.presence();
            Presence there = presence;
            sayLater(there);
            if (cluster.defect == RaftDefect.SENT_BEFORE_STORED) {
                effects.messages().forEach(envelope -> cluster.send(this, envelope));
            }
            in(cluster.writing(), () -> {
                writing = null;
                disk.write(effects);
                cluster.damage.wrote(this);
                raft.stored(there, cluster.now());
                done(effects);
            });
        } else {
            done(effects);
        }
    }

    private void sayLater(Presence there) {
        if (!there.signs().isEmpty() && cluster.defect != RaftDefect.SILENT_WRITES) {
            in(cluster.settings.heartbeat(), () -> {
                if (writing != null && presence == there) {
                    if (cluster.now() >= pausedUntil) {
                        there.signs().forEach(sign -> cluster.send(this, new Envelope(sign.to(), Presence.stamped(sign.message(), cluster.now()))));
                    }
                    sayLater(there);
                }
            });
        }
    }

    private void done(Effects effects) {
        if (!effects.isToBeWritten() || cluster.defect != RaftDefect.SENT_BEFORE_STORED) {
            effects.messages().forEach(envelope -> cluster.send(this, envelope));
        }
        apply();
        if (cluster.random.nextInt(20) == 0) {
            disk.acknowledged = Map.copyOf(raft.acknowledged());
        }
        if (effects.isToBeWritten() || !effects.messages().isEmpty()) {
            step();
        } else if (raft.deadline() < wakeAt || wakeAt <= cluster.now()) {
            wakeAt = raft.deadline();
            in(Math.max(0, wakeAt - cluster.now()), this::step);
        }
    }

    private void apply() {
        cluster.invariants.checkCommitted(this);
        RaftLog log = raft.log();
        if (log.snapshot().index() > applied) {
            applied = log.snapshot().index();
            state = state(log.snapshot());
            proposals.lookAgain(answers, cluster.now());
            cluster.invariants.applied(this, applied, state);
        }
        while (applied < raft.committed()) {
            Entry entry = log.entry(++applied);
            if (entry.kind() == Entry.Kind.DATA) {
                Tag tag = Tag.of(entry.bytes());
                if (answers.find(tag) == null) {
                    state = state * 31 + ByteBuffer.wrap(Tag.content(entry.bytes())).getLong();
                }
                answers.add(tag, true);
                proposals.applied(tag, true);
            }
            cluster.invariants.applied(this, applied, state);
        }
        if (log.isLong(applied, cluster.settings)) {
            cluster.trace(this, "takes a snapshot at %d", applied);
            raft.compact(applied, answers.before(snapshot(state)), cluster.now());
        }
    }

    /** Returns a snapshot that is long enough for several chunks. */
    static byte[] snapshot(long state) {
        return ByteBuffer.allocate(50).putLong(state).array();
    }

    private long state(Snapshot snapshot) {
        return ByteBuffer.wrap(answers.restore(snapshot.bytes())).getLong();
    }

    @Override
    public String toString() {
        return "node " + self.node() + (raft == null ? " (down)" : (raft.isIncomplete() ? " (incomplete," : " (") + "term " + raft.term() + ", applied " + applied + " of " + raft.log().last()
                + ", leader " + raft.leader().map(Member::node).orElse(-1) + ", members " + raft.log().members().all().stream()
                        .map(member -> member.node() + (member.votes() ? "" : "?")).toList() + ")");
    }
}
