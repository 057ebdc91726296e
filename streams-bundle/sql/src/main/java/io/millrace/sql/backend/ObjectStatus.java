package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.database.event.CommitMarker;
import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Secrets;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Utils;

/**
 * The condition of a source, materialized view or sink.
 *
 * @param problem why it is stopped or incomplete; empty if it is not. It quotes neither rows nor settings
 */
record ObjectStatus(
        CatalogEntry entry,
        String state,
        long lag,
        Problems rows,
        String jobError,
        String connectorError,
        String problem) {
    private static final String RUNNING = "RUNNING";
    private static final String PAUSED = "PAUSED";
    private static final Set<String> STOPPED = Set.of("FAILED", "WAITING", "PAUSED", "STOPPED", "MISSING");

    static ObjectStatus read(Resources resources, CatalogEntry entry) {
        String worker = entry.workerName();
        LocalRest.Status connector =
                entry.hasConnector() ? resources.rest.connectorStatus(worker) : new LocalRest.Status(RUNNING, "");
        JsonNode job = entry.dataflow() == null
                ? MissingNode.getInstance()
                : resources.rest.get("jobs", entry.jobName()).orElse(MissingNode.getInstance());
        String jobState = job.path("state").asText(entry.dataflow() == null ? RUNNING : "MISSING");
        long lag = job.path("lag").asLong();
        if (entry.dataflow() != null && entry.hasConnector()) {
            lag += unwritten(resources.topics, entry);
        }
        String state = jobState.equals(RUNNING) ? connector.state() : jobState;
        String part = jobState.equals(RUNNING) ? "its connector " + worker : "its job " + entry.jobName();
        String ofPart = STOPPED.contains(state)
                ? part + " is " + state + (state.equals("MISSING") ? "; drop it and create it again" : "")
                : connector.detail().isEmpty() ? "" : "its connector " + worker + " keeps failing";
        // A change in a database explains why a view or sink has stopped, but affects only some tables of a source.
        String problem = resources
                .databases
                .problem(entry)
                .filter(_ -> entry.dataflow() != null || ofPart.isEmpty())
                .orElse(ofPart);
        problem = resources.databases.denial(entry).orElse(problem);
        if (problem.isEmpty() && resources.databases.isUnchecked(entry)) {
            problem = "its database cannot be checked; the node's log has the reason";
        }
        if (entry.isPaused() && entry.status() == CatalogEntry.Status.READY) {
            return new ObjectStatus(entry, PAUSED, lag, rows(resources, entry), "", "", paused(entry));
        }
        if (state.equals(RUNNING)
                && entry.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING)
                        .isPresent()) {
            state = "REPLACING";
        }
        if (problem.isEmpty()) {
            problem = ViewClock.problem(resources, entry).orElse("");
        }
        boolean ready = entry.status() == CatalogEntry.Status.READY;
        return new ObjectStatus(
                entry,
                ready ? state : entry.status().name(),
                lag,
                rows(resources, entry),
                job.path("detail").asText(),
                Secrets.mask(connector.detail()),
                ready ? problem : "");
    }

    static String paused(CatalogEntry entry) {
        return "it is paused; run ALTER " + entry.kind().keywords() + " " + entry.name() + " RESUME";
    }

    static Problems rows(Resources resources, CatalogEntry entry) {
        return entry.dataflow() == null
                ? Problems.NONE
                : Listings.problems(resources.topics.committed(entry.jobName()));
    }

    /** Counts from the first record that the sink's connector has not written, because it does not commit past markers. */
    private static long unwritten(Topics topics, CatalogEntry sink) {
        String topic = sink.dataflow().output().topic();
        if (!topics.exists(topic)) {
            return 0;
        }
        OffsetAndMetadata committed =
                topics.committed("connect-" + sink.workerName()).get(new TopicPartition(topic, 0));
        PartitionReader reader =
                new PartitionReader(topics.reader(topic, 0), committed == null ? 0 : committed.offset());
        long end = reader.stableOffset();
        var first = reader.next(end, new Cancellation());
        boolean marked = sink.dataflow().isTransactional();
        if (marked
                && committed != null
                && first != null
                && first.hasKey()
                && Utils.utf8(first.key()).equals(CommitMarker.KEY)) {
            first = reader.next(end, new Cancellation());
        }
        return first == null ? 0 : Math.max(1, end - (marked ? 2 : 1) - first.offset());
    }

    /** Returns the status of an object that runs, but gets nothing from one of its inputs. */
    ObjectStatus waitingFor(CatalogEntry input) {
        return new ObjectStatus(
                entry,
                "WAITING",
                lag,
                rows,
                jobError,
                connectorError,
                problem.isEmpty() ? "its input, " + input.describe() + ", does not advance" : problem);
    }

    boolean isRunning() {
        return state.equals(RUNNING);
    }

    boolean isStopped() {
        return STOPPED.contains(state) || !connectorError.isEmpty();
    }

    /** Returns what a reader of the object must know; empty if it is healthy. */
    Optional<String> finding() {
        return problem.isEmpty() ? badRows(rows) : Optional.of(problem);
    }

    /** Returns what an operator must know about the view's replacement. Its readers are not affected. */
    Optional<HealthCheck.Finding> replacement(String kind) {
        String name = entry.name().toString();
        return entry.replacement(Replacement.Phase.values()).map(replacement -> switch (replacement.phase()) {
            case BUILDING ->
                new HealthCheck.Finding(
                        kind,
                        name,
                        HealthCheck.State.OK,
                        "its new version is being built by job "
                                + replacement.version().jobName());
            case SWITCHING ->
                new HealthCheck.Finding(kind, name, HealthCheck.State.OK, "it is switching to its new version");
            case ABANDONED, FAILED ->
                new HealthCheck.Finding(
                        kind,
                        name,
                        HealthCheck.State.DEGRADED,
                        "it keeps its old query, because its replacement failed; see SHOW MATERIALIZED VIEWS, and replace it again");
        });
    }

    static Optional<String> badRows(Problems rows) {
        return rows.badRows() > 0 ? Optional.of("it lacks " + rows.badRows() + " bad rows") : Optional.empty();
    }
}
