package io.millrace.broker.tier;

import io.millrace.api.health.HealthCheck;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.log.PartitionLog;
import io.millrace.broker.log.follow.RemoteStates;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.LogTruncation;
import io.millrace.broker.metadata.NodeImage;
import io.millrace.broker.metadata.TieredTopics;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link Uploader}s of the partitions that this node leads. Segments are copied by threads of their own, so
 * that a new leader's manifest and DeleteRecords never queue behind them. All threads are platform threads, because
 * they compute checksums and read files for seconds; none is ever interrupted, and shutdown waits for none.
 */
public final class NodeTiers implements TieredStorage, Uploader.Host, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(NodeTiers.class);
    private static final long TICK_MS = 250;
    /** Once a minute, one partition checks its objects. */
    private static final long VERIFY_TICKS = 60_000 / TICK_MS;

    private static final long DEFAULT_RETENTION_CHECK_MS = 300_000;
    private static final int CONTROL_THREADS = 16;
    private static final int DEFAULT_COPIER_THREADS = 10;

    /** The uploads of segments since the start. */
    public record Copies(long bytes, long requests, long errors) {}

    private final ClusterMetadata metadata;
    private final Clock clock;
    private final StoreAccess access;
    private final RemoteReads reads;
    private final RemoteStates remoteStates = new RemoteStateLoader(this);
    private final DeletedTopics deletedTopics;
    private final Retry deletionRetry = new Retry();
    private final Map<TopicPartition, Uploader> uploaders = new ConcurrentHashMap<>();
    /** The owners of the tasks that are queued or running; each has at most one. */
    private final Set<Object> busy = ConcurrentHashMap.newKeySet();

    private final ScheduledExecutorService ticker = Executors.newScheduledThreadPool(
            2, Thread.ofPlatform().name("tier-timer-", 0).daemon().factory());
    private final ThreadPoolExecutor control = pool("tier-control-", CONTROL_THREADS);
    private final ThreadPoolExecutor copiers;
    private final long copyBytesPerSecond;
    private final long retentionBeginsAt;
    /** When the bytes that were sent so far are paid for, by {@link System#nanoTime}. */
    private final AtomicLong copyBudgetAt = new AtomicLong(System.nanoTime());

    private final SecureRandom random = new SecureRandom();
    private volatile Copies copies = new Copies(0, 0, 0);
    private long ticks;

    /** @param store null if the node has none; closed with this */
    public NodeTiers(ClusterMetadata metadata, ObjectStore store, Path cache, Clock clock) {
        this.metadata = metadata;
        this.clock = clock;
        this.access = new StoreAccess(store, () -> TieredTopics.anyHasManifest(metadata.image()), clock::millis);
        this.deletedTopics = new DeletedTopics(metadata.clusterId());
        NodeSettings settings = metadata.settings();
        int threads = (int) settings.number("remote.log.manager.copier.thread.pool.size");
        this.copiers = pool("tier-copier-", threads > 0 ? threads : DEFAULT_COPIER_THREADS);
        // A raised interval gives the operator time to change the retention of restored topics, as for local ones.
        long checkMs = settings.number("log.retention.check.interval.ms");
        this.retentionBeginsAt = checkMs > DEFAULT_RETENTION_CHECK_MS ? TierPolicy.plus(clock.millis(), checkMs) : 0;
        this.copyBytesPerSecond = settings.number("remote.log.manager.copy.max.bytes.per.second");
        this.reads = new RemoteReads(
                this, cache, settings.number("remote.storage.cache.bytes"), settings.number("disk.reserve.bytes"));
    }

    public RemoteReads reads() {
        return reads;
    }

    public RemoteStates remoteStates() {
        return remoteStates;
    }

    private static ThreadPoolExecutor pool(String name, int threads) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                1,
                TimeUnit.MINUTES,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name(name, 0).daemon().factory(),
                new ThreadPoolExecutor.DiscardPolicy());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** Begins to use the store. Does not block. */
    @SuppressWarnings("FutureReturnValueIgnored") // The tasks catch everything.
    public void start() {
        ticker.scheduleWithFixedDelay(() -> guarded(this::tick), 0, TICK_MS, TimeUnit.MILLISECONDS);
        if (access.isConfigured()) {
            // Not in the pool, where it would queue behind the requests that hang.
            ticker.scheduleWithFixedDelay(
                    () -> guarded(() -> access.probeIfDue(control.getActiveCount() + copiers.getActiveCount() > 0)),
                    0,
                    TICK_MS,
                    TimeUnit.MILLISECONDS);
        }
    }

    private void tick() {
        if (ticks++ % 4 == 0 && access.isConfigured() && now() >= deletionRetry.retryAt()) {
            List<Uuid> deleted = deletedTopicsOfThisNode();
            if (deleted.isEmpty()) {
                deletionRetry.succeeded();
            } else {
                submit(deletedTopics, () -> sweep(deleted), () -> {});
            }
        }
        if (ticks % VERIFY_TICKS == 0) {
            List<Uploader> tiered =
                    uploaders.values().stream().filter(Uploader::isEnabled).toList();
            if (!tiered.isEmpty()) {
                tiered.get(Math.floorMod(ticks / VERIFY_TICKS, tiered.size())).verify();
            }
        }
        uploaders.values().forEach(this::wake);
    }

    @Override
    public void wake(Uploader uploader) {
        if (!busy.contains(uploader) && uploader.isDue(now()) && (access.isConfigured() || uploader.isEnabled())) {
            submit(uploader, uploader::step, () -> wake(uploader));
        }
    }

    private void submit(Object owner, Runnable task, Runnable then) {
        if (busy.add(owner)) {
            control.execute(() -> {
                boolean completed = guarded(task);
                busy.remove(owner);
                if (completed) {
                    guarded(then);
                }
            });
        }
    }

    private static boolean guarded(Runnable task) {
        try {
            task.run();
            return true;
        } catch (Throwable e) {
            LOG.error("a task of tiered storage failed, and will run again", e);
            return false;
        }
    }

    /** The live node with the lowest id deletes them. Two at once would do no harm. */
    private List<Uuid> deletedTopicsOfThisNode() {
        ClusterImage image = metadata.image();
        boolean isFirst = image.nodes().all().stream()
                .map(NodeImage::id)
                .noneMatch(node -> node < metadata.self().id() && image.isLive(node));
        return isFirst ? TieredTopics.deleted(image) : List.of();
    }

    private void sweep(List<Uuid> deleted) {
        try {
            long delayMs = metadata.settings().number("log.segment.delete.delay.ms");
            deletedTopics.sweep(
                    store(), deleted, delayMs, now(), id -> metadata.decide(image -> TieredTopics.forget(image, id)));
            deletionRetry.succeeded();
        } catch (IOException | RuntimeException e) {
            if (deletionRetry.failed(e, now())) {
                LOG.warn("cannot delete the objects of a deleted topic, and will retry: {}", e.toString());
            }
        }
    }

    @Override
    public TieredPartition lead(PartitionLog local, int leaderEpoch) {
        return uploaders.compute(local.topicPartition(), (_, before) -> {
            if (before != null) {
                if (before.log().equals(local) && before.leaderEpoch() == leaderEpoch) {
                    return before;
                }
                before.close();
            }
            PartitionKeys keys = keys(local.topicId(), local.topicPartition().partition());
            return new Uploader(local, leaderEpoch, keys, new CurrentState(metadata::image, keys), this);
        });
    }

    public void resign(TopicPartition partition) {
        Uploader uploader = uploaders.remove(partition);
        if (uploader != null) {
            uploader.close();
        }
    }

    @Override
    public Optional<TieredPartition> partition(TopicPartition partition) {
        return Optional.<TieredPartition>ofNullable(uploaders.get(partition)).filter(TieredPartition::isEnabled);
    }

    public List<HealthCheck.Finding> findings() {
        List<HealthCheck.Finding> writes =
                TierFindings.of(metadata, access, deletionRetry.problem(), uploaders.values(), now());
        return Stream.concat(writes.stream(), reads.findings().stream()).toList();
    }

    @Override
    public ObjectStore store() throws IOException {
        return access.store();
    }

    @Override
    public void checkStore() throws IOException {
        access.check();
    }

    @Override
    public PartitionKeys keys(Uuid topicId, int partition) {
        return new PartitionKeys(metadata.clusterId(), topicId, partition);
    }

    @Override
    public long now() {
        return clock.millis();
    }

    @Override
    public long retentionBeginsAt() {
        return retentionBeginsAt;
    }

    @Override
    public int truncationEpoch(TopicPartition partition) {
        return LogTruncation.minLeaderEpoch(metadata.image(), partition);
    }

    @Override
    public long unique() {
        return random.nextLong();
    }

    @Override
    public void recordManifest(PartitionKeys keys, int generation) {
        metadata.decide(image -> {
            TieredTopics.State state = TieredTopics.state(image, keys.topicId(), keys.partition());
            if (!state.enabled() || state.generation() != generation) {
                throw new IllegalStateException("tiered storage was disabled for the topic");
            }
            return List.of(TieredTopics.manifestRecord(keys.topicId(), keys.partition(), generation));
        });
    }

    @Override
    public void execute(Runnable upload) {
        copiers.execute(upload);
    }

    @Override
    public synchronized void uploaded(long bytes) {
        copies =
                new Copies(copies.bytes + Math.max(0, bytes), copies.requests + 1, copies.errors + (bytes < 0 ? 1 : 0));
    }

    public Copies copies() {
        return copies;
    }

    @Override
    public void throttle(int bytes) {
        if (copyBytesPerSecond > 0) {
            long now = System.nanoTime();
            long cost = TimeUnit.SECONDS.toNanos(bytes) / copyBytesPerSecond;
            long until = copyBudgetAt.getAndUpdate(at -> now + Math.max(0, at - now) + cost);
            while (until - System.nanoTime() > 0) {
                LockSupport.parkNanos(until - System.nanoTime());
            }
        }
    }

    @Override
    public void close() {
        ticker.shutdown();
        control.shutdown();
        copiers.shutdown();
        uploaders.values().forEach(Uploader::close);
        reads.close();
        access.close();
    }
}
