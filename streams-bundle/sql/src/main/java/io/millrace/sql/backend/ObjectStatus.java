package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.millrace.api.health.HealthCheck;
import io.millrace.api.health.PipelineObject.Problem;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.operator.Problems;
import io.millrace.sql.platform.LocalRest;
import io.millrace.sql.type.Secrets;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The condition of a source, materialized view or sink.
 *
 * @param problem why it is stopped or incomplete, apart from bad rows. It quotes neither rows nor settings
 * @param blocker the input that it waits for
 */
record ObjectStatus(
        CatalogEntry entry,
        String state,
        long lag,
        Problems rows,
        String jobError,
        String connectorError,
        Optional<Problem> problem,
        Optional<CatalogEntry> blocker) {
    private static final String RUNNING = "RUNNING";
    private static final String PAUSED = "PAUSED";
    private static final Set<String> STOPPED = Set.of("FAILED", "WAITING", "PAUSED", "STOPPED", "MISSING");
    private static final Problem FAILED_REPLACEMENT = new Problem(
            false,
            "it keeps its old query, because its replacement failed",
            "see SHOW MATERIALIZED VIEWS, and replace it again");

    static ObjectStatus read(Resources resources, CatalogEntry entry) {
        String worker = entry.workerName();
        LocalRest.Status connector =
                entry.hasConnector() ? resources.rest.connectorStatus(worker) : new LocalRest.Status(RUNNING, "");
        JsonNode job = entry.dataflow() == null
                ? MissingNode.getInstance()
                : resources.rest.get("jobs", entry.jobName()).orElse(MissingNode.getInstance());
        String jobState = job.path("state").asText(entry.dataflow() == null ? RUNNING : "MISSING");
        long lag = job.path("lag").asLong();
        if (entry.dataflow() != null
                && entry.hasConnector()
                && resources.offlinePartitions.problem(entry).isEmpty()) {
            lag += new Backlog(resources.topics).unwritten(entry);
        }
        Problems rows = rows(resources, entry);
        Diagnosis diagnosis = resources.databases.diagnosis(entry);
        boolean ready = entry.status() == CatalogEntry.Status.READY;
        if (ready && entry.isPaused()) {
            return new ObjectStatus(
                    entry, PAUSED, lag, rows, "", "", Optional.of(diagnosis.paused()), Optional.empty());
        }
        String state = jobState.equals(RUNNING) ? connector.state() : jobState;
        if (state.equals(RUNNING)
                && entry.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING)
                        .isPresent()) {
            state = "REPLACING";
        }
        String jobError = job.path("detail").asText();
        Optional<Problem> problem = resources.deletedTopics.problem(entry);
        if (problem.isPresent()) {
            state = "FAILED";
        } else if (ready) {
            problem = problem(
                    resources,
                    entry,
                    diagnosis.ofJob(jobState, jobError),
                    diagnosis.ofConnector(connector, resources.health.persists(entry, state)));
        } else {
            state = entry.status().name();
            problem = Optional.of(diagnosis.unfinished()).filter(_ -> resources.health.isOverdue(entry));
        }
        return new ObjectStatus(
                entry, state, lag, rows, jobError, Secrets.mask(connector.detail()), problem, Optional.empty());
    }

    /** Of several problems, the first that stops the object counts. A check of its database explains why a part fails. */
    private static Optional<Problem> problem(
            Resources resources, CatalogEntry entry, Optional<Problem> ofJob, Optional<Problem> ofConnector) {
        return Stream.of(
                        resources.databases.denial(entry),
                        resources
                                .databases
                                .failure(entry, ofConnector.isPresent())
                                .map(found -> new Problem(
                                        found.stuck() || ofConnector.isPresent(), found.cause(), found.fix())),
                        resources.databases.problem(entry),
                        resources.offlinePartitions.problem(entry),
                        resources.truncatedTopics.problem(entry),
                        ofJob,
                        ofConnector,
                        resources.hangingTransactions.problem(entry),
                        missingTopic(resources, entry),
                        ViewClock.problem(resources, entry).map(text -> Diagnosis.parse(false, text, "")))
                .flatMap(Optional::stream)
                .min(Comparator.comparing(problem -> !problem.stuck()));
    }

    /** A job reports this itself. */
    private static Optional<Problem> missingTopic(Resources resources, CatalogEntry entry) {
        return entry.members().stream()
                .filter(_ -> entry.dataflow() == null && !entry.hasConnector())
                .map(Relations::resource)
                .filter(topic -> !resources.topics.exists(topic))
                .findFirst()
                .map(resources.databases.diagnosis(entry)::missingTopic);
    }

    static Problems rows(Resources resources, CatalogEntry entry) {
        return entry.dataflow() == null
                ? Problems.NONE
                : Listings.problems(resources.topics.committed(entry.jobName()));
    }

    /** Returns the status of an object that runs, but gets nothing from one of its inputs. */
    ObjectStatus waitingFor(CatalogEntry input) {
        return new ObjectStatus(entry, "WAITING", lag, rows, jobError, connectorError, problem, Optional.of(input));
    }

    boolean isRunning() {
        return state.equals(RUNNING);
    }

    boolean isStopped() {
        return STOPPED.contains(state) || !connectorError.isEmpty();
    }

    /** Also true if only a check shows it, as for an idle source whose database is down. */
    boolean isStuck() {
        return isStopped() || problem.filter(Problem::stuck).isPresent();
    }

    private Optional<Problem> badRows() {
        return new Diagnosis(entry, "").ofBadRows(rows);
    }

    /** Returns why it is stopped or incomplete, apart from bad rows. */
    Optional<String> reason() {
        return problem.map(Diagnosis::text)
                .or(() ->
                        blocker.map(input -> "its input, " + input.describe() + ", does not advance; fix that first"));
    }

    /** Returns what a reader of the object must know; empty if it is healthy. */
    Optional<String> finding() {
        return reason().or(() -> badRows().map(Diagnosis::text));
    }

    /** Returns what is wrong with the object itself. */
    Optional<Problem> ownProblem() {
        return problem.or(this::badRows)
                .or(() -> entry.replacement(Replacement.Phase.ABANDONED, Replacement.Phase.FAILED)
                        .map(_ -> FAILED_REPLACEMENT));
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
                new HealthCheck.Finding(kind, name, HealthCheck.State.DEGRADED, Diagnosis.text(FAILED_REPLACEMENT));
        });
    }
}
