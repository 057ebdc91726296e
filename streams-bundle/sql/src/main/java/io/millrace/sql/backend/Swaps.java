package io.millrace.sql.backend;

import com.fasterxml.jackson.databind.JsonNode;
import io.millrace.sql.epoch.EpochRecord;
import io.millrace.sql.epoch.Snapshot;
import io.millrace.sql.epoch.Timeline;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.streams.flow.BuiltInJobs;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the {@link Replacement} of a view through its phases. Any node may do any step, and repeat it. For the thread
 * that runs {@link Rebuilds}.
 */
final class Swaps {

    private static final Logger LOG = LoggerFactory.getLogger(Swaps.class);

    private final Resources resources;
    private final Lifecycle lifecycle;
    /** By new job, where its roots ended when it had its first result. It has caught up when it gets there. */
    private final Map<String, Map<String, Long>> goals = new HashMap<>();

    Swaps(Resources resources) {
        this.resources = resources;
        this.lifecycle = new Lifecycle(resources);
    }

    void advance(CatalogEntry view) {
        Replacement replacement = view.alterations().replacement();
        switch (replacement.phase()) {
            case BUILDING -> build(view, replacement);
            case SWITCHING -> handOver(view, replacement);
            case ABANDONED -> {
                discard(replacement.version().jobName());
                change(
                        view,
                        current -> current.with(current.alterations().with(replacement.in(Replacement.Phase.FAILED))));
            }
            case FAILED -> {}
        }
    }

    private void build(CatalogEntry view, Replacement replacement) {
        Catalog catalog = resources.catalog.read();
        if (!isUnchanged(catalog, view)) {
            return;
        }
        String job = replacement.version().jobName();
        List<CatalogEntry> switched;
        try {
            switched = switched(catalog, view, replacement);
        } catch (SqlException e) {
            abandon(view, e.getMessage());
            return;
        }
        if (resources.node.require(BuiltInJobs.class).config(job).isEmpty()) {
            start(view, replacement);
            return;
        }
        JsonNode status = resources.rest.get("jobs", job).orElse(null);
        String state = status == null ? "" : status.path("state").asText();
        if (state.equals("FAILED")) {
            abandon(view, "its job failed: " + status.path("detail").asText());
        } else if (state.equals("RUNNING") && hasCaughtUp(job)) {
            // Without stable offsets, the next round tries again.
            resources.topics.stablyCommitted(job).map(Listings::problems).ifPresent(problems -> {
                if (problems.badRows() > ObjectStatus.rows(resources, view).badRows()) {
                    abandon(
                            view,
                            "it would lack " + problems.badRows() + " bad rows; the last error was "
                                    + problems.lastError());
                } else {
                    resources.rebuilds.store(catalog, switched);
                }
            });
        }
    }

    /**
     * Returns the view with its new query, and the dependents that need new plans because a column may now be NULL.
     *
     * @throws SqlException if the replacement cannot take place
     */
    List<CatalogEntry> switched(Catalog catalog, CatalogEntry view, Replacement replacement) {
        replacement.check(catalog);
        if (!view.jobName().equals(replacement.oldJob())
                || !new Replanner(resources, catalog, replacement.version())
                        .changedColumns()
                        .isEmpty()) {
            throw SqlState.SERIALIZATION_FAILURE.error("the columns of its inputs have changed");
        }
        CatalogEntry next = replacement.switching(view);
        try {
            return Exprs.concat(List.of(next), resources.rebuilds.replanned(catalog.with(next), next));
        } catch (SqlException e) {
            throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error("a column of " + view.describe()
                    + " could become NULL, and a dependent cannot follow: " + e.getMessage()
                    + "; use coalesce() with a constant");
        }
    }

    private void start(CatalogEntry view, Replacement replacement) {
        CatalogEntry version = replacement.version();
        lifecycle.createJob(ViewJob.standby(
                version.jobName(), version.dataflow(), replacement.creator(), replacement.commitMillis()));
        // Another node may have dropped the view, or given up the replacement, and found no job to delete.
        if (resources.catalog.read().current(view).stream()
                .filter(current -> current.status() == CatalogEntry.Status.READY)
                .flatMap(CatalogEntry::versions)
                .noneMatch(current -> current.jobName().equals(version.jobName()))) {
            discard(version.jobName());
        }
    }

    private boolean hasCaughtUp(String job) {
        Timeline timeline = resources.log.sync();
        return timeline.newest(job)
                .filter(result -> new Snapshot(0, result.roots(), Map.of())
                        .covers(goals.computeIfAbsent(
                                job, _ -> timeline.ends(result.roots().keySet()))))
                .isPresent();
    }

    private void handOver(CatalogEntry view, Replacement replacement) {
        Catalog catalog = resources.catalog.read();
        List<CatalogEntry> readers = catalog.withDependents(List.of(view), true).stream()
                .filter(entry -> entry.dataflow() != null && entry.dataflow().isTransactional())
                .toList();
        String topic = resources.epochs().resultKey(view);
        int revision = replacement.version().dataflow().revisionNumber();
        if (!hasHandedOver(view) && readers.stream().noneMatch(Rebuilds::isPending)) {
            lifecycle.stopJob(replacement.oldJob());
            resources.log.append(
                    new EpochRecord.Swap(topic, revision, Exprs.map(readers, resources.epochs()::resultKey)));
        }
        if (resources
                .log
                .sync()
                .newest(topic)
                .filter(result -> result.revision() >= revision)
                .isPresent()) {
            discard(replacement.oldJob());
            forget(replacement.version().jobName());
            resources.catalog.update(current -> isUnchanged(current, view)
                    ? Exprs.map(replacement.completed(current, view), CatalogTopic.Change::put)
                    : List.of());
            LOG.info("replaced {}", view.describe());
        }
    }

    /** Whether the job of an earlier query can no longer write the view. */
    boolean hasHandedOver(CatalogEntry view) {
        return view.replacement(Replacement.Phase.SWITCHING).stream()
                .allMatch(replacement -> resources
                        .log
                        .sync()
                        .swapEpoch(
                                resources.epochs().resultKey(view),
                                replacement.version().dataflow().revisionNumber())
                        .isPresent());
    }

    /** Does nothing unless the view is still building that version. */
    void abandon(CatalogEntry view, String reason) {
        view.replacement(Replacement.Phase.BUILDING).ifPresent(replacement -> {
            change(
                    view,
                    current -> current.with(current.alterations().with(replacement.abandoned(Secrets.mask(reason)))));
            LOG.warn("{} keeps its query, because the new version was given up", view.describe());
        });
    }

    private void discard(String job) {
        lifecycle.removeJob(job);
        forget(job);
    }

    private void forget(String job) {
        resources.log.remove(List.of(job));
        goals.remove(job);
    }

    /** Changes the view unless its replacement has moved on. */
    void change(CatalogEntry view, UnaryOperator<CatalogEntry> change) {
        resources.catalog.update(catalog -> catalog
                .current(view)
                .filter(current -> current.status() == CatalogEntry.Status.READY
                        && Objects.equals(
                                current.alterations().replacement(),
                                view.alterations().replacement()))
                .map(change.andThen(CatalogTopic.Change::put))
                .stream()
                .toList());
    }

    private static boolean isUnchanged(Catalog catalog, CatalogEntry view) {
        return catalog.current(view).filter(view::equals).isPresent();
    }
}
