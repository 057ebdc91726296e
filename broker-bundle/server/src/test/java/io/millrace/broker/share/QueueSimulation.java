package io.millrace.broker.share;

import io.millrace.broker.share.queue.Acknowledgement;
import io.millrace.broker.share.queue.Acquisition;
import io.millrace.broker.share.queue.Demand;
import io.millrace.broker.share.queue.Now;
import io.millrace.broker.share.queue.QueueSettings;
import io.millrace.broker.share.queue.SharePartition;
import io.millrace.broker.share.queue.StateRange;
import io.millrace.broker.share.queue.StateUpdate;
import io.millrace.broker.share.state.PartitionId;
import io.millrace.broker.share.state.ShareStateShard;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.FencedLeaderEpochException;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.errors.InvalidRequestException;

/**
 * One share partition under failovers, coordinator crashes, late and repeated writes, lock expiry, compaction and
 * retention. What the members have seen is tracked per offset, independently of the code under test.
 */
final class QueueSimulation {

    private static final String GROUP = "workers";
    private static final PartitionId PARTITION = new PartitionId(new Uuid(1, 2), 0);
    private static final int STEPS = 1_500;
    private static final int MEMBERS = 4;

    private record Lock(String member, long until) {}

    private record Response(long version, Runnable effect) {}

    private record Delivery(Leader leader, String member, long first, long last) {}

    private static final class Leader {
        final Map<Long, Lock> locks = new HashMap<>();
        final List<Response> responses = new ArrayList<>();
        int epoch;
        int stateEpoch;
        SharePartition state;
        /** The update under way, or null. */
        StateUpdate writing;
    }

    private final Random random;
    private final Defect defect;
    private final QueueSettings settings;
    private final SimulatedLog log;
    private final SimulatedCoordinator coordinator = new SimulatedCoordinator();
    private final List<Runnable> network = new ArrayList<>();
    private final List<Delivery> deliveries = new ArrayList<>();
    private final BitSet processed = new BitSet();
    private final BitSet answeredAccepts = new BitSet();
    private final Map<Long, Long> answeredBackoffs = new HashMap<>();
    private Leader leader;
    /** Has lost its lease, but still finishes the requests that it had admitted. */
    private Leader deposed;

    private long now = 1_000;

    QueueSimulation(long seed, Defect defect) {
        this.random = new Random(seed);
        this.defect = defect;
        this.log = new SimulatedLog(defect);
        this.settings = new QueueSettings(
                500,
                2 + random.nextInt(6),
                20 + random.nextInt(200),
                20 + random.nextInt(2_000),
                100L * random.nextInt(3),
                700,
                true,
                true);
        coordinator.run((shard, journal) -> {
            shard.initialize(GROUP, PARTITION, 1, 0, journal);
            return null;
        });
        failOver();
    }

    /** Returns the number of records that were accepted or dead-lettered. */
    int run() {
        for (int step = 0; step < STEPS; step++) {
            step();
        }
        drain();
        return processed.cardinality();
    }

    private void step() {
        int choice = random.nextInt(200);
        if (choice < 10) {
            log.append(random, now);
        } else if (choice < 50) {
            acquire("member-" + random.nextInt(MEMBERS));
        } else if (choice < 100 && !deliveries.isEmpty()) {
            acknowledge(
                    deliveries.remove(random.nextInt(deliveries.size())),
                    Acknowledgement.Type.values()[Math.max(1, random.nextInt(9) - 4)]);
        } else if (choice < 125) {
            write(deposed != null && random.nextInt(3) == 0 ? deposed : leader);
        } else if (choice < 150 && !network.isEmpty()) {
            int index = random.nextInt(network.size());
            (random.nextInt(8) == 0 ? network.get(index) : network.remove(index)).run();
        } else if (choice < 170) {
            coordinator.sync();
        } else if (choice < 184) {
            now += random.nextInt(120);
        } else if (choice < 188) {
            writeDeadLetters();
        } else {
            fault();
        }
    }

    private void fault() {
        switch (random.nextInt(12)) {
            case 0, 1 -> failOver();
            case 2, 3 -> coordinator.crash(random.nextBoolean());
            case 4 -> log.compact(random);
            case 5 -> log.deleteBefore(log.start + random.nextInt(10));
            case 6 -> {
                String member = "member-" + random.nextInt(MEMBERS);
                advance(leader).releaseAll(member, settings, now());
                leader.locks.values().removeIf(lock -> lock.member.equals(member));
            }
            default -> timeOut(leader);
        }
    }

    private Now now() {
        return new Now(now, defect == Defect.LOCKS_EXPIRE_EARLY ? 2 * now : now);
    }

    private SharePartition advance(Leader on) {
        on.state.onLogStart(log.start);
        on.state.advance(settings, now());
        return on.state;
    }

    private void failOver() {
        Leader next = new Leader();
        next.epoch = leader == null ? 0 : leader.epoch + 1;
        ShareStateShard.Loaded loaded =
                coordinator.run((shard, journal) -> shard.read(GROUP, PARTITION, next.epoch, journal));
        coordinator.sync();
        next.stateEpoch = loaded.stateEpoch();
        next.state = new SharePartition(loaded.state(), settings);
        deposed = leader;
        leader = next;
    }

    private void acquire(String member) {
        // In the other case the member holds records of other partitions.
        boolean alone = random.nextInt(3) > 0 && !advance(leader).holdsRecords(member);
        Demand demand = new Demand(
                member,
                1 + random.nextInt(60),
                random.nextBoolean(),
                1 + random.nextInt(60),
                1 + random.nextInt(1_000),
                true,
                alone || defect == Defect.LAST_ATTEMPT_WITH_OTHERS);
        log.sent.clear();
        Acquisition acquisition = advance(leader).acquire(demand, log, settings, now());
        check(!demand.strict() || acquisition.records() <= demand.maxRecords(), -1, "is beyond the record limit");
        check(
                leader.state.acquiredRecords() < settings.maxLocks() + SimulatedLog.MAX_BATCH,
                -1,
                "is beyond the lock limit");
        long unfinished = leader.state.lag(0);
        check(
                unfinished <= settings.maxWaiting() + settings.maxLocks() + 2L * SimulatedLog.MAX_BATCH,
                -1,
                "is beyond the memory bound");
        check(log.sent.cardinality() == acquisition.records(), log.sent.nextSetBit(0), "is sent with other records");
        long previous = -1;
        for (Acquisition.Range range : acquisition.ranges()) {
            check(range.first() > previous, range.first(), "is out of order");
            check(range.deliveryCount() <= settings.deliveryLimit(), range.first(), "is beyond the delivery limit");
            check(
                    range.deliveryCount() < settings.deliveryLimit() || (alone && acquisition.records() == 1),
                    range.first(),
                    "has its last attempt with others");
            previous = range.last();
            LongStream.rangeClosed(range.first(), range.last()).forEach(offset -> onDelivery(member, offset));
            long split = random.nextLong(range.first(), range.last() + 1);
            deliveries.add(new Delivery(leader, member, range.first(), split));
            if (split < range.last()) {
                deliveries.add(new Delivery(leader, member, split + 1, range.last()));
            }
        }
    }

    private void onDelivery(String member, long offset) {
        check(log.has(offset), offset, "must not be delivered");
        check(log.sent.get((int) offset), offset, "is acquired without its batch");
        check(log.deliverAt(offset) <= now, offset, "is delivered early");
        check(!answeredAccepts.get((int) offset), offset, "is delivered after an answered accept");
        check(answeredBackoffs.getOrDefault(offset, 0L) <= now, offset, "is delivered during its back-off");
        Lock before = leader.locks.put(offset, new Lock(member, now + settings.lockMs()));
        check(before == null || before.until <= now, offset, "has two owners");
    }

    private void acknowledge(Delivery delivery, Acknowledgement.Type type) {
        Leader on = deposed != null && delivery.leader.equals(deposed) ? deposed : leader;
        Lock holder = on.locks.get(delivery.first);
        String member = defect == Defect.MEMBERS_CONFUSED && holder != null ? holder.member : delivery.member;
        long[] offsets = LongStream.rangeClosed(Math.max(delivery.first, log.start), delivery.last)
                .toArray();
        Predicate<Lock> held = lock -> lock != null && lock.member.equals(delivery.member) && lock.until > now;
        boolean holdsAll = Arrays.stream(offsets).mapToObj(on.locks::get).allMatch(held);
        try {
            advance(on)
                    .acknowledge(
                            member, List.of(new Acknowledgement(delivery.first, delivery.last, type)), settings, now());
        } catch (InvalidRecordStateException | InvalidRequestException e) {
            check(
                    !holdsAll || defect == Defect.LOCKS_EXPIRE_EARLY,
                    delivery.first,
                    "cannot be acknowledged by its owner: " + e);
            return;
        }
        check(holdsAll, delivery.first, "is acknowledged by " + delivery.member + ", which does not hold it");
        long retryAt = now + settings.backoffMs();
        for (long offset : offsets) {
            on.locks.remove(offset);
            switch (type) {
                case GAP, ACCEPT -> {
                    processed.set((int) offset);
                    respond(on, () -> answeredAccepts.set((int) offset));
                }
                case RELEASE -> respond(on, () -> answeredBackoffs.put(offset, retryAt));
                case REJECT -> {}
                case RENEW -> on.locks.put(offset, new Lock(member, now + settings.lockMs()));
            }
        }
        if (type == Acknowledgement.Type.RENEW) {
            deliveries.add(delivery);
        }
    }

    private void respond(Leader on, Runnable effect) {
        on.responses.add(new Response(on.state.version(), effect));
    }

    private void write(Leader from) {
        if (from.writing != null) {
            return;
        }
        long version = from.state.version();
        StateUpdate taken = from.state.takeUpdate();
        StateUpdate update = new StateUpdate(
                defect == Defect.START_PASSES_UNFINISHED ? from.state.end() : taken.start(),
                taken.ranges().stream()
                        .map(range -> defect == Defect.BACKOFF_NOT_STORED
                                ? new StateRange(range.first(), range.last(), range.state(), range.count(), 0)
                                : range)
                        .toList());
        from.writing = update;
        Runnable onWritten = () -> {
            if (isSame(from.writing, update)) {
                from.writing = null;
                from.responses.stream()
                        .filter(response -> response.version <= version)
                        .forEach(response -> response.effect.run());
                from.responses.removeIf(response -> response.version <= version);
            }
        };
        network.add(() -> coordinator.run((shard, journal) -> {
            try {
                shard.write(
                        GROUP,
                        PARTITION,
                        from.stateEpoch,
                        defect == Defect.UNFENCED_OLD_LEADER ? leader.epoch : from.epoch,
                        update,
                        journal);
            } catch (FencedLeaderEpochException _) {
                return null;
            }
            if (defect == Defect.ANSWER_BEFORE_DURABLE) {
                onWritten.run();
            } else {
                coordinator.whenSynced(onWritten);
            }
            return null;
        }));
    }

    @SuppressWarnings("ReferenceEquality") // A response belongs to one request, not to an equal later one.
    private static boolean isSame(StateUpdate one, StateUpdate other) {
        return one == other;
    }

    /** The request may still arrive later. */
    private void timeOut(Leader on) {
        if (on.writing != null && defect != Defect.FAILED_UPDATE_DROPPED) {
            on.state.putBack(on.writing);
        }
        on.writing = null;
    }

    private void writeDeadLetters() {
        for (SharePartition.DeadLetters letters : advance(leader).deadLetters(1 + random.nextInt(50))) {
            boolean written = random.nextInt(4) > 0;
            if (written) {
                processed.set((int) letters.first(), (int) letters.last() + 1);
            }
            if (written || defect == Defect.ARCHIVE_BEFORE_DEAD_LETTER) {
                leader.state.onDeadLettersWritten(letters);
            } else if (random.nextBoolean()) {
                leader.state.onDeadLetterRefused(letters.first());
            }
        }
    }

    /** Without further faults, a member that accepts everything must finish the partition. */
    private void drain() {
        deliveries.clear();
        for (int round = 0; advance(leader).lag(log.end) > 0; round++) {
            check(round < 100_000, leader.state.start(), "is never finished");
            now += 20;
            acquire("member-0");
            while (!deliveries.isEmpty()) {
                acknowledge(deliveries.removeLast(), Acknowledgement.Type.ACCEPT);
            }
            writeDeadLetters();
        }
        for (long offset = 0; offset < log.end; offset++) {
            check(!log.has(offset) || processed.get((int) offset), offset, "is lost");
        }
        timeOut(leader);
        write(leader);
        network.forEach(Runnable::run);
        coordinator.sync();
        coordinator.crash(true);
        long start =
                coordinator.run((shard, _) -> shard.summary(GROUP, PARTITION)).start();
        check(start == log.end && coordinator.records() == 1, start, "is still stored as unfinished");
    }

    private static void check(boolean holds, long offset, String otherwise) {
        if (!holds) {
            throw new AssertionError("offset " + offset + " " + otherwise);
        }
    }
}
