package io.millrace.hosted;

import io.millrace.api.plugin.PluginException;
import io.millrace.hosted.process.ProgramProcess;
import io.millrace.hosted.task.PatternSources;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.streams.KafkaClientSupplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.StandbyUpdateListener;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;
import org.apache.kafka.streams.processor.internals.InternalTopologyBuilder;

/** What a main method has given its {@code KafkaStreams} object. Thread-safe. */
final class ClientTopology implements ProgramCode {

    private final ClassLoader loader;
    private final Topology topology;
    private final InternalTopologyBuilder builder;
    private final ProgramSettings settings;
    private final Optional<KafkaClientSupplier> clientSupplier;

    volatile StateRestoreListener restoreListener;
    volatile StandbyUpdateListener standbyListener;
    private volatile boolean paused;

    /** The latest instance, if Kafka Streams runs the topology. Guarded by this. */
    private KafkaStreams streams;

    /** @param arguments those of any of the constructors of {@link KafkaStreams} */
    ClientTopology(MainProgram program, Object[] arguments) {
        ProgramProcess process = program.process();
        this.loader = process.loader();
        this.topology = (Topology) Objects.requireNonNull(arguments[0], "topology");
        Map<?, ?> properties = arguments[1] instanceof StreamsConfig config
                ? config.originals()
                : (Properties) Objects.requireNonNull(arguments[1], "properties");
        Object servers = properties.get(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG);
        if (!process.clientConfigs().isJobCluster(servers)) {
            throw process.reject("the program's KafkaStreams connects to " + servers + ", which the job lists as"
                    + " external; a job's topology runs on this cluster");
        }
        KafkaClientSupplier supplier = null;
        for (int i = 2; i < arguments.length; i++) {
            if (arguments[i] instanceof KafkaClientSupplier given) {
                supplier = given.getClass() == DefaultKafkaClientSupplier.class ? null : given;
            } else if (arguments[i] != Time.SYSTEM) {
                throw process.reject("a KafkaStreams with a Time of its own is not supported; omit that argument");
            }
        }
        this.clientSupplier = Optional.ofNullable(supplier);
        this.settings = settings(program, properties);
        try {
            this.builder = Shape.builder(topology);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("unsupported version of Kafka Streams", e);
        }
    }

    /** The job's config overrides the program's properties, and what Millrace manages overrides both. */
    private static ProgramSettings settings(MainProgram program, Map<?, ?> properties) {
        ProgramProcess.Setup setup = program.setup();
        Map<String, Object> requested = new HashMap<>();
        properties.forEach((key, value) -> requested.put(key.toString(), value));
        requested.putAll(setup.config());
        String id = requested
                .getOrDefault(StreamsConfig.APPLICATION_ID_CONFIG, setup.job())
                .toString()
                .strip();
        if (!id.matches("[a-zA-Z0-9._-]{1,200}") || id.matches("\\.\\.?")) {
            throw new ConfigException(
                    StreamsConfig.APPLICATION_ID_CONFIG, id, "it must be 1 to 200 letters, digits, '.', '_' or '-'");
        }
        try {
            return ProgramSettings.ofMain(
                    Settings.ofMain(
                            id, setup.config(), setup.cluster(), program.node().stateDirectory()),
                    requested);
        } catch (PluginException e) {
            throw program.process().reject(e.getMessage());
        }
    }

    ProgramSettings settings() {
        return settings;
    }

    InternalTopologyBuilder builder() {
        return builder;
    }

    @Override
    public ClassLoader loader() {
        return loader;
    }

    @Override
    public Topology topology() {
        PatternSources.unmatch(builder);
        return topology;
    }

    @Override
    public List<Feature> features() {
        List<Feature> features = new ArrayList<>();
        if (!builder.allSourcePatternStrings().isEmpty()) {
            // Millrace's engine rebuilds the topology for each set of matching topics.
            features.add(new Feature("pattern in a main method", "its main() subscribes to a pattern"));
        }
        if (clientSupplier.isPresent()) {
            features.add(new Feature("client supplier", "its KafkaStreams has a client supplier"));
        }
        if (restoreListener != null) {
            features.add(new Feature("restore listener", "its KafkaStreams has a state restore listener"));
        }
        return features;
    }

    @Override
    public Optional<KafkaClientSupplier> clientSupplier() {
        return clientSupplier;
    }

    @Override
    public synchronized void configure(KafkaStreams created) {
        streams = created;
        created.setGlobalStateRestoreListener(restoreListener);
        created.setStandbyUpdateListener(standbyListener);
        if (paused) {
            created.pause();
        }
    }

    synchronized void setPaused(boolean isPaused) {
        paused = isPaused;
        if (streams != null && isPaused) {
            streams.pause();
        } else if (streams != null) {
            streams.resume();
        }
    }

    @Override
    public boolean isPaused() {
        return paused;
    }
}
