package io.millrace.hosted;

import io.millrace.api.job.Program;
import io.millrace.api.job.ProgramHost;
import io.millrace.api.log.LocalLogs;
import io.millrace.api.plugin.Plugin;
import io.millrace.api.plugin.PluginException;
import io.millrace.api.plugin.PluginScope;
import io.millrace.hosted.process.Environment;
import io.millrace.hosted.process.ProgramJars;
import io.millrace.hosted.process.ProgramProcess;
import io.millrace.hosted.store.HeapBudget;
import io.millrace.streams.flow.MainHost;
import io.millrace.streams.flow.MainSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Knows which classes of a plugin make a topology. No class of Kafka Streams may be in view here: every plugin comes by. */
final class KafkaStreamsHost implements ProgramHost, MainHost {

    /** What such classes return; the service file of this name lists them. */
    private static final String TOPOLOGY = "org.apache.kafka.streams.Topology";

    private final Path state;
    private final Supplier<LocalLogs> logs;
    private final ClusterInstances instances;
    /** Numbers the directories with the jars of running main methods. Guarded by this. */
    private long launches;
    /** A quarter: the broker and the records under way need theirs. */
    private final HeapBudget room = new HeapBudget(Runtime.getRuntime().maxMemory() / 4);

    /**
     * @param state folder for the state of all jobs
     * @param logs  the broker's, while there is one
     */
    KafkaStreamsHost(Path state, Supplier<LocalLogs> logs, ClusterInstances instances) {
        this.state = state;
        this.logs = logs;
        this.instances = instances;
    }

    /** By their full names, and by the simple ones where these are clear. */
    @Override
    public Map<String, String> programs(Plugin plugin) {
        List<String> classes = plugin.providers(TOPOLOGY);
        Map<String, Long> count = classes.stream().collect(Collectors.groupingBy(KafkaStreamsHost::simpleName, Collectors.counting()));
        Map<String, String> programs = new LinkedHashMap<>(classes.stream().filter(name -> count.get(simpleName(name)) == 1)
                .collect(Collectors.toMap(KafkaStreamsHost::simpleName, Function.identity())));
        classes.forEach(name -> programs.put(name, name));
        return programs;
    }

    private static String simpleName(String className) {
        return className.substring(Math.max(className.lastIndexOf('.'), className.lastIndexOf('$')) + 1);
    }

    @Override
    public Program define(Plugin plugin, String className, String job, Map<String, String> config, String bootstrapServers) throws PluginException {
        initializeKafkaStreams();
        return TopologyProgram.define(plugin, className, Settings.of(job, config, bootstrapServers, state), logs, instances, room);
    }

    @Override
    public Launcher defineMain(Plugin plugin, MainSpec main, String job, Map<String, String> config, Map<String, String> client) throws PluginException {
        initializeKafkaStreams();
        // These reject an OSGi bundle and managed settings.
        ProgramJars.entries(plugin);
        Settings.ofMain(job, config, client, state);
        List<String> nodeWide = main.systemProperties().keySet().stream().filter(Environment::isNodeWide).sorted().toList();
        if (!nodeWide.isEmpty()) {
            throw new PluginException("job " + job + ": the system properties " + nodeWide + " apply to the whole JVM; set them in MILLRACE_OPTS instead");
        }
        List<String> variables = main.env().keySet().stream().filter(name -> Environment.isNodeWide(name, main.env().get(name))).sorted().toList();
        if (!variables.isEmpty()) {
            throw new PluginException("job " + job + ": the environment variables " + variables + " apply to the whole JVM; set them for the node instead");
        }
        return applications -> MainProgram.launch(new ProgramProcess.Setup(job, plugin, main, config, client, nextProgramDirectory(job), SubstituteClasses.ALL),
                new MainProgram.Node(state, instances, room), applications);
    }

    private synchronized Path nextProgramDirectory(String job) {
        Path programs = state.resolveSibling("programs");
        if (launches == 0) {
            try {
                // A killed node has left its copies.
                ProgramJars.delete(programs);
            } catch (IOException e) {
                throw new UncheckedIOException("cannot delete " + programs + ": " + e, e);
            }
        }
        return programs.resolve(job + "-" + ++launches);
    }

    private static void initializeKafkaStreams() {
        TaskIdFields.restore();
        try (var _ = PluginScope.of(KafkaStreamsHost.class.getClassLoader())) {
            // Its configuration looks classes up by name when it is first used, and would stay broken for all if that were in a plugin that lacks some.
            Class.forName("org.apache.kafka.streams.StreamsConfig", true, KafkaStreamsHost.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void forget(String job) {
        new JobStateDirectory(state.resolve(job)).delete(job);
    }
}
