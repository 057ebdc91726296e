package io.millrace.broker.quorum;

import io.millrace.broker.quorum.Effects.Envelope;
import io.millrace.broker.quorum.RaftInvariants.Violation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.Uuid;

/** A deterministic simulation of one cluster per seed, from bootstrap through faults to recovery. */
final class RaftSimulation {

    /** Small, so that snapshots with several chunks are frequent. */
    private static final int CHUNK_SIZE = 100;
    /** With slow disks each chunk takes as long as a write, so followers catch up only if chunks are large. */
    private static final int SLOW_DISK_CHUNK_SIZE = 10_000;

    private static final long FAULT_PHASE_MS = 10_000;
    private static final long RECOVERY_MS = 20_000;
    /**
     * Far more than a healthy cluster queues. If each response triggers a new request and the network duplicates some,
     * the simulation would otherwise run out of memory.
     */
    private static final int MAX_QUEUED_EVENTS = 50_000;

    private static final long STATE = 7;

    private record Event(long time, long number, Runnable action) {}

    final Settings settings;
    final Random random;
    final RaftDefect defect;
    final Rules rules;
    final RaftInvariants invariants = new RaftInvariants();
    final List<SimulatedMember> members = new ArrayList<>();
    final DiskDamage damage = new DiskDamage(this);
    private final PriorityQueue<Event> queue = new PriorityQueue<>((one, other) ->
            one.time != other.time ? Long.compare(one.time, other.time) : Long.compare(one.number, other.number));
    private final List<String> trace;
    private final RaftFaults faults;
    /** The write time of disks that are always slow, such as busy ones; 0 for disks that are rarely slow. */
    private final int slowestWrite;

    private long now;
    private long events;
    private long proposals;

    private RaftSimulation(long seed, RaftDefect defect, List<String> trace) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.defect = defect;
        this.rules = defect.rules();
        this.trace = trace;
        int nodes = 1 + random.nextInt(5);
        this.slowestWrite = random.nextInt(10) == 0 ? 300 + random.nextInt(700) : 0;
        this.settings = new Settings(100, 300, 600, slowestWrite > 0 ? SLOW_DISK_CHUNK_SIZE : CHUNK_SIZE, 400, 200);
        Member firstVoter = member(0);
        Snapshot initial = new Snapshot(
                1,
                1,
                new Members(List.of(firstVoter)),
                new ProposalResults(0).prependTo(SimulatedMember.snapshot(STATE)));
        invariants.onApplied(null, 1, STATE);
        members.add(new SimulatedMember(firstVoter, this, SimulatedDisk.bootstrapped(initial)));
        for (int node = 1; node < nodes; node++) {
            members.add(new SimulatedMember(member(node), this, new SimulatedDisk()));
        }
        this.faults = new RaftFaults(this);
    }

    /** @param trace receives one line per event; null to disable tracing */
    static Optional<RuntimeException> simulate(long seed, RaftDefect defect, List<String> trace) {
        try {
            new RaftSimulation(seed, defect, trace).run();
            return Optional.empty();
        } catch (Violation | IllegalStateException | IndexOutOfBoundsException e) {
            return Optional.of(e);
        }
    }

    private void run() {
        members.forEach(SimulatedMember::start);
        faults.start();
        damage.start();
        schedule(50, this::propose);
        while (now < FAULT_PHASE_MS) {
            next();
        }
        trace(null, "no more faults");
        damage.stop();
        faults.stop();
        runUntil(faults::hasDesiredMembers, "the desired configuration is reached");
        members.forEach(member -> member.propose(++proposals));
        runUntil(() -> members.stream().allMatch(SimulatedMember::isIdle), "all proposals are applied");
        runUntil(
                () -> members.stream().allMatch(member -> member.applied() == invariants.committed()),
                "all members have applied all committed entries");
        runUntil(() -> members.stream().noneMatch(member -> member.raft().isIncomplete()), "no member is incomplete");
    }

    private void propose() {
        members.get(random.nextInt(members.size())).propose(++proposals);
        if (now < FAULT_PHASE_MS) {
            schedule(random.nextInt(200), this::propose);
        }
    }

    private void runUntil(BooleanSupplier reached, String description) {
        long limit = slowestWrite > 0 ? 10 * RECOVERY_MS : RECOVERY_MS;
        long deadline = now + limit;
        while (!reached.getAsBoolean()) {
            if (now > deadline) {
                throw new Violation(
                        "timed out after %d ms without faults, waiting until %s: %s", limit, description, members);
            }
            next();
        }
    }

    private void next() {
        Event event = queue.remove();
        now = event.time;
        event.action.run();
    }

    long now() {
        return now;
    }

    /** Returns the duration of a write. */
    long writeDuration() {
        return slowestWrite > 0
                ? slowestWrite / 4 + random.nextInt(slowestWrite)
                : random.nextInt(8) == 0 ? random.nextInt(100) : 1;
    }

    void schedule(long millis, Runnable action) {
        if (queue.size() > MAX_QUEUED_EVENTS) {
            throw new Violation("the number of messages grows without bound: %s", members);
        }
        queue.add(new Event(now + millis, events++, action));
    }

    Member member(int node) {
        return new Member(node, new Uuid(random.nextLong(), random.nextLong()), "node" + node, node == 0);
    }

    void send(SimulatedMember from, Envelope envelope) {
        Member to = envelope.to();
        invariants.onSend(from.self, to, envelope.message());
        for (int copies = faults.copies(from.self.node(), to.node()); copies > 0; copies--) {
            schedule(faults.delay(), () -> {
                SimulatedMember receiver = members.get(to.node());
                if (receiver.self.id().equals(to.id())) {
                    damage.beforeDelivery(receiver, envelope.message());
                    receiver.receive(from.self, envelope.message());
                }
            });
        }
    }

    void trace(SimulatedMember member, String format, Object... values) {
        if (trace != null) {
            // Remove the identity hash codes of arrays, which differ between runs.
            trace.add((String.format("%6d %s ", now, member == null ? "" : member) + String.format(format, values))
                    .replaceAll("\\[B@\\w+", "..."));
        }
    }
}
