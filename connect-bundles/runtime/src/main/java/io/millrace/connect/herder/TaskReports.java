package io.millrace.connect.herder;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.api.http.HttpAnswer;
import io.millrace.api.http.OtherNodes;
import io.millrace.connect.task.LastErrors;
import io.millrace.connect.task.TaskId;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The counters, errors and warnings of tasks on other nodes, which the status topic does not have. The leader fetches
 * them on request. Thread-safe.
 */
public final class TaskReports {

    /** Where each node serves the reports of its own tasks. */
    public static final String PATH = "connect-tasks";

    private static final Logger LOG = LoggerFactory.getLogger(TaskReports.class);
    private static final Duration MAX_AGE = Duration.ofSeconds(1);

    /** Sent as JSON, so the component names here and in the nested records are fixed. */
    record Report(TaskRunner.Status status, List<LastErrors.Entry> errors) {}

    private record Fetched(Map<TaskId, Report> reports, long startNanos, long endNanos) {}

    /** Loaded on first use, which is never on a single node. */
    private static final class Json {
        static final ObjectMapper MAPPER =
                new ObjectMapper().disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    }

    private final Supplier<OtherNodes> otherNodes;
    private final ReentrantLock fetching = new ReentrantLock();
    private volatile Fetched fetched;

    /** @param otherNodes supplies null while the node has no HTTP server */
    public TaskReports(Supplier<OtherNodes> otherNodes) {
        this.otherNodes = otherNodes;
    }

    static byte[] encode(Collection<HostedTask> tasks, String worker) throws IOException {
        return Json.MAPPER.writeValueAsBytes(tasks.stream()
                .map(task -> new Report(task.status().on(worker), task.lastErrors()))
                .toList());
    }

    /** Returns empty unless the last fetch was recent and covered the task. */
    Optional<Report> find(TaskId id) {
        Fetched last = fetched;
        return last == null || System.nanoTime() - last.endNanos > MAX_AGE.toNanos()
                ? Optional.empty()
                : Optional.ofNullable(last.reports.get(id));
    }

    /** Asks all other nodes. Concurrent callers share a request. */
    void fetch(Duration timeout) throws InterruptedException {
        long requestedNanos = System.nanoTime();
        OtherNodes nodes = otherNodes.get();
        if (nodes == null || !fetching.tryLock(timeout.toMillis(), TimeUnit.MILLISECONDS)) {
            return;
        }
        try {
            if (fetched == null || fetched.startNanos - requestedNanos < 0) {
                long startNanos = System.nanoTime();
                Map<TaskId, Report> reports = new HashMap<>();
                nodes.ask("GET", "/" + PATH, Map.of(), timeout)
                        .forEach((node, response) -> add(node, response, reports));
                fetched = new Fetched(reports, startNanos, System.nanoTime());
            }
        } finally {
            fetching.unlock();
        }
    }

    Collection<HttpAnswer> ask(String method, String target, Duration timeout) throws InterruptedException {
        OtherNodes nodes = otherNodes.get();
        return nodes == null
                ? List.of()
                : nodes.ask(method, target, Map.of(), timeout).values();
    }

    private static void add(int node, HttpAnswer response, Map<TaskId, Report> reports) {
        try {
            if (response.status() == 200) {
                for (Report report : Json.MAPPER.readValue(response.body(), Report[].class)) {
                    reports.put(report.status.id(), report);
                }
            }
        } catch (IOException e) {
            LOG.warn("cannot read the task reports of node {}: {}", node, e.getMessage());
        }
    }
}
