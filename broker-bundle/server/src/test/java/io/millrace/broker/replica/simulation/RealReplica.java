package io.millrace.broker.replica.simulation;

import io.millrace.broker.control.Decision;
import io.millrace.broker.control.DiskFailure;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.PartitionLog.Origin;
import io.millrace.broker.log.Verification;
import io.millrace.broker.log.follow.CommitTracker;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.PartitionState;
import io.millrace.broker.metadata.TopicImage;
import io.millrace.broker.replica.PartitionId;
import io.millrace.broker.replica.SteppedReplicas;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.NotEnoughReplicasException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/** One real log on one process: carries its fetches and ISR changes through the simulated network. */
final class RealReplica {

    private static final long TIMEOUT_MS = 700;

    private record Parked(SteppedReplicas.Fetch fetch, Consumer<SteppedReplicas.Reply> respond) {}

    final Machine machine;
    final PartitionLog log;
    final AppendHistory history;
    private final RealStorage storage;
    private final SimulatedCluster cluster;
    private final NodeProcess process;
    private final SteppedReplicas replicas;
    private final PartitionId id;
    private final Map<Integer, Parked> parked = new TreeMap<>();
    private int leaderEpoch = -1;
    private int fetches;
    private long lastFetchAt;
    private long reportedStored;
    private long nextLeaveIsrAt;

    RealReplica(
            RealStorage storage,
            NodeProcess process,
            SteppedReplicas replicas,
            PartitionLog log,
            AppendHistory history) {
        this.storage = storage;
        this.process = process;
        this.machine = process.machine;
        this.cluster = process.cluster;
        this.replicas = replicas;
        this.log = log;
        this.history = history;
        this.id = new PartitionId(log.topicId(), log.topicPartition().partition());
    }

    int leaderEpoch() {
        return leaderEpoch;
    }

    boolean serves() {
        return replicas.leader(id).isPresent() && process.hasLease() && !awaitsRestart();
    }

    /** A leader without records goes on after the remote ones, so it first needs the manifest. */
    private boolean awaitsRestart() {
        return storage.tiers != null
                && log.endOffset() == 0
                && storage.tiers.uploader(id.index()).orElseThrow().manifest().isEmpty();
    }

    boolean hasMinIsr() {
        try {
            replicas.leader(id).orElseThrow().checkMinIsr();
            return true;
        } catch (NotEnoughReplicasException _) {
            return false;
        }
    }

    void applyImage(ClusterImage image, TopicImage topic) {
        PartitionState state = image.partition(topic, id.index());
        if (state.leader() == machine.id) {
            replicas.roles().becomeLeader(log, image, topic);
            if (storage.tiers != null) {
                storage.tiers.lead(log, state.leaderEpoch());
            }
        } else {
            replicas.roles().becomeFollower(log, image, topic);
        }
        if (state.leaderEpoch() != leaderEpoch) {
            leaderEpoch = state.leaderEpoch();
            trace("has leader " + state.leader() + " in epoch " + leaderEpoch);
            storage.scheduleWrite();
            fetch();
        }
    }

    /** Appends the batch, or repeats it if the log has it already. */
    void append(AppendedBatch batch, boolean acksAll) {
        CommitTracker commits = replicas.leader(id).orElseThrow();
        int epoch = leaderEpoch;
        boolean isRetry = batch.baseOffset < log.endOffset();
        PartitionLog.Appended appended = log.append(
                batch.content.toRecords(),
                batch.content.isMarker() ? Origin.COORDINATOR : Origin.CLIENT,
                leaderEpoch,
                acksAll,
                batch.content.kind() == AppendedBatch.Kind.TRANSACTIONAL ? Verification.NOT_REQUIRED : null);
        if (appended.duplicate() != isRetry || appended.firstOffset() != batch.baseOffset) {
            throw new Violation(machine + ", " + log.topicPartition() + ": " + batch + (isRetry ? ", repeated," : "")
                    + " gives " + appended);
        }
        Runnable complete = () -> process.schedule(0, () -> acknowledge(commits, batch, epoch));
        if (acksAll && !log.whenDurable(batch.nextOffset, complete)) {
            complete.run();
        }
        storage.scheduleWrite();
        respondToParked();
    }

    private void acknowledge(CommitTracker commits, AppendedBatch batch, int epoch) {
        try {
            commits.await(batch.nextOffset);
            cluster.trace(machine.id, "acknowledges %s", batch);
            history.acknowledge(batch, epoch);
            cluster.touch(id.index());
        } catch (NotLeaderOrFollowerException e) {
            cluster.trace(machine.id, "fails %s: %s", batch, e.getMessage());
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Completes when the followers have deleted the records too. */
    CompletableFuture<Errors> awaitDeleted(long offset) {
        return replicas.roles().onRecordsDeleted(log, offset);
    }

    void tick() {
        respondToParked();
        replicas.proposeIsrChange(id).ifPresent(request -> {
            process.schedule(500, () -> replicas.onIsrChangeResponse(request, Errors.REQUEST_TIMED_OUT));
            process.sendToController(active -> active.submit(
                    controller -> controller.alterIsr(request),
                    decision -> process.reply(
                            active.process, () -> replicas.onIsrChangeResponse(request, decision.error()))));
        });
        if (cluster.scheduler.now() - lastFetchAt > TIMEOUT_MS || replicas.isBootstrapping(id)) {
            fetch();
        }
        if (log.replica().damagedFrom().isPresent() && cluster.scheduler.now() >= nextLeaveIsrAt) {
            nextLeaveIsrAt = cluster.scheduler.now() + 500;
            process.sendToController(active -> active.submit(controller -> leaveIsr(controller.image()), _ -> {}));
        }
    }

    private Decision leaveIsr(ClusterImage image) {
        boolean isDamaged =
                process == machine.process && log.replica().damagedFrom().isPresent();
        return new Decision(
                Errors.NONE,
                isDamaged
                        ? DiskFailure.onLogDamage(image, image.topic(id.topic()).orElseThrow(), id.index(), machine.id)
                        : List.of());
    }

    private void fetch() {
        lastFetchAt = cluster.scheduler.now();
        int number = ++fetches;
        send((leader, fetch) -> leader.respond(
                new Parked(
                        fetch,
                        reply -> process.reply(leader.process, () -> {
                            if (apply(reply) && number == fetches) {
                                fetch();
                            }
                        })),
                true));
    }

    /** Reports records that have reached stable storage, without asking for more. */
    void onWritten() {
        if (log.storedOffset() != reportedStored) {
            send((leader, fetch) -> leader.replicas.receive(fetch));
        }
    }

    private void send(BiConsumer<RealReplica, SteppedReplicas.Fetch> onArrival) {
        replicas.followedNode(id).map(cluster.machines::get).ifPresent(leader -> {
            reportedStored = log.storedOffset();
            SteppedReplicas.Fetch fetch = replicas.fetch(id, process.epoch());
            cluster.network.send(
                    machine,
                    leader,
                    _ -> storage.peer(leader).replica(id.index()).ifPresent(remote -> onArrival.accept(remote, fetch)));
        });
    }

    private void respondToParked() {
        List<Parked> all = List.copyOf(parked.values());
        parked.clear();
        all.forEach(waiting -> respond(waiting, false));
    }

    private void respond(Parked waiting, boolean mayWait) {
        if (replicas.receive(waiting.fetch)) {
            SteppedReplicas.Reply reply = replicas.read(waiting.fetch);
            if (mayWait && reply.isIdle(waiting.fetch)) {
                parked.put(waiting.fetch.follower(), waiting);
            } else {
                waiting.respond.accept(reply);
            }
        }
    }

    /** Returns false if the replica rejected the reply. It then retries after a while, as the product does. */
    private boolean apply(SteppedReplicas.Reply reply) {
        long end = log.endOffset();
        history.copiedWithout(reply.skippedOffsets());
        try {
            replicas.apply(reply);
        } catch (KafkaException e) {
            trace("cannot apply " + reply + ": " + e);
            return false;
        }
        if (log.endOffset() != end) {
            trace("has applied " + reply);
        }
        storage.scheduleWrite();
        return !replicas.isBootstrapping(id);
    }

    private void trace(String what) {
        cluster.trace(machine.id, "%s; %s has %s", what, log.topicPartition(), RealStorage.summary(log));
    }
}
