package io.millrace.sql.job;

import io.millrace.api.broker.Identity;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.streams.flow.FlowHost;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;

/**
 * The definition of a view's job, which is also its config.
 *
 * @param creator           whose ACLs the job is held to; null if the node was not secured
 * @param idleTimeoutMillis after which a partition without records no longer holds back the watermark
 * @param idleAdvance       whether the watermark of such a partition then follows the clock
 * @param standby           whether it replaces a running job, and so writes nothing before its swap's epoch
 */
public record ViewJob(
        String name,
        Dataflow dataflow,
        Identity creator,
        long commitMillis,
        long idleTimeoutMillis,
        boolean idleAdvance,
        boolean standby) {

    public static final String KIND = FlowHost.PREFIX + "sql";

    private static final String DATAFLOW = "dataflow";
    private static final String CREATOR = "creator";
    private static final String COMMIT_INTERVAL = "commit.interval.ms";
    private static final String IDLE_TIMEOUT = "idle.timeout.ms";
    private static final String IDLE_ADVANCE = "idle.advance";
    private static final String STANDBY = "standby";

    public ViewJob(
            String name,
            Dataflow dataflow,
            Identity creator,
            long commitMillis,
            long idleTimeoutMillis,
            boolean idleAdvance) {
        this(name, dataflow, creator, commitMillis, idleTimeoutMillis, idleAdvance, false);
    }

    /** @param creator a login, or null */
    public static ViewJob standby(String name, Dataflow dataflow, String creator, long commitMillis) {
        return new ViewJob(
                name,
                dataflow,
                creator == null ? null : Identity.parse(creator),
                commitMillis,
                Long.MAX_VALUE,
                false,
                true);
    }

    /** @throws IllegalArgumentException if the config is not a result of {@link #config} */
    public static ViewJob of(String name, Map<String, String> config) {
        return new ViewJob(
                name,
                Dataflow.parse(config.getOrDefault(DATAFLOW, "{}")),
                config.containsKey(CREATOR) ? Identity.parse(config.get(CREATOR)) : null,
                Long.parseLong(config.get(COMMIT_INTERVAL)),
                Long.parseLong(config.get(IDLE_TIMEOUT)),
                Boolean.parseBoolean(config.get(IDLE_ADVANCE)),
                config.containsKey(STANDBY));
    }

    public Map<String, String> config() {
        Map<String, String> config = new HashMap<>(Map.of(
                DATAFLOW,
                dataflow.toJson(),
                COMMIT_INTERVAL,
                Long.toString(commitMillis),
                IDLE_TIMEOUT,
                Long.toString(idleTimeoutMillis)));
        if (creator != null) {
            config.put(CREATOR, creator.login());
        }
        if (standby) {
            config.put(STANDBY, "true");
        }
        if (idleAdvance) {
            config.put(IDLE_ADVANCE, "true");
        }
        return config;
    }

    /** The topics of each stage. A view of constants reads an empty topic, because a task commits only with an input. */
    public static List<Set<String>> sources(String job, Dataflow dataflow) {
        return IntStream.range(0, dataflow.stages())
                .mapToObj(stage -> stage == 0 && !dataflow.topics().isEmpty()
                        ? dataflow.topics()
                        : Set.of(shuffleTopic(job, stage)))
                .toList();
    }

    List<Set<String>> sources() {
        return sources(name, dataflow);
    }

    int taskOf(TopicPartition partition) {
        return dataflow.readsInOneTask() && dataflow.topics().contains(partition.topic()) ? 0 : partition.partition();
    }

    String shuffleTopic(int stage) {
        return shuffleTopic(name, stage);
    }

    private static String shuffleTopic(String job, int stage) {
        return job + "-" + stage + "-repartition";
    }

    String changelog(int stage) {
        return changelog(name, stage);
    }

    public static String changelog(String job, int stage) {
        return job + "-" + stage + "-changelog";
    }
}
