package io.millrace.broker.replica.simulation;

import io.millrace.broker.replica.FetchAnswer;
import io.millrace.broker.replica.FetchPosition;
import io.millrace.broker.replica.FollowerState;
import io.millrace.broker.replica.FollowerStep;
import java.util.List;
import java.util.OptionalLong;

/** Drives a {@link FollowerState}: one fetch at a time, and an extra report when records reach stable storage. */
final class Following {

    private static final long TIMEOUT_MS = 700;

    private final Replica replica;
    private final SimulatedCluster cluster;
    private final SimulatedLog log;
    private final Machine leader;
    private final FollowerState state;
    private long asked;
    private int fetches;

    Following(Replica replica, Machine leader, int leaderEpoch, long highWatermark) {
        this.replica = replica;
        this.cluster = replica.process.cluster;
        this.log = replica.log;
        this.leader = leader;
        this.state = new FollowerState(leaderEpoch, highWatermark);
        if (cluster.defect == Defect.CUT_AT_HIGH_WATERMARK) {
            log.cut(highWatermark(), true);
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
        asked = cluster.agenda.now();
        int fetch = ++fetches;
        FetchPosition position = state.position(log);
        send(position, (answer, records) -> replica.process.reply(leader.process, () -> {
            if (replica.following() == this) {
                answered(position, answer, records);
                if (fetch == fetches) {
                    fetch();
                }
            }
        }));
    }

    private void send(FetchPosition position, Leading.Reader reader) {
        Process self = replica.process;
        long epoch = self.epoch();
        long journaled = cluster.defect == Defect.JOURNALED_TOO_EARLY ? log.endOffset() : log.journaledEnd();
        cluster.network.send(self.machine, leader, there -> {
            Leading leading = there.replicas[replica.partition].leading();
            if (leading != null) {
                leading.fetched(self.machine.id, epoch, position, journaled, reader);
            }
        });
    }

    private void answered(FetchPosition position, FetchAnswer answer, List<long[]> records) {
        switch (state.answered(position, answer, log)) {
            case FollowerStep.Ignore _ -> {
                return;
            }
            case FollowerStep.Append append -> {
                records.forEach(record -> log.append(record[0], (int) record[1]));
                if (append.journal()) {
                    replica.journal();
                }
            }
            case FollowerStep.Cut cut -> {
                cluster.trace(replica.process.machine.id, "truncates partition %d from %d to %d", replica.partition, log.endOffset(), cut.offset());
                replica.cut(cut.offset(), cluster.defect != Defect.CUT_WITHOUT_MARK);
            }
            case FollowerStep.BeginAt _ -> throw new Violation("unexpected restart: no log in the simulation advances its start offset");
        }
        state.done(answer, log);
        replica.tellLeft(state.readable().orElse(0));
        cluster.touch(replica.partition);
    }

    void journaled() {
        send(state.position(log), null);
    }

    void tick() {
        if (cluster.agenda.now() - asked > TIMEOUT_MS) {
            fetch();
        }
    }
}
