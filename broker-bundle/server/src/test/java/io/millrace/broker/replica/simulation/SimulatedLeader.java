package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.IsrChangeRequest;
import io.millrace.broker.replica.EpochEnd;
import io.millrace.broker.replica.FetchPosition;
import io.millrace.broker.replica.FetchResult;
import io.millrace.broker.replica.FollowerFetch;
import io.millrace.broker.replica.LeaderState;
import io.millrace.broker.replica.PartitionAssignment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Drives a {@link LeaderState}. */
final class SimulatedLeader {

    /** Receives the leader's response to a fetch. */
    interface FetchCallback {
        void onResult(FetchResult result, List<long[]> records);
    }

    /** A producer that wrote a record with acks=all and has not been acknowledged yet. */
    record Producer(long offset, long record) {}

    private record Parked(FetchPosition position, long highWatermark, long awaited, FetchCallback callback) {}

    private final Replica replica;
    private final SimulatedCluster cluster;
    private final SimulatedLog log;
    private final LeaderState state;
    private final Map<Integer, Parked> parked = new HashMap<>();
    private final List<Producer> producers = new ArrayList<>();
    /** The offsets that followers have reported as on stable storage. */
    private final Map<Integer, Long> stable = new HashMap<>();

    private PartitionAssignment assigned;

    SimulatedLeader(Replica replica, PartitionAssignment assigned, long highWatermark) {
        this.replica = replica;
        this.cluster = replica.process.cluster;
        this.log = replica.log;
        this.assigned = assigned;
        if (cluster.defect != Defect.EPOCH_WITH_FIRST_RECORD) {
            log.lead(assigned.state().leaderEpoch());
        }
        this.state = new LeaderState(
                replica.process.machine.id,
                withDefect(assigned),
                log.endOffset(),
                log.journaledEnd(),
                highWatermark,
                cluster.maxLagMs,
                now());
        if (log.journaledEnd() < log.endOffset()) {
            replica.journal();
        }
    }

    private long now() {
        return cluster.scheduler.now();
    }

    private PartitionAssignment withDefect(PartitionAssignment real) {
        return switch (cluster.defect) {
            case MIN_ISR_IGNORED -> new PartitionAssignment(real.topic(), real.index(), real.state(), real.nodes(), 1);
            case ANY_NODE_EPOCH ->
                new PartitionAssignment(
                        real.topic(),
                        real.index(),
                        real.state(),
                        DefectInjection.withoutEpochs(real.nodes()),
                        real.minIsr());
            default -> real;
        };
    }

    LeaderState state() {
        return state;
    }

    /** Whether it serves clients. */
    boolean serves() {
        return replica.process.hasLease();
    }

    void update(PartitionAssignment next) {
        assigned = next;
        state.update(withDefect(next), now());
        completeReady();
    }

    /** @return the producers that were still waiting */
    List<Producer> end() {
        List<Producer> waiting = List.copyOf(producers);
        state.end();
        state.due().forEach(Runnable::run);
        return waiting;
    }

    /** @param acksAll whether the producer waits for the whole ISR */
    void produce(long record, boolean acksAll) {
        if (!serves() || acksAll && !state.canAcknowledge()) {
            return;
        }
        log.append(record, state.leaderEpoch());
        state.appended(log.endOffset(), acksAll, now());
        if (acksAll) {
            waitOn(new Producer(log.endOffset(), record));
            replica.journal();
        }
        completeReady();
    }

    void waitOn(Producer producer) {
        producers.add(producer);
        state.await(producer.offset, error -> {
            producers.remove(producer);
            if (error == Errors.NONE) {
                cluster.history(replica.partition).acknowledged(producer.offset - 1, producer.record);
                cluster.trace(
                        replica.process.machine.id,
                        "acknowledges %d at %d in %d",
                        producer.record,
                        producer.offset - 1,
                        replica.partition);
            }
        });
    }

    void journaled() {
        if (cluster.defect == Defect.LEADER_COMMITS_ALONE) {
            acknowledgeUpTo(log.journaledEnd());
        }
        state.journaled(log.journaledEnd(), now());
        completeReady();
    }

    /** Acknowledges records prematurely, for injected defects. */
    private void acknowledgeUpTo(long offset) {
        producers.stream()
                .filter(producer -> producer.offset <= offset)
                .forEach(producer ->
                        cluster.history(replica.partition).acknowledged(producer.offset - 1, producer.record));
    }

    /** @param callback null if the follower only reports its progress */
    void fetched(int follower, long nodeEpoch, FetchPosition position, long journaled, FetchCallback callback) {
        if (position.leaderEpoch() != state.leaderEpoch()) {
            return;
        }
        Optional<EpochEnd> diverging = position.lastEpoch() < 0
                ? Optional.empty()
                : EpochEnd.diverging(log.endOfEpoch(position.lastEpoch()), position.lastEpoch(), position.offset());
        if (diverging.isPresent()) {
            if (callback != null) {
                callback.onResult(respond(diverging.get()), List.of());
            }
            return;
        }
        long known = cluster.defect == Defect.ANY_NODE_EPOCH ? 0 : nodeEpoch;
        state.fetched(new FollowerFetch(follower, known, position.offset(), journaled), now());
        stable.merge(follower, journaled, Math::max);
        if (cluster.defect == Defect.PROPOSED_ISR_NOT_COUNTED && state.canAcknowledge()) {
            stable.put(replica.process.machine.id, log.journaledEnd());
            acknowledgeUpTo(assigned.state().isr().stream()
                    .mapToLong(node -> stable.getOrDefault(node, 0L))
                    .min()
                    .orElse(0));
        }
        if (callback != null) {
            // A follower that has caught up waits for new data. Others get a response at once.
            boolean hasAll = position.offset() == log.endOffset();
            parked.put(
                    follower,
                    new Parked(position, hasAll ? state.highWatermark() : -1, hasAll ? state.awaited() : -1, callback));
        }
        completeReady();
    }

    void onIsrChangeResponse(IsrChangeRequest request, Errors error) {
        state.onIsrChangeResponse(request, error);
    }

    void tick() {
        state.proposeIsrChange(now()).ifPresent(request -> {
            cluster.trace(
                    replica.process.machine.id,
                    "proposes ISR %s for partition %d",
                    request.isr().keySet(),
                    replica.partition);
            replica.requestIsrChange(request);
        });
        if (cluster.random.nextInt(5) == 0) {
            List<Parked> all = List.copyOf(parked.values());
            parked.clear();
            all.forEach(this::respond);
        }
        completeReady();
    }

    /** Completes all producers and parked fetches that are ready. */
    private void completeReady() {
        cluster.touch(replica.partition);
        if (serves()) {
            state.due().forEach(Runnable::run);
        }
        for (Map.Entry<Integer, Parked> entry : List.copyOf(parked.entrySet())) {
            Parked waiting = entry.getValue();
            if (log.endOffset() > waiting.position.offset()
                    || state.highWatermark() > waiting.highWatermark
                    || state.awaited() > waiting.awaited) {
                parked.remove(entry.getKey());
                respond(waiting);
            }
        }
    }

    private void respond(Parked waiting) {
        waiting.callback.onResult(respond((EpochEnd) null), replica.read(waiting.position.offset()));
    }

    private FetchResult respond(EpochEnd diverging) {
        return new FetchResult(log.startOffset(), state.highWatermark(), state.awaited(), diverging);
    }
}
