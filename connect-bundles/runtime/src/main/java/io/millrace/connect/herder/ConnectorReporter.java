package io.millrace.connect.herder;

import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.log.LocalLogs;
import io.millrace.connect.config.ConnectorConfig;
import io.millrace.connect.config.Declaration;
import io.millrace.connect.task.TaskCounters;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports all connectors and copies of the cluster while this node is the Connect leader. */
public final class ConnectorReporter implements PipelineReporter {

    private static final Duration REPORTS_TIMEOUT = Duration.ofSeconds(1);
    /** Which state of a task stands for its running connector. */
    private static final List<RunState> WORST_FIRST =
            List.of(RunState.FAILED, RunState.RESTARTING, RunState.UNASSIGNED);

    /** A connector's endpoints are determined again when one of these changes. */
    private record Revision(Map<String, String> config, String pluginVersion, RunState state) {}

    /** @param counters of all tasks; empty unless all are known */
    private record Sample(
            HostedConnector.Status status,
            Map<String, String> config,
            Optional<Problem> problem,
            List<TaskCounters.Snapshot> counters) {

        boolean isSink() {
            return status.type().equals("sink") || (status.type().equals("unknown") && hasTopics());
        }

        private boolean hasTopics() {
            return config.containsKey(ConnectorConfig.TOPICS) || config.containsKey(ConnectorConfig.TOPICS_REGEX);
        }

        RunState state() {
            return WORST_FIRST.stream()
                    .filter(state -> status.state() == RunState.RUNNING
                            && status.tasks().stream().anyMatch(task -> task.state() == state))
                    .findFirst()
                    .orElse(status.state());
        }

        boolean isFlowing() {
            return problem.isEmpty() && state() == RunState.RUNNING && !counters.isEmpty();
        }

        long position() {
            return counters.isEmpty()
                    ? -1
                    : counters.stream()
                            .mapToLong(TaskCounters.Snapshot::records)
                            .sum();
        }
    }

    private final Supplier<Herder> leader;
    private final LocalLogs logs;
    private Map<Revision, ConnectorEndpoints> knownEndpoints = Map.of();
    private SinkLags sinkLags;

    /** @param leader supplies null while another node is the leader */
    public ConnectorReporter(Supplier<Herder> leader, LocalLogs logs) {
        this.leader = leader;
        this.logs = logs;
    }

    @Override
    public List<PipelineObject> objects() {
        Herder herder = leader.get();
        if (herder == null || herder.all().isEmpty()) {
            knownEndpoints = Map.of();
            return List.of();
        }
        try {
            return objects(herder);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the state of the connectors", e);
        }
    }

    private List<PipelineObject> objects(Herder herder) throws InterruptedException {
        Node node = herder.node();
        herder.fetchTaskReports(REPORTS_TIMEOUT);
        Instant time = Instant.now();
        List<Sample> samples = herder.all().stream()
                .map(connector -> sample(herder, connector))
                .toList();
        Map<String, ConnectorEndpoints> endpoints = endpoints(samples, node);
        Map<String, SinkLags.Sink> sinks = sinks(samples, endpoints);
        if (sinkLags == null) {
            sinkLags = new SinkLags(node.admin(), logs);
        }
        Map<SinkLags.Sink, Long> lags = sinkLags.measure(
                sinks.values().stream().filter(sink -> sink.group() != null).toList());
        Map<String, Set<String>> usedTopics = node.statuses().topicsByConnector();

        List<PipelineObject> objects = new ArrayList<>();
        for (Sample sample : samples) {
            String name = sample.status.name();
            if (sample.isSink()) {
                objects.add(sink(sample, endpoints.get(name), sinks.get(name), lags, time));
                continue;
            }
            PipelineObject source = source(sample, endpoints.get(name), usedTopics.getOrDefault(name, Set.of()), time);
            objects.add(source);
            if (Declaration.of(sample.config, node.catalog()).servesCopies()) {
                objects.add(CopyReport.of(source, sample.config.get(ConnectorConfig.CONNECTOR_CLASS), node));
            }
        }
        return objects;
    }

    private static Sample sample(Herder herder, HostedConnector connector) {
        HostedConnector.Status status = connector.status();
        boolean isComplete = status.tasks().stream()
                .allMatch(task -> herder.host().find(task.id()).isPresent()
                        || herder.host().report(task.id()).isPresent());
        return new Sample(
                status,
                connector.config(),
                ConnectorProblems.of(status),
                isComplete
                        ? status.tasks().stream()
                                .map(TaskRunner.Status::counters)
                                .toList()
                        : List.of());
    }

    private Map<String, ConnectorEndpoints> endpoints(List<Sample> samples, Node node) throws InterruptedException {
        Map<Revision, ConnectorEndpoints> current = new HashMap<>();
        Map<String, ConnectorEndpoints> byName = new HashMap<>();
        for (Sample sample : samples) {
            Revision revision = new Revision(sample.config, sample.status.version(), sample.status.state());
            ConnectorEndpoints known = knownEndpoints.get(revision);
            current.put(revision, known == null ? ConnectorEndpoints.of(sample.config, node) : known);
            byName.put(sample.status.name(), current.get(revision));
        }
        knownEndpoints = current;
        return byName;
    }

    private Map<String, SinkLags.Sink> sinks(List<Sample> samples, Map<String, ConnectorEndpoints> endpoints) {
        Set<String> existing =
                endpoints.values().stream().anyMatch(each -> each.topicPattern().isPresent())
                        ? logs.topics()
                        : Set.of();
        Map<String, SinkLags.Sink> sinks = new HashMap<>();
        for (Sample sample : samples) {
            if (sample.isSink()) {
                ConnectorEndpoints own = endpoints.get(sample.status.name());
                Set<String> topics = new TreeSet<>(own.topics());
                own.topicPattern()
                        .ifPresent(pattern -> existing.stream()
                                .filter(pattern.asMatchPredicate())
                                .forEach(topics::add));
                sinks.put(
                        sample.status.name(), new SinkLags.Sink(own.group().orElse(null), topics, sample.isFlowing()));
            }
        }
        return sinks;
    }

    private static PipelineObject sink(
            Sample sample,
            ConnectorEndpoints endpoints,
            SinkLags.Sink sink,
            Map<SinkLags.Sink, Long> lags,
            Instant time) {
        long lag = lags.getOrDefault(sink, -1L);
        if (sample.isFlowing() && (lag >= 0 || sink.group() == null)) {
            // Covers the partitions in which the tasks commit no offsets.
            lag = Math.max(
                    lag,
                    sample.counters.stream()
                            .mapToLong(TaskCounters.Snapshot::lag)
                            .sum());
        }
        return object(
                sample,
                refs(Kind.TOPIC, sink.topics()),
                Stream.concat(
                                refs(Kind.EXTERNAL, endpoints.databases()).stream(),
                                endpoints.deadLetterTopic().stream().map(topic -> new Ref(Kind.TOPIC, topic)))
                        .toList(),
                refs(Kind.GROUP, endpoints.group().stream().toList()),
                new Progress(sample.position(), Math.max(-1, lag)),
                time);
    }

    private static PipelineObject source(
            Sample sample, ConnectorEndpoints endpoints, Set<String> topics, Instant time) {
        List<Long> delays =
                sample.counters.stream().map(TaskCounters.Snapshot::delayMs).toList();
        Optional<Duration> delay = sample.isFlowing() && delays.stream().allMatch(Objects::nonNull)
                ? delays.stream().max(Long::compare).map(Duration::ofMillis)
                : Optional.empty();
        return object(
                sample,
                refs(Kind.EXTERNAL, endpoints.databases()),
                refs(Kind.TOPIC, topics),
                List.of(),
                new Progress(sample.position(), -1, delay),
                time);
    }

    private static PipelineObject object(
            Sample sample, List<Ref> inputs, List<Ref> outputs, List<Ref> parts, Progress progress, Instant time) {
        String className = String.valueOf(sample.config.get(ConnectorConfig.CONNECTOR_CLASS));
        return new PipelineObject(
                new Ref(Kind.CONNECTOR, sample.status.name()),
                className.substring(className.lastIndexOf('.') + 1),
                sample.state().name(),
                inputs,
                outputs,
                parts,
                progress,
                sample.problem,
                time);
    }

    private static List<Ref> refs(Kind kind, Collection<String> names) {
        return names.stream().map(name -> new Ref(kind, name)).toList();
    }
}
