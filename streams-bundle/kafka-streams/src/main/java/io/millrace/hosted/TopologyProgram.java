package io.millrace.hosted;

import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramLife;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.hosted.task.Failure;
import io.millrace.hosted.task.PatternSources;
import io.millrace.hosted.task.TopologyFlow;
import io.millrace.streams.flow.Flow;
import io.millrace.streams.flow.FlowProgram;
import java.lang.reflect.InvocationTargetException;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;

/** The topology that a class of a plugin makes. It is made anew for every life, since Kafka Streams keeps things in it. */
final class TopologyProgram implements FlowProgram {

    private final Plugin plugin;
    private final String className;
    private final Settings settings;
    private final Shape shape;
    private final Supplier<LocalLogs> logs;
    private final ClusterInstances instances;
    private final HeapBudget room;
    private final EngineChoice choice;
    private final Optional<Flow> flow;

    private TopologyProgram(Plugin plugin, String className, Settings settings, Shape shape, Supplier<LocalLogs> logs, ClusterInstances instances, HeapBudget room)
            throws PluginException {
        this.plugin = plugin;
        this.className = className;
        this.settings = settings;
        this.shape = shape;
        this.logs = logs;
        this.instances = instances;
        this.room = room;
        this.choice = EngineChoice.of(settings, shape.builder());
        this.flow = choice.isMillrace() ? Optional.of(flow(settings)) : Optional.empty();
    }

    private Flow flow(Settings own) {
        return new TopologyFlow(new StreamsConfig(own.properties()), shape.builder(), shape.kept(), room, new Lives(own));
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
            return PluginScope.of(plugin);
        }

        @Override
        public InternalTopologyBuilder builder() {
            try {
                return Shape.builder(make(plugin, className, settings)).rewriteTopology(new StreamsConfig(settings.properties()));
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
            StreamsConfig config = new StreamsConfig(settings.properties());
            return new TopologyProgram(plugin, className, settings, Shape.of(make(plugin, className, settings), config), logs, instances, room);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
            Throwable cause = e instanceof InvocationTargetException wrapped && wrapped.getCause() != null ? wrapped.getCause() : e;
            throw new PluginException("job " + settings.job() + " (" + className + " of plugin " + plugin.name() + ") cannot be defined: "
                    + Failure.line(cause), cause);
        }
    }

    private static Topology make(Plugin plugin, String className, Settings settings) throws ReflectiveOperationException {
        Object program = plugin.load(className).getConstructor().newInstance();
        Object made;
        if (program instanceof Function<?, ?> function) {
            @SuppressWarnings("unchecked")
            Function<Properties, ?> ofProperties = (Function<Properties, ?>) function;
            made = ofProperties.apply(settings.properties());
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
        return choice.describe() + "\n" + shape.description();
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
        try (var _ = PluginScope.of(plugin)) {
            return shape.among(PatternSources.match(new Lives(settings).builder(), topics)).lacks(logs::partitions);
        }
    }

    @Override
    public Optional<Flow> flow() {
        return flow;
    }

    @Override
    public Flow flow(int number) {
        return flow(settings.beside(number));
    }

    @Override
    public ProgramLife start() {
        try (var _ = PluginScope.of(plugin)) {
            EarlierLife.endAll(settings, instances);
            return StreamsLife.begin(settings, make(plugin, className, settings), plugin.classLoader(), logs.get(), instances);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(Failure.line(e), e);
        }
    }
}
