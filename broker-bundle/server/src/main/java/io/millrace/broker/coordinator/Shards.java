package io.millrace.broker.coordinator;

import io.millrace.broker.metadata.LeadershipListener;
import io.millrace.broker.metadata.LedPartition;
import io.millrace.broker.metadata.Partitions;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CoordinatorNotAvailableException;
import org.apache.kafka.common.errors.KafkaStorageException;
import org.apache.kafka.common.errors.NotCoordinatorException;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shards of one internal topic whose partitions this node leads: they come and go with the leadership. The topic is created and read in the
 * background, right from the start: who comes earlier waits for it instead of being sent away to try again.
 *
 * @param <M> the state in each
 */
public final class Shards<M extends StateMachine> {

    private static final Logger LOG = LoggerFactory.getLogger(Shards.class);
    /** The active segment is never compacted, and each start replays it. A job that commits ten times a second fills 100 MB in hours. */
    private static final Map<String, String> CONFIG = Map.of("cleanup.policy", "compact", "segment.bytes", "16777216", "max.message.bytes", "33554432");

    private static final long RETRY_BACKOFF_MS = 200;

    private final CountDownLatch closed = new CountDownLatch(1);
    private final String topic;
    private final Clockwork clockwork;
    private final BooleanSupplier mayLead;
    /** How many partitions the topic has, once it is there and it is known which of them this node leads. */
    private final CompletableFuture<Integer> partitions = new CompletableFuture<>();
    private final Map<Integer, CompletableFuture<Shard<M>>> shards = new ConcurrentHashMap<>();

    private Shards(String topic, Clockwork clockwork, BooleanSupplier mayLead) {
        this.topic = topic;
        this.clockwork = clockwork;
        this.mayLead = mayLead;
    }

    public static <M extends StateMachine> Shards<M> load(String topic, int partitions, Partitions logs, Clock clock, Clockwork clockwork, Supplier<M> empty) {
        return load(topic, partitions, logs, clock, clockwork, empty, _ -> { });
    }

    /** @param replayed called with each before anybody else may use it, and before anything is due in it */
    public static <M extends StateMachine> Shards<M> load(String topic, int partitions, Partitions logs, Clock clock, Clockwork clockwork, Supplier<M> empty,
            Consumer<Shard<M>> replayed) {
        Shards<M> shards = new Shards<>(topic, clockwork, logs::mayLead);
        Thread.ofVirtual().name("load " + topic).start(() -> {
            try {
                int count = shards.ensureTopic(logs, partitions);
                logs.tell(shards.new Leaderships(led -> {
                    Shard<M> shard = new Shard<>(led, empty, clock, clockwork);
                    replayed.accept(shard);
                    return shard;
                }));
                shards.partitions.complete(count);
            } catch (Throwable failed) {
                // Whoever came meanwhile waits for it.
                LOG.error("cannot load {}; groups or transactions are unavailable", topic, failed);
                shards.partitions.completeExceptionally(notLoaded(topic, failed));
            }
        });
        return shards;
    }

    /** A node may be without a controller or a lease for a while, and would otherwise have no coordinator until it restarts. */
    private int ensureTopic(Partitions logs, int count) throws InterruptedException {
        for (boolean first = true; ; first = false) {
            try {
                return logs.ensureInternal(topic, count, CONFIG);
            } catch (KafkaStorageException failed) {
                // Retriable for clients, but requests must not wait for a disk to be repaired.
                throw failed;
            } catch (RetriableException failed) {
                if (first) {
                    LOG.warn("cannot create {} yet, will retry: {}", topic, failed.getMessage());
                }
                if (closed.await(RETRY_BACKOFF_MS, TimeUnit.MILLISECONDS)) {
                    throw failed;
                }
            }
        }
    }

    private static CoordinatorNotAvailableException notLoaded(Object what, Throwable failed) {
        return new CoordinatorNotAvailableException(what + " cannot be loaded: " + failed.getMessage());
    }

    /** Reads a partition. */
    private interface Loader<M extends StateMachine> {
        Shard<M> load(LedPartition led);
    }

    private final class Leaderships implements LeadershipListener {

        private final Loader<M> loader;

        Leaderships(Loader<M> loader) {
            this.loader = loader;
        }

        @Override
        public void onElected(LedPartition led) {
            TopicPartition partition = led.log().topicPartition();
            if (!contains(partition)) {
                return;
            }
            CompletableFuture<Shard<M>> loading = new CompletableFuture<>();
            shards.put(partition.partition(), loading);
            Thread.ofVirtual().name("load " + partition).start(() -> {
                try {
                    Shard<M> shard = loader.load(led);
                    clockwork.add(shard);
                    loading.complete(shard);
                } catch (Throwable failed) {
                    LOG.error("cannot load {}; its groups or transactions are unavailable", partition, failed);
                    loading.completeExceptionally(notLoaded(partition, failed));
                }
            });
        }

        @Override
        public void onResigned(LedPartition led) {
            TopicPartition partition = led.log().topicPartition();
            if (contains(partition)) {
                CompletableFuture<Shard<M>> loading = shards.remove(partition.partition());
                loading.whenComplete((shard, _) -> {
                    if (shard != null) {
                        Thread.ofVirtual().name("unload " + partition).start(() -> close(shard));
                    }
                });
            }
        }
    }

    private void close(Shard<M> shard) {
        clockwork.remove(shard);
        shard.close();
    }

    private static <R> R joined(CompletableFuture<R> loading) {
        try {
            return loading.join();
        } catch (CompletionException failed) {
            throw failed.getCause() instanceof RuntimeException cause ? cause : failed;
        }
    }

    /** Those of partitions that this node leads, by number. Blocks until they are loaded. */
    public List<Shard<M>> all() {
        joined(partitions);
        List<Shard<M>> all = new ArrayList<>();
        new TreeMap<>(shards).values().forEach(loading -> all.add(joined(loading)));
        return all;
    }

    /** Likewise, but for those that are not loaded. */
    public List<Shard<M>> ifLoaded() {
        return shards.values().stream().filter(loading -> loading.isDone() && !loading.isCompletedExceptionally()).map(CompletableFuture::join).toList();
    }

    /** Whether {@link #of} does not block. */
    public boolean isLoaded(String key) {
        if (!partitions.isDone() || partitions.isCompletedExceptionally()) {
            return false;
        }
        CompletableFuture<Shard<M>> loading = shards.get(index(key));
        return loading == null || loading.isDone();
    }

    /** The partition of a group or transactional id, as Kafka places it, whoever leads it. */
    public TopicPartition partition(String key) {
        return new TopicPartition(topic, index(key));
    }

    private int index(String key) {
        return (key.hashCode() & Integer.MAX_VALUE) % joined(partitions);
    }

    /**
     * The shard of a group or transactional id, to answer a client from.
     *
     * @throws NotCoordinatorException if another node has it, or may have: offsets and epochs here would be old, and an answer that decides nothing waits for no replica
     */
    public Shard<M> of(String key) {
        Shard<M> shard = held(key);
        if (!mayLead.getAsBoolean()) {
            throw new NotCoordinatorException(shard.partition() + ": this node has lost its lease, and another node may be the coordinator by now");
        }
        return shard;
    }

    /** Likewise without a lease, for this node's own work, which nobody would begin again when the lease is back. */
    public Shard<M> held(String key) {
        return of(index(key));
    }

    /** @throws NotCoordinatorException if another node leads the partition */
    public Shard<M> of(int partition) {
        joined(partitions);
        CompletableFuture<Shard<M>> loading = shards.get(partition);
        if (loading == null) {
            throw new NotCoordinatorException("this node does not lead " + topic + "-" + partition);
        }
        return joined(loading);
    }

    public boolean contains(TopicPartition partition) {
        return partition.topic().equals(topic);
    }

    public void close() {
        closed.countDown();
        // Whatever is still being loaded ends before the logs under it are closed.
        try {
            all().forEach(Shard::close);
        } catch (RuntimeException notLoaded) {
            LOG.debug("{} was not loaded", topic, notLoaded);
        }
    }
}
