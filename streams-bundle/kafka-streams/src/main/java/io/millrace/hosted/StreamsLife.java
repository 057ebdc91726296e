package io.millrace.hosted;

import io.millrace.api.cluster.Cluster.Subscription;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.job.ThreadProgress;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.task.Failure;
import io.millrace.streams.heap.HeapGuard;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaClientSupplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Kafka Streams with a job's topology. Its threads have the plugin's class loader, for it loads serdes, handlers and its own parts by name. */
final class StreamsLife implements ProgramLife {

    private static final Logger LOG = LoggerFactory.getLogger(StreamsLife.class);
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    /** Without a record to commit, so long must it run to count as well. */
    private static final long PROOF_NANOS = Duration.ofSeconds(2).toNanos();

    private final String job;
    private final KafkaStreams streams;
    private final ClassLoader loader;
    private final StreamsFigures figures;
    private final StreamThreads threads;
    private final StoreQuery query;
    private final Subscription losses;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private volatile long runningSince;

    private StreamsLife(String job, KafkaStreams streams, ClassLoader loader, Subscription losses) {
        this.losses = losses;
        this.job = job;
        this.streams = streams;
        this.loader = loader;
        this.figures = new StreamsFigures(streams);
        this.threads = new StreamThreads(streams);
        this.query = new StoreQuery(streams);
    }

    /** To be called in the plugin's scope. */
    static StreamsLife begin(Settings settings, long maxTimeoutMs, Topology topology, ProgramCode code, LocalLogs logs, ClusterInstances instances) {
        Properties properties = settings.forTransactions(maxTimeoutMs);
        instances.configure(settings.job(), properties);
        KafkaClientSupplier clients = code.clientSupplier().orElseGet(() -> properties.containsKey(StreamsConfig.DEFAULT_CLIENT_SUPPLIER_CONFIG)
                ? new StreamsConfig(properties).getKafkaClientSupplier() : new InProcessClientSupplier(logs, settings, instances));
        KafkaStreams streams = new KafkaStreams(topology, properties, clients, GuardedTime.ofCurrentJob());
        StreamsLife life = new StreamsLife(settings.job(), streams, code.loader(), instances.onNodeLoss(() -> EarlierLife.endAll(settings, instances)));
        streams.setUncaughtExceptionHandler(e -> {
            HeapGuard.get().onFailure(e);
            life.failure.compareAndSet(null, new Failure(e));
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.setStateListener((now, _) -> life.runningSince = now == KafkaStreams.State.RUNNING ? System.nanoTime() : 0);
        try {
            code.configure(streams);
            streams.start();
        } catch (RuntimeException e) {
            life.close();
            throw new Failure(e);
        }
        return life;
    }

    KafkaStreams streams() {
        return streams;
    }

    @Override
    public State state() {
        return switch (streams.state()) {
            case CREATED, PENDING_SHUTDOWN, NOT_RUNNING, PENDING_ERROR, ERROR -> State.STARTING;
            case REBALANCING -> figures.tasks() == 0 ? State.STARTING : State.RESTORING;
            case RUNNING -> State.RUNNING;
        };
    }

    @Override
    public Optional<Throwable> failure() {
        Throwable known = failure.get();
        if (known == null && streams.state() == KafkaStreams.State.ERROR) {
            return Optional.of(new IllegalStateException("Kafka Streams stopped without reporting a cause; see the log"));
        }
        return Optional.ofNullable(known);
    }

    @Override
    public boolean hasProved() {
        long since = runningSince;
        return since != 0 && (figures.commits() > 0 || System.nanoTime() - since > PROOF_NANOS);
    }

    @Override
    public Figures figures() {
        return figures.now();
    }

    @Override
    public List<ThreadProgress> threads() {
        return threads.progress();
    }

    @Override
    public String ask(String store, String key) {
        try (var _ = PluginScope.of(loader)) {
            return query.ask(store, key);
        }
    }

    @Override
    public void close() {
        losses.close();
        try (var _ = PluginScope.of(loader)) {
            // Leaves its group, so that the next life does not wait for this one.
            if (!streams.close(CloseOptions.timeout(PATIENCE).withGroupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP))) {
                LOG.error("job {} did not stop: its code is still running after {} s", job, PATIENCE.toSeconds());
            }
        }
    }
}
