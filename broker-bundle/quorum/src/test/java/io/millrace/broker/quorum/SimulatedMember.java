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
    private static final int MAX_RESULTS = 20;

    final Member self;
    private final RaftSimulation cluster;
    final SimulatedDisk disk;
    private final Deque<Runnable> inbox = new ArrayDeque<>();
    private Proposals proposals;
    private final ProposalResults results = new ProposalResults(MAX_RESULTS);
    private Raft raft;
    private LastContact lastContact;
    private Effects writing;
    private FsyncHeartbeats fsyncHeartbeats;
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
        startRaft();
    }

    private void startRaft() {
        starts++;
        lastContact = new LastContact(self.id(), cluster.settings, cluster.rules);
        RaftLog log = disk.log(cluster.rules);
        if (log.snapshot().index() > applied) {
            applied = log.snapshot().index();
            state = state(log.snapshot());
        }
        raft = new Raft(
                self,
                cluster.settings,
                cluster.rules,
                cluster.random,
                disk.electionState(),
                log,
                applied,
                disk.acknowledged,
                cluster.now());
        wakeAt = Long.MAX_VALUE;
        cluster.trace(
                this,
                "starts with term %d, log %d to %d",
                raft.term(),
                log.snapshot().index(),
                log.lastIndex());
        schedule(0, this::step);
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
            disk.tear(writing, cluster.random, isPowerLost && cluster.damage.isEnabled());
        }
        cluster.damage.onRestart(this);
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
        schedule(millis, this::step);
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
        return raft != null
                && lastContact.hasLease(
                        new View(
                                OptionalInt.empty(),
                                raft.term(),
                                raft.asLeader().isPresent(),
                                raft.log().members().all(),
                                List.of()),
                        cluster.now());
    }

    boolean isIdle() {
        return proposals.isEmpty();
    }

    void propose(long id) {
        if (raft != null) {
            proposals.add(
                    ByteBuffer.allocate(Long.BYTES + cluster.random.nextInt(30))
                            .putLong(id)
                            .array(),
                    new CompletableFuture<>());
            enqueue(() -> {});
        }
    }

    /** Forwards a request to the leader, if one is known, as a real member does. */
    void sendToLeader(Message.LeaderRequest request) {
        enqueue(() -> raft.leader().ifPresent(leader -> sendToLeader(leader, request)));
    }

    private boolean sendToLeader(Member leader, Message.LeaderRequest request) {
        if (leader.equals(self)) {
            return raft.handleLeaderRequest(request, cluster.now());
        }
        cluster.send(this, new Envelope(leader, request));
        return true;
    }

    void receive(Member from, Message message) {
        if (raft != null) {
            lastContact.onReceive(from, message, cluster.now());
        }
        if (writing != null && cluster.now() >= pausedUntil && cluster.defect != RaftDefect.NO_FSYNC_HEARTBEATS) {
            fsyncHeartbeats
                    .respond(from, message, cluster.now())
                    .ifPresent(response -> cluster.send(this, new Envelope(from, response)));
        }
        enqueue(() -> {
            cluster.trace(this, "receives from %d: %s", from.node(), message);
            raft.receive(from, message, cluster.now());
        });
    }

    private void enqueue(Runnable event) {
        if (raft != null) {
            inbox.add(event);
            step();
        }
    }

    private void schedule(long millis, Runnable event) {
        int process = starts;
        cluster.schedule(millis, () -> {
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
        raft.leader()
                .ifPresent(leader -> proposals.sendDue(
                        proposal -> sendToLeader(leader, proposal), raft.term(), leader.equals(self), cluster.now()));
        Effects effects = raft.effects(cluster.now());
        effects.messages().forEach(envelope -> lastContact.beforeSend(envelope.message()));
        cluster.invariants.afterStep(this);
        cluster.invariants.checkNoLeaseOutlivesItsTerm(this, cluster.members);
        if (effects.needsWrite() && isDiskBroken) {
            cluster.trace(this, "cannot write");
            isDiskBroken = false;
            disk.tear(effects, cluster.random, false);
            cluster.damage.onRestart(this);
            startRaft();
            proposals.recheck(results, cluster.now());
        } else if (effects.needsWrite()) {
            writing = effects;
            fsyncHeartbeats = raft.fsyncHeartbeats();
            FsyncHeartbeats current = fsyncHeartbeats;
            scheduleHeartbeats(current);
            if (cluster.defect == RaftDefect.SENT_BEFORE_FSYNC) {
                effects.messages().forEach(envelope -> cluster.send(this, envelope));
            }
            schedule(cluster.writeDuration(), () -> {
                writing = null;
                disk.write(effects);
                cluster.damage.afterWrite(this);
                raft.onPersisted(current, cluster.now());
                finishStep(effects);
            });
        } else {
            finishStep(effects);
        }
    }

    private void scheduleHeartbeats(FsyncHeartbeats current) {
        if (!current.heartbeats().isEmpty() && cluster.defect != RaftDefect.NO_FSYNC_HEARTBEATS) {
            schedule(cluster.settings.heartbeatInterval(), () -> {
                if (writing != null && fsyncHeartbeats == current) {
                    if (cluster.now() >= pausedUntil) {
                        current.heartbeats()
                                .forEach(heartbeat -> cluster.send(
                                        this,
                                        new Envelope(
                                                heartbeat.to(),
                                                FsyncHeartbeats.stamp(heartbeat.message(), cluster.now()))));
                    }
                    scheduleHeartbeats(current);
                }
            });
        }
    }

    private void finishStep(Effects effects) {
        if (!effects.needsWrite() || cluster.defect != RaftDefect.SENT_BEFORE_FSYNC) {
            effects.messages().forEach(envelope -> cluster.send(this, envelope));
        }
        apply();
        if (cluster.random.nextInt(20) == 0) {
            disk.acknowledged = Map.copyOf(raft.acknowledged());
        }
        if (effects.needsWrite() || !effects.messages().isEmpty()) {
            step();
        } else if (raft.deadline() < wakeAt || wakeAt <= cluster.now()) {
            wakeAt = raft.deadline();
            schedule(Math.max(0, wakeAt - cluster.now()), this::step);
        }
    }

    private void apply() {
        cluster.invariants.checkCommitted(this);
        RaftLog log = raft.log();
        if (log.snapshot().index() > applied) {
            applied = log.snapshot().index();
            state = state(log.snapshot());
            proposals.recheck(results, cluster.now());
            cluster.invariants.onApplied(this, applied, state);
        }
        while (applied < raft.commitIndex()) {
            Entry entry = log.entry(++applied);
            if (entry.kind() == Entry.Kind.DATA) {
                ProposalId id = ProposalId.of(entry.bytes());
                if (results.find(id) == null) {
                    state = state * 31
                            + ByteBuffer.wrap(ProposalId.command(entry.bytes())).getLong();
                }
                results.add(id, true);
                proposals.onApplied(id, true);
            }
            cluster.invariants.onApplied(this, applied, state);
        }
        if (log.shouldSnapshot(applied, cluster.settings)) {
            cluster.trace(this, "takes a snapshot at %d", applied);
            raft.compact(applied, results.prependTo(snapshot(state)), cluster.now());
        }
    }

    /** Returns a snapshot that is long enough for several chunks. */
    static byte[] snapshot(long state) {
        return ByteBuffer.allocate(50).putLong(state).array();
    }

    private long state(Snapshot snapshot) {
        return ByteBuffer.wrap(results.restore(snapshot.bytes())).getLong();
    }

    @Override
    public String toString() {
        return "node " + self.node()
                + (raft == null
                        ? " (down)"
                        : (raft.isIncomplete() ? " (incomplete," : " (") + "term " + raft.term() + ", applied "
                                + applied + " of " + raft.log().lastIndex()
                                + ", leader " + raft.leader().map(Member::node).orElse(-1) + ", members "
                                + raft.log().members().all().stream()
                                        .map(member -> member.node() + (member.isVoter() ? "" : "?"))
                                        .toList()
                                + ")");
    }
}
