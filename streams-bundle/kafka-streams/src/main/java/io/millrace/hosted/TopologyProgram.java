package io.millrace.hosted;

import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.query.StorePartition;
import io.millrace.hosted.query.StoreScanner;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.hosted.task.Failure;
import io.millrace.hosted.task.PatternSources;
import io.millrace.hosted.task.TopologyFlow;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.FlowProgram;
import io.millrace.streams.flow.LocalInstance;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.lang.reflect.InvocationTargetException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.InvalidStateStoreException;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;
import org.apache.kafka.streams.processor.internals.TopologyMetadata;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The topology that a class of a plugin makes. It is made anew for every life, since Kafka Streams keeps things in it. */
final class TopologyProgram implements FlowProgram {

    private static final Logger LOG = LoggerFactory.getLogger(TopologyProgram.class);

    private final ProgramCode code;
    private final ProgramSettings changes;
    /** With the program's changes. */
    private final Settings settings;
    private final Shape shape;
    private final Supplier<LocalLogs> logs;
    private final ClusterInstances instances;
    private final HeapBudget room;
    private final EngineChoice choice;
    private final boolean needsLocalState;
    private final Optional<Flow> flow;

    private TopologyProgram(ProgramCode code, ProgramSettings changes, Shape shape, Supplier<LocalLogs> logs,
            ClusterInstances instances, HeapBudget room) throws PluginException {
        this.code = code;
        this.changes = changes;
        this.settings = changes.effective();
        this.shape = shape;
        this.logs = logs;
        this.instances = instances;
        this.room = room;
        List<Feature> features = Stream.concat(EngineChoice.features(settings, shape.builder()).stream(), code.features().stream()).toList();
        this.choice = EngineChoice.of(settings, features);
        this.needsLocalState = features.stream().anyMatch(TopologyFeatures::needsLocalState);
        this.flow = choice.isMillrace() ? Optional.of(flow(settings)) : Optional.empty();
    }

    private Flow flow(Settings own) {
        return new TopologyFlow(own.config(), shape.builder(), shape.kept(), room, new Lives(own));
    }

    /** What the platform's engine asks for each life. */
    private final class Lives implements TopologyFlow.Source {

        private final Settings settings;

        Lives(Settings settings) {
            this.settings = settings;
        }

        @Override
        public long clear() {
            EarlierLife.end(settings, instances);
            return settings.forget();
        }

        @Override
        public PluginScope scope() {
            return PluginScope.of(code.loader());
        }

        @Override
        public boolean isPaused() {
            return code.isPaused();
        }

        @Override
        public InternalTopologyBuilder builder() {
            try {
                return Shape.builder(code.topology()).rewriteTopology(settings.config());
            } catch (ReflectiveOperationException e) {
                throw new IllegalStateException(Failure.line(e), e);
            }
        }

        @Override
        public Optional<String> waitReason(InternalTopologyBuilder topology, Function<String, OptionalInt> partitions) {
            return (topology == shape.builder() ? shape : shape.among(topology)).lacks(partitions);
        }
    }

    /** @param logs as they are when the program starts */
    static TopologyProgram define(Plugin plugin, String className, Settings settings, Supplier<LocalLogs> logs, ClusterInstances instances, HeapBudget room)
            throws PluginException {
        try (var _ = PluginScope.of(plugin)) {
            Properties properties = settings.properties();
            Topology topology = make(plugin, className, properties);
            return define(new JobClass(plugin, className, settings), topology, ProgramSettings.of(settings, properties), logs, instances, room);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException wrapped && wrapped.getCause() != null ? wrapped.getCause() : e;
            throw new PluginException("job " + settings.job() + " (" + className + " of plugin " + plugin.name() + ") cannot be defined: "
                    + Failure.line(cause), cause);
        }
    }

    /** To be called with the program's context class loader. */
    static TopologyProgram define(ProgramCode code, Topology topology, ProgramSettings changes, Supplier<LocalLogs> logs, ClusterInstances instances, HeapBudget room)
            throws PluginException, ReflectiveOperationException {
        if (!changes.ignored().isEmpty()) {
            LOG.warn("job {}: ignoring the program's values for {}, because Millrace manages these settings", changes.effective().job(), changes.ignored());
        }
        StreamsConfig config = changes.effective().config();
        Shape shape = Shape.of(topology, config);
        // Throws for a topology without sources.
        new TopologyMetadata(shape.builder(), config).numStreamThreads(config);
        return new TopologyProgram(code, changes, shape, logs, instances, room);
    }

    /** @param given what the class is given each time */
    private record JobClass(Plugin plugin, String className, Settings given) implements ProgramCode {

        @Override
        public ClassLoader loader() {
            return plugin.classLoader();
        }

        @Override
        public Topology topology() throws ReflectiveOperationException {
            return make(plugin, className, given.properties());
        }
    }

    private static Topology make(Plugin plugin, String className, Properties properties) throws ReflectiveOperationException {
        Object program = plugin.load(className).getConstructor().newInstance();
        Object made;
        if (program instanceof Function<?, ?> function) {
            @SuppressWarnings("unchecked")
            Function<Properties, ?> ofProperties = (Function<Properties, ?>) function;
            made = ofProperties.apply(properties);
        } else {
            made = ((Supplier<?>) program).get();
        }
        if (made instanceof Topology topology) {
            return topology;
        }
        throw new IllegalStateException("it returns " + made + " instead of a topology");
    }

    @Override
    public String plan() {
        return choice.describe() + "\n" + changes.describeIgnored() + shape.description();
    }

    @Override
    public String drawing() {
        return "%% " + choice.describe() + "\n" + Drawing.of(shape.description());
    }

    @Override
    public Set<String> reads() {
        Set<String> reads = new TreeSet<>(shape.inputs());
        PatternSources.pattern(shape.builder(), settings.job()).ifPresent(pattern -> logs.get().topics().stream().filter(pattern).forEach(reads::add));
        return reads;
    }

    @Override
    public Set<String> writes() {
        return shape.outputs();
    }

    @Override
    public Set<String> internalTopics() {
        return shape.internalTopics();
    }

    @Override
    public Optional<String> problem(Program candidate) {
        return candidate instanceof TopologyProgram other ? shape.problem(other.shape) : Optional.of("it is written for a different stream engine");
    }

    @Override
    public Optional<String> lacks(LocalLogs logs) {
        Optional<Predicate<String>> pattern = PatternSources.pattern(shape.builder(), settings.job());
        if (pattern.isEmpty()) {
            return shape.lacks(logs::partitions);
        }
        Set<String> topics = logs.topics().stream().filter(pattern.get()).collect(Collectors.toSet());
        try (var _ = PluginScope.of(code.loader())) {
            return shape.among(PatternSources.match(new Lives(settings).builder(), topics)).lacks(logs::partitions);
        }
    }

    @Override
    public Optional<Flow> flow() {
        return flow;
    }

    @Override
    public Flow flow(int number) {
        try (var _ = PluginScope.of(code.loader())) {
            return flow(settings.beside(number));
        }
    }

    @Override
    public Map<String, String> effectiveConfig(Map<String, String> config) {
        return settings.values();
    }

    @Override
    public Set<String> stores() {
        return shape.builder().allStateStoreNames();
    }

    @Override
    public StorePage scan(StoreScan scan, LocalInstance instance) {
        try (var _ = PluginScope.of(code.loader())) {
            return StoreScanner.scan(scan, partitions(scan.store(), instance), partitionCount(scan.store()));
        }
    }

    private static List<StorePartition> partitions(String store, LocalInstance instance) {
        try {
            return instance.life().map(life -> StorePartition.of(((StreamsLife) life).streams(), store, null, false))
                    .orElseGet(() -> StorePartition.of(instance.runningTasks(), store));
        } catch (InvalidStateStoreException | IllegalStateException e) {
            // Other nodes may have all partitions; otherwise the merged result names the missing ones.
            return List.of();
        }
    }

    private int partitionCount(String store) {
        InternalTopologyBuilder builder = shape.builder();
        LocalLogs topics = logs.get();
        // A changelog also has the count for a store that a pattern feeds.
        Stream<String> sources = Stream.concat(Stream.of(settings.job() + "-" + store + "-changelog"), builder.sourceTopicsForStore(store).stream());
        return builder.globalStateStores().containsKey(store) ? 1 : sources.mapToInt(topic -> topics.partitions(topic).orElse(0)).max().orElse(0);
    }

    @Override
    public boolean needsLocalState() {
        return needsLocalState;
    }

    @Override
    public ProgramLife start() {
        return start(OptionalLong.empty());
    }

    @Override
    public ProgramLife start(OptionalLong maxTransactionMillis) {
        long maxTimeoutMs = changes.asksForTransactions() ? TransactionSettings.DEFAULT_TIMEOUT_MS
                : maxTransactionMillis.orElse(TransactionSettings.DEFAULT_TIMEOUT_MS);
        try (var _ = PluginScope.of(code.loader())) {
            if (logs.get().partitions(EarlierLife.checkpointTopic(settings.job())).isPresent()) {
                // Millrace's engine ran it last. Its files may have uncommitted changes, and no changelog offsets.
                settings.forget();
            }
            EarlierLife.endAll(settings, instances);
            return StreamsLife.begin(settings, maxTimeoutMs, code.topology(), code, logs.get(), instances);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(Failure.line(e), e);
        }
    }
}
