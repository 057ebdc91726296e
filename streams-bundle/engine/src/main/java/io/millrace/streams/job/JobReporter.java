package io.millrace.streams.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.api.cluster.Cluster;
import io.millrace.api.health.PipelineObject;
import io.millrace.api.health.PipelineObject.Kind;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.api.health.PipelineObject.Progress;
import io.millrace.api.health.PipelineObject.Ref;
import io.millrace.api.health.PipelineReporter;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.OtherNodes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Reports all jobs of the cluster while this node is the jobs' leader. It sends one request to each other node. */
record JobReporter(
        Jobs jobs, JobsResource local, Supplier<Optional<Cluster>> clusters, Supplier<Optional<OtherNodes>> nodes)
        implements PipelineReporter {

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Override
    public List<PipelineObject> objects() {
        Optional<Cluster> cluster = jobs.list().isEmpty() ? Optional.empty() : clusters.get();
        if (cluster.isEmpty() || !cluster.get().has(ShardPlacement.LEADER_ROLE)) {
            return List.of();
        }
        try {
            return objects(cluster.get());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while reading the state of the jobs", e);
        }
    }

    private List<PipelineObject> objects(Cluster cluster) throws IOException, InterruptedException {
        SortedMap<Integer, HttpAnswer> responses = new TreeMap<>();
        Optional<OtherNodes> others = cluster.isShared() ? nodes.get() : Optional.empty();
        if (others.isPresent()) {
            responses.putAll(others.get().ask("GET", "/jobs", Map.of(), TIMEOUT));
        }
        responses.put(others.map(OtherNodes::self).orElse(-1), local.list());
        responses.values().removeIf(response -> response.status() != 200);
        boolean isComplete = !cluster.isShared() || responses.keySet().containsAll(cluster.workerNodes());
        Instant time = Instant.now();
        return ClusterJobsResource.merge(responses, true)
                .valueStream()
                .map(report -> object(report, isComplete, time))
                .toList();
    }

    private PipelineObject object(JsonNode report, boolean isComplete, Instant time) {
        String name = report.path("name").asText();
        String state = report.path("state").asText();
        Optional<Problem> problem = jobs.get(name)
                .filter(job -> job.isStalled() && !state.equals(JobState.FAILED.name()))
                .map(job -> Problem.parse(true, job.status().detail(), "run millrace job restart " + name))
                .or(() -> problem(name, state, report.path("detail").asText()));
        // A job measures its lag only while it is processing.
        boolean isMeasured = isComplete && state.equals(JobState.RUNNING.name());
        return new PipelineObject(
                new Ref(Kind.JOB, name),
                report.path("job").asText(),
                state,
                topics(report, "reads").toList(),
                topics(report, "writes").toList(),
                Stream.concat(
                                topics(report, "internal_topics"),
                                (report.has("application_ids") ? names(report, "application_ids") : Stream.of(name))
                                        .map(group -> new Ref(Kind.GROUP, group)))
                        .toList(),
                isMeasured
                        ? new Progress(
                                report.path("records").asLong(),
                                problem.isPresent() ? -1 : report.path("lag").asLong())
                        : Progress.UNKNOWN,
                problem,
                time);
    }

    private static Optional<Problem> problem(String name, String state, String detail) {
        String restart = "run millrace job restart " + name;
        String line = detail.lines().findFirst().orElse("");
        // Parsers quote the input that they reject.
        String cause = line.contains("Exception") ? line.replaceAll("\"[^\"]*\"|\\B'[^']*'", "[hidden]") : line;
        return Optional.ofNullable(
                switch (state) {
                    case "FAILED" -> {
                        Problem failure = Problem.parse(true, cause, "fix the cause");
                        yield new Problem(true, failure.cause(), failure.fix() + ", then " + restart);
                    }
                    case "RESTARTING" -> Problem.parse(true, cause, "fix the cause; it restarts by itself");
                    case "STOPPED" -> new Problem(true, "it has stopped", restart);
                    case "WAITING" -> Problem.parse(true, cause.replaceFirst("^waits", "it waits"), remedy(cause));
                    default -> null;
                });
    }

    private static String remedy(String waiting) {
        String action = waiting.contains("plugin")
                ? "install the plugin with millrace plugin install"
                : waiting.contains("partitions")
                        ? "give the topics the same number of partitions"
                        : waiting.contains("topic")
                                ? "create the topics, or start what writes them"
                                : "wait until the node has started";
        return action + "; the job then starts by itself";
    }

    private static Stream<Ref> topics(JsonNode report, String field) {
        return names(report, field).map(topic -> new Ref(Kind.TOPIC, topic));
    }

    private static Stream<String> names(JsonNode report, String field) {
        return report.path(field).valueStream().map(JsonNode::asText);
    }
}
