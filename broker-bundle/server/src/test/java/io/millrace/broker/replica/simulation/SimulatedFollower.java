package io.millrace.broker.replica.simulation;

import io.millrace.broker.replica.FetchPosition;
import io.millrace.broker.replica.FetchResult;
import io.millrace.broker.replica.FollowerState;
import io.millrace.broker.replica.FollowerStep;
import java.util.List;
import java.util.OptionalLong;

/** Drives a {@link FollowerState}: one fetch at a time, and an extra report when records reach stable storage. */
final class SimulatedFollower {

    private static final long TIMEOUT_MS = 700;

    private final Replica replica;
    private final SimulatedCluster cluster;
    private final SimulatedLog log;
    private final Machine leader;
    private final FollowerState state;
    private long lastFetchAt;
    private int fetches;

    SimulatedFollower(Replica replica, Machine leader, int leaderEpoch, long highWatermark) {
        this.replica = replica;
        this.cluster = replica.process.cluster;
        this.log = replica.log;
        this.leader = leader;
        this.state = new FollowerState(leaderEpoch, highWatermark);
        if (cluster.defect == Defect.TRUNCATE_TO_HIGH_WATERMARK) {
            log.truncate(highWatermark(), true);
        }
        fetch();
    }

    long highWatermark() {
        return Math.min(state.highWatermark(), log.endOffset());
    }

    int leaderEpoch() {
        return state.position(log).leaderEpoch();
    }

    OptionalLong readable() {
        return state.readable();
    }

    private void fetch() {
        lastFetchAt = cluster.scheduler.now();
        int fetch = ++fetches;
        FetchPosition position = state.position(log);
        send(
                position,
                (result, records) -> replica.process.reply(leader.process, () -> {
                    if (replica.asFollower() == this) {
                        onFetchResult(position, result, records);
                        if (fetch == fetches) {
                            fetch();
                        }
                    }
                }));
    }

    private void send(FetchPosition position, SimulatedLeader.FetchCallback reader) {
        NodeProcess self = replica.process;
        long epoch = self.epoch();
        long journaled = cluster.defect == Defect.JOURNALED_TOO_EARLY ? log.endOffset() : log.journaledEnd();
        cluster.network.send(self.machine, leader, remote -> {
            SimulatedLeader leading =
                    remote.machine.model().replicas[replica.partition].asLeader();
            if (leading != null) {
                leading.fetched(self.machine.id, epoch, position, journaled, reader);
            }
        });
    }

    private void onFetchResult(FetchPosition position, FetchResult result, List<long[]> records) {
        switch (state.onFetchResult(position, result, log)) {
            case FollowerStep.Ignore _ -> {
                return;
            }
            case FollowerStep.Append append -> {
                records.forEach(record -> log.append(record[0], (int) record[1]));
                if (append.journal()) {
                    replica.journal();
                }
            }
            case FollowerStep.Truncate truncate -> {
                cluster.trace(
                        replica.process.machine.id,
                        "truncates partition %d from %d to %d",
                        replica.partition,
                        log.endOffset(),
                        truncate.offset());
                replica.truncate(truncate.offset(), cluster.defect != Defect.TRUNCATION_NOT_JOURNALED);
            }
            case FollowerStep.RestartAt _ ->
                throw new Violation("unexpected restart: no log in the simulation advances its start offset");
        }
        state.onStepDone(result, log);
        replica.acknowledgeStale(state.readable().orElse(0));
        cluster.touch(replica.partition);
    }

    void journaled() {
        send(state.position(log), null);
    }

    void tick() {
        if (cluster.scheduler.now() - lastFetchAt > TIMEOUT_MS) {
            fetch();
        }
    }
}
