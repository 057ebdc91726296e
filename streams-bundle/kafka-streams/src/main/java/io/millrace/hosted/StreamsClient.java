package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.query.HostAssignment;
import io.millrace.hosted.query.InteractiveQueries;
import io.millrace.hosted.query.StorePartition;
import io.millrace.hosted.query.TaskReports;
import io.millrace.hosted.store.Fields;
import io.millrace.streams.flow.Application;
import java.lang.reflect.Constructor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.serialization.Serializer;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.streams.ClientInstanceIds;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KafkaStreams.State;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.LagInfo;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.StreamsMetadata;
import org.apache.kafka.streams.ThreadMetadata;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.errors.StreamsNotStartedException;
import org.apache.kafka.streams.errors.StreamsStoppedException;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.errors.UnknownStateStoreException;
import org.apache.kafka.streams.processor.StandbyUpdateListener;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.internals.DefaultStreamPartitioner;
import org.apache.kafka.streams.processor.internals.TopologyMetadata;
import org.apache.kafka.streams.query.StateQueryRequest;
import org.apache.kafka.streams.query.StateQueryResult;
import org.apache.kafka.streams.state.HostInfo;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a main method's {@code KafkaStreams} object does. Each public method implements the method of {@link
 * KafkaStreams} with the same signature; see {@link SubstituteClasses}. Thread-safe.
 */
public final class StreamsClient {

    private static final Logger LOG = LoggerFactory.getLogger(StreamsClient.class);

    private final MainProgram program;
    private final ClientTopology topology;
    private final Settings settings;
    private final ClientLifecycle lifecycle;
    private final Application application;
    private final Optional<String> endpoint;

    /** The substitute class has a field for each public one. Frameworks read them by reflection. */
    public final StreamsConfig applicationConfigs;

    public final TopologyMetadata topologyMetadata;
    /** Known from {@link #start} on. */
    private volatile boolean isMillrace;

    StreamsClient(MainProgram program, Object[] arguments) {
        this.program = program;
        this.topology = new ClientTopology(program, arguments);
        this.settings = topology.settings().effective();
        // Invalid settings and an invalid or empty topology fail the constructor, as in Kafka Streams.
        this.applicationConfigs = settings.config();
        this.topologyMetadata = new TopologyMetadata(topology.builder(), applicationConfigs);
        topologyMetadata.setLog(new LogContext("application " + settings.job() + ": "));
        topologyMetadata.buildAndRewriteTopology();
        topologyMetadata.numStreamThreads(applicationConfigs);
        this.endpoint = Optional.of(applicationConfigs.getString(StreamsConfig.APPLICATION_SERVER_CONFIG))
                .filter(address -> !address.isBlank());
        endpoint.ifPresent(HostInfo::buildFromEndpoint);
        this.lifecycle = program.open(settings.job());
        this.application = lifecycle.application();
    }

    public State state() {
        return lifecycle.state();
    }

    private void requireNotStarted(String what) {
        if (!state().hasNotStarted()) {
            throw new IllegalStateException(
                    "Can only set " + what + " before calling start(). Current state is: " + state());
        }
    }

    public boolean isRunningOrRebalancing() {
        return state().isRunningOrRebalancing();
    }

    public boolean hasStartedOrFinishedShuttingDown() {
        return state().hasStartedOrFinishedShuttingDown();
    }

    public void validateIsRunningOrRebalancing() {
        State state = state();
        if (state.hasNotStarted()) {
            throw new StreamsNotStartedException("KafkaStreams has not been started; call start() first");
        } else if (!state.isRunningOrRebalancing()) {
            throw new IllegalStateException("KafkaStreams is not running. State is " + state + ".");
        }
    }

    public void setStateListener(KafkaStreams.StateListener listener) {
        requireNotStarted("StateListener");
        lifecycle.setListener(listener);
    }

    public void setUncaughtExceptionHandler(StreamsUncaughtExceptionHandler handler) {
        requireNotStarted("UncaughtExceptionHandler");
        lifecycle.setHandler(Objects.requireNonNull(handler));
    }

    public void setGlobalStateRestoreListener(StateRestoreListener listener) {
        requireNotStarted("GlobalStateRestoreListener");
        topology.restoreListener = listener;
    }

    public void setStandbyUpdateListener(StandbyUpdateListener listener) {
        requireNotStarted("StandbyUpdateListener");
        topology.standbyListener = listener;
    }

    public synchronized void start() {
        if (!state().hasNotStarted()) {
            throw new IllegalStateException("The client is either already started or already stopped, cannot re-start");
        }
        TopologyProgram defined;
        try (var _ = PluginScope.of(topology.loader())) {
            MainProgram.Node node = program.node();
            defined = TopologyProgram.define(
                    topology,
                    topology.topology(),
                    topology.settings(),
                    application::logs,
                    node.instances(),
                    node.heap());
        } catch (PluginException e) {
            throw program.process().reject(e.getMessage());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Kafka Streams", e);
        }
        isMillrace = defined.flow().isPresent();
        lifecycle.start(defined, endpoint.filter(_ -> isMillrace));
    }

    public void close() {
        close(Duration.ofMillis(Long.MAX_VALUE));
    }

    public boolean close(Duration timeout) {
        if (timeout == null || timeout.isNegative()) {
            throw new IllegalArgumentException("Timeout can't be null or negative.");
        }
        return lifecycle.close(timeout);
    }

    /** A job always leaves its group. */
    public boolean close(CloseOptions options) {
        Optional<?> timeout = (Optional<?>) Fields.get(options, "timeout").orElseThrow();
        return close(timeout.map(Duration.class::cast).orElse(Duration.ofMillis(Long.MAX_VALUE)));
    }

    @SuppressWarnings("deprecation") // Part of the API that this class implements.
    public boolean close(KafkaStreams.CloseOptions options) {
        return close((Duration) Fields.get(options, "timeout").orElse(null));
    }

    public void cleanUp() {
        State state = state();
        if (state.hasNotStarted()) {
            settings.forget();
        } else if (state.hasCompletedShutdown()) {
            // By now the directory may belong to another object or job.
            program.whileReserved(settings.job(), settings::forget);
        } else {
            throw new IllegalStateException("Cannot clean up while running.");
        }
    }

    public void pause() {
        topology.setPaused(true);
    }

    public void resume() {
        topology.setPaused(false);
    }

    public boolean isPaused() {
        return topology.isPaused();
    }

    /** Returns Kafka Streams itself if it is the engine, unless the job is waiting or restarting. */
    private Optional<KafkaStreams> stock() {
        return application
                .life()
                .map(life -> ((StreamsLife) life).streams())
                .filter(streams -> streams.state().isRunningOrRebalancing());
    }

    /** @param otherwise answers from the tasks on Millrace's engine, which are none if Kafka Streams is the engine */
    private <R> R delegate(Function<KafkaStreams, R> call, Supplier<R> otherwise) {
        Optional<KafkaStreams> streams = stock();
        return streams.isPresent() ? call.apply(streams.get()) : otherwise.get();
    }

    /** An empty result is how Kafka Streams says that it has not changed its threads. */
    private Optional<String> changeThreads(Function<KafkaStreams, Optional<String>> change) {
        if (isMillrace) {
            LOG.warn(
                    "application {} cannot add or remove a thread on Millrace's engine; give the job the setting"
                            + " engine=kafka-streams",
                    settings.job());
        }
        return delegate(change, Optional::empty);
    }

    public Optional<String> addStreamThread() {
        return changeThreads(KafkaStreams::addStreamThread);
    }

    public Optional<String> removeStreamThread() {
        return removeStreamThread(Duration.ofMillis(Long.MAX_VALUE));
    }

    public Optional<String> removeStreamThread(Duration timeout) {
        return changeThreads(streams -> streams.removeStreamThread(timeout));
    }

    public ClientInstanceIds clientInstanceIds(Duration timeout) {
        if (isMillrace) {
            throw new UnsupportedOperationException(
                    "KafkaStreams.clientInstanceIds is not supported on Millrace's engine;"
                            + " give the job the setting engine=kafka-streams");
        }
        return stock().orElseThrow(() -> new IllegalStateException("KafkaStreams is not running (" + state() + ")."))
                .clientInstanceIds(timeout);
    }

    private TaskReports reports() {
        return new TaskReports(application.runningTasks(), application.logs());
    }

    public Map<MetricName, ? extends Metric> metrics() {
        return delegate(KafkaStreams::metrics, () -> reports().metrics());
    }

    public Set<ThreadMetadata> metadataForLocalThreads() {
        return delegate(KafkaStreams::metadataForLocalThreads, () -> reports().threads());
    }

    public Map<String, Map<Integer, LagInfo>> allLocalStorePartitionLags() {
        return delegate(
                KafkaStreams::allLocalStorePartitionLags, () -> reports().lags(topology.builder()));
    }

    private HostAssignment assignment() {
        return new HostAssignment(
                topology.builder(),
                topic -> application.logs().partitions(topic).orElse(0),
                isMillrace ? lifecycle.peers().hosts(endpoint, application.runningTasks()) : Map.of());
    }

    public Collection<StreamsMetadata> metadataForAllStreamsClients() {
        validateIsRunningOrRebalancing();
        return delegate(
                KafkaStreams::metadataForAllStreamsClients, () -> assignment().all());
    }

    public Collection<StreamsMetadata> streamsMetadataForStore(String store) {
        validateIsRunningOrRebalancing();
        Objects.requireNonNull(store, "storeName cannot be null");
        return delegate(
                streams -> streams.streamsMetadataForStore(store),
                () -> assignment().forStore(store));
    }

    public <K> KeyQueryMetadata queryMetadataForKey(String store, K key, Serializer<K> serializer) {
        return queryMetadataForKey(
                store, key, new DefaultStreamPartitioner<>(Objects.requireNonNull(serializer, "keySerializer")));
    }

    public <K> KeyQueryMetadata queryMetadataForKey(String store, K key, StreamPartitioner<? super K, ?> partitioner) {
        validateIsRunningOrRebalancing();
        Objects.requireNonNull(store, "storeName can't be null");
        Objects.requireNonNull(key, "key can't be null");
        Objects.requireNonNull(partitioner, "partitioner can't be null");
        return delegate(
                streams -> streams.queryMetadataForKey(store, key, partitioner),
                () -> assignment().forKey(store, key, partitioner));
    }

    private void requireStore(String store) {
        if (!topology.builder().hasStore(store)) {
            throw new UnknownStateStoreException(
                    "Cannot get state store " + store + " because no such store is registered in the topology.");
        }
    }

    public <T> T store(StoreQueryParameters<T> parameters) {
        validateIsRunningOrRebalancing();
        requireStore(parameters.storeName());
        return InteractiveQueries.store(parameters, () -> partitions(parameters));
    }

    private List<StorePartition> partitions(StoreQueryParameters<?> parameters) {
        String store = parameters.storeName();
        Integer partition = parameters.partition();
        boolean stale = parameters.staleStoresEnabled();
        return delegate(streams -> StorePartition.of(streams, store, partition, stale), () -> {
            if (!stale && !application.isRunning()) {
                throw new InvalidStateStoreException("Cannot get state store " + store + " because KafkaStreams is "
                        + (state() == State.RUNNING ? State.REBALANCING : state()) + ", not RUNNING");
            }
            return StorePartition.of(application.runningTasks(), store).stream()
                    .filter(found -> partition == null || partition == found.partition())
                    .toList();
        });
    }

    public <R> StateQueryResult<R> query(StateQueryRequest<R> request) {
        requireStore(request.getStoreName());
        if (hasStartedOrFinishedShuttingDown()) {
            throw new StreamsStoppedException("KafkaStreams has been stopped (" + state() + ").");
        }
        validateIsRunningOrRebalancing();
        return delegate(
                streams -> streams.query(request),
                () -> InteractiveQueries.query(
                        request, StorePartition.of(application.runningTasks(), request.getStoreName())));
    }

    // Kafka 4.0 removed the following methods.

    public void setUncaughtExceptionHandler(Thread.UncaughtExceptionHandler handler) {
        requireNotStarted("UncaughtExceptionHandler");
        lifecycle.setHandler(failure -> {
            if (handler != null) {
                handler.uncaughtException(Thread.currentThread(), failure);
            }
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
    }

    public Collection<?> allMetadata() {
        return toOldMetadata(metadataForAllStreamsClients());
    }

    public Collection<?> allMetadataForStore(String store) {
        return toOldMetadata(streamsMetadataForStore(store));
    }

    private Collection<?> toOldMetadata(Collection<StreamsMetadata> hosts) {
        try {
            Constructor<?> constructor =
                    topology.loader().loadClass(SubstituteClasses.OLD_METADATA).getConstructors()[0];
            List<Object> converted = new ArrayList<>();
            for (StreamsMetadata host : hosts) {
                converted.add(constructor.newInstance(
                        host.hostInfo(),
                        host.stateStoreNames(),
                        host.topicPartitions(),
                        host.standbyStateStoreNames(),
                        host.standbyTopicPartitions()));
            }
            return converted;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
