package io.millrace.broker.replica.simulation;

import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.control.Decision;
import io.millrace.broker.log.LocalTier;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.TieredTopics;
import io.millrace.broker.tier.PartitionKeys;
import io.millrace.broker.tier.RemoteStateLoader;
import io.millrace.broker.tier.Uploader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.protocol.Errors;

/** The real uploaders and state loader of one process, with coroutines in the place of their threads. */
final class NodeTiers implements Uploader.Host, RemoteStates {

    private static final class Led {

        final Uploader uploader;
        final PartitionLog log;
        final int leaderEpoch;
        /** Null before the first. */
        Coroutine step;

        Led(Uploader uploader, PartitionLog log, int leaderEpoch) {
            this.uploader = uploader;
            this.log = log;
            this.leaderEpoch = leaderEpoch;
        }
    }

    private final NodeProcess process;
    private final SimulatedCluster cluster;
    private final SimulatedTier tier;
    private final ObjectStore store;
    private final Map<Integer, Led> led = new TreeMap<>();
    private final List<Coroutine> coroutines = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;

    NodeTiers(NodeProcess process, SimulatedTier tier) {
        this.process = process;
        this.cluster = process.cluster;
        this.tier = tier;
        this.store = tier.bucket.of(process);
    }

    /** Call before the logs get their roles. */
    void applyImage(ClusterImage next) {
        image = next;
        next.topic(SimulatedCluster.TOPIC)
                .ifPresent(topic -> led.entrySet().removeIf(partition -> {
                    boolean hasEnded =
                            next.partition(topic, partition.getKey()).leaderEpoch() != partition.getValue().leaderEpoch;
                    if (hasEnded) {
                        partition.getValue().uploader.close();
                    }
                    return hasEnded;
                }));
    }

    void lead(PartitionLog log, int leaderEpoch) {
        led.computeIfAbsent(log.topicPartition().partition(), partition -> {
            PartitionKeys keys = tier.keys(partition);
            return new Led(new Uploader(log, leaderEpoch, keys, () -> state(keys), this), log, leaderEpoch);
        });
    }

    /** The operator replaces the topic's settings in the metadata, so only the value says that it is tiered. */
    private TieredTopics.State state(PartitionKeys keys) {
        return new TieredTopics.State(
                TieredTopics.any(image),
                0,
                TieredTopics.state(image, keys.topicId(), keys.partition()).hasManifest());
    }

    Optional<Uploader> uploader(int partition) {
        return Optional.ofNullable(led.get(partition)).map(leader -> leader.uploader);
    }

    void tick() {
        coroutines.removeIf(Coroutine::isDone);
        for (Led leader : led.values()) {
            if ((leader.step == null || leader.step.isDone()) && leader.uploader.isDue(now())) {
                leader.step = start(leader.uploader::step);
            }
            if (tier.defect == TierDefect.EARLY_LOCAL_DELETION
                    && leader.log.config().tiered()) {
                leader.log.deleteBefore(Math.min(LocalTier.of(leader.log).closedEnd(), leader.log.lastStableOffset()));
            }
        }
    }

    private Coroutine start(Runnable body) {
        Coroutine coroutine = new Coroutine(body);
        coroutines.add(coroutine);
        process.schedule(0, coroutine::resume);
        return coroutine;
    }

    boolean isIdle() {
        return coroutines.stream().allMatch(Coroutine::isDone);
    }

    void kill() {
        coroutines.forEach(Coroutine::kill);
    }

    @Override
    public CompletableFuture<LogState> load(Uuid topicId, int partition, int leaderEpoch, long leaderStart) {
        CompletableFuture<LogState> loaded = new CompletableFuture<>();
        start(() -> {
            try {
                LogState state = RemoteStateLoader.read(store, tier.keys(partition), leaderEpoch, leaderStart);
                cluster.trace(
                        process.machine.id, "loads for offset %d of partition %d: %s", leaderStart, partition, state);
                tier.note(
                        state.producers() == null
                                ? SimulatedTier.Event.BOOTSTRAP_AFTER_DELETION
                                : SimulatedTier.Event.BOOTSTRAP);
                loaded.complete(new LogState(
                        state.offset(),
                        tier.defect == TierDefect.BOOTSTRAP_WITHOUT_PRODUCERS ? null : state.producers(),
                        tier.defect == TierDefect.BOOTSTRAP_WITHOUT_EPOCHS ? Map.of() : state.epochs()));
            } catch (IOException e) {
                tier.note(SimulatedTier.Event.BOOTSTRAP_WAITS);
                process.schedule(200, () -> loaded.completeExceptionally(e));
            }
        });
        return loaded;
    }

    @Override
    public ObjectStore store() {
        return store;
    }

    @Override
    public long now() {
        return tier.now();
    }

    @Override
    public long unique() {
        return cluster.random.nextLong();
    }

    @Override
    public void recordManifest(PartitionKeys keys, int generation) {
        Decision record = new Decision(
                Errors.NONE, List.of(TieredTopics.manifestRecord(keys.topicId(), keys.partition(), generation)));
        process.sendToController(active -> active.submit(_ -> record, _ -> {}));
        Coroutine caller = Coroutine.current();
        process.schedule(50, caller::resume);
        caller.suspend();
        if (!state(keys).hasManifest()) {
            throw new TimeoutException("the metadata record was not committed in time");
        }
    }

    @Override
    public void execute(Runnable upload) {
        start(upload);
    }

    @Override
    public void wake(Uploader uploader) {
        process.schedule(0, this::tick);
    }
}
