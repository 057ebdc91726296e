package io.millrace.sql.backend;

import io.millrace.sql.database.SinkDatabase;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.source.ColumnChanges;
import io.millrace.sql.source.SourceTable;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.streams.flow.BuiltInJobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces the jobs of views and sinks whose input columns were widened. The new job computes the result again and writes
 * the differences, while readers see the last result. It also runs the {@link Swaps}. Any node may do any step, and
 * repeat it. Thread-safe.
 */
final class Rebuilds {

    static final String PAUSED = "it is paused";

    private static final Logger LOG = LoggerFactory.getLogger(Rebuilds.class);

    final Swaps swaps;
    private final Resources resources;
    /** Why a view keeps its plan, by its id. */
    private final Map<String, String> refusals = new ConcurrentHashMap<>();

    private volatile boolean busy;

    Rebuilds(Resources resources) {
        this.resources = resources;
        this.swaps = new Swaps(resources);
    }

    static Optional<String> denial(CatalogEntry view, ViewJob job) {
        if (view.isPaused()) {
            return Optional.of(PAUSED);
        }
        return view.jobName().equals(job.name()) && !isPending(view)
                ? Optional.empty()
                : Optional.of("it is being rebuilt for wider columns");
    }

    static boolean isPending(CatalogEntry view) {
        return view.dataflow().isTransactional() && !view.dataflow().revision().active();
    }

    /** Returns the views and sinks, each after its inputs. */
    private static List<CatalogEntry> jobs(Catalog catalog) {
        return catalog.withInputs(catalog.all()).stream()
                .filter(entry -> entry.dataflow() != null && entry.status() == CatalogEntry.Status.READY)
                .toList();
    }

    /** Returns why a view was not rebuilt. It may quote the error of a sink's database. */
    Optional<String> refusal(CatalogEntry view) {
        return Optional.ofNullable(refusals.get(view.id())).map(Secrets::mask);
    }

    /** Does not wait for the next health check, which repeats what fails here. */
    void runSoon() {
        Thread.ofVirtual()
                .name("sql-rebuilds")
                .uncaughtExceptionHandler((_, e) -> LOG.debug("cannot rebuild yet", e))
                .start(this::run);
    }

    synchronized void run() {
        advanceSwaps(Replacement.Phase.BUILDING);
        List<CatalogEntry> views = jobs(resources.catalog.read());
        busy = views.stream()
                .anyMatch(view -> view.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING)
                        .isPresent());
        refusals.keySet().retainAll(Exprs.map(views, CatalogEntry::id));
        for (CatalogEntry view : views) {
            try {
                Catalog catalog = resources.catalog.read();
                catalog.current(view)
                        .filter(current -> hasWiderInputs(catalog, current, SourceTable.Phase.CURRENT::equals))
                        .ifPresent(current -> store(catalog, replanned(catalog, current)));
                refusals.remove(view.id());
            } catch (SqlException e) {
                if (!e.getMessage().equals(refusals.put(view.id(), e.getMessage()))) {
                    LOG.warn(
                            "{} keeps its types, and stops before a value that does not fit them: {}",
                            view.describe(),
                            Secrets.mask(e.getMessage()));
                }
            }
        }
        // No old job may read the wider rows of a new one.
        jobs(resources.catalog.read()).reversed().stream()
                .filter(Rebuilds::isPending)
                .forEach(this::replaceJob);
        advanceSwaps(Replacement.Phase.SWITCHING, Replacement.Phase.ABANDONED);
    }

    /** Whether the last run found a replacement under way, which needs further runs. */
    boolean isBusy() {
        return busy;
    }

    private void advanceSwaps(Replacement.Phase... phases) {
        resources.catalog.read().all().stream()
                .filter(view -> view.status() == CatalogEntry.Status.READY
                        && view.replacement(phases).isPresent())
                .forEach(swaps::advance);
    }

    /** Whether the view's job waits only to be replaced by one with wider columns. */
    boolean isUnderWay(Catalog catalog, CatalogEntry view) {
        return view.dataflow() != null
                && !view.isPaused()
                && !refusals.containsKey(view.id())
                && (isPending(view) || hasWiderInputs(catalog, view, phase -> phase != SourceTable.Phase.STOPPED));
    }

    private boolean hasWiderInputs(Catalog catalog, CatalogEntry view, Predicate<SourceTable.Phase> phases) {
        if (!view.dataflow().isTransactional()
                || !view.dataflow().topics().stream()
                        .flatMap(topic -> resources.tables.find(topic).stream())
                        .allMatch(table -> phases.test(table.phase()))) {
            return false;
        }
        List<List<Column>> changed = new Replanner(resources, catalog, view).changedColumns();
        return !changed.isEmpty()
                && changed.stream()
                        .allMatch(pair -> ColumnChanges.isWidening(
                                pair.getFirst().type(), pair.getLast().type()));
    }

    /** Returns new plans for those of the view and its dependents whose input types have changed. */
    List<CatalogEntry> replanned(Catalog catalog, CatalogEntry view) {
        List<CatalogEntry> replanned = new ArrayList<>();
        Catalog next = catalog;
        for (CatalogEntry entry : catalog.withDependents(List.of(view), true).reversed()) {
            Replanner replanner = new Replanner(resources, next, entry);
            if (entry.dataflow() != null && !replanner.changedColumns().isEmpty()) {
                replanned.add(replanner.replan());
                next = next.with(replanned.getLast());
            }
        }
        return replanned;
    }

    /** Stores all plans, or none if one of the objects is busy, or it or a related one has changed. */
    void store(Catalog catalog, List<CatalogEntry> replanned) {
        if (!replanned.stream()
                .flatMap(entry -> catalog.current(entry).stream())
                .allMatch(entry -> entry.status() == CatalogEntry.Status.READY && swaps.hasHandedOver(entry))) {
            return;
        }
        replanned.stream()
                .filter(CatalogEntry::hasConnector)
                .forEach(sink -> SinkDatabase.ofConnector(resources.connectorConfig(sink), resources::resolve)
                        .widen(
                                catalog.current(sink).orElseThrow().dataflow().output(),
                                sink.dataflow().output()));
        resources.catalog.update(current -> related(current, replanned).equals(related(catalog, replanned))
                ? Exprs.map(replanned, CatalogTopic.Change::put)
                : List.of());
    }

    /** Returns the stored state of all that the plans read or affect. Statements on other objects must not delay them. */
    private static List<CatalogEntry> related(Catalog catalog, List<CatalogEntry> plans) {
        List<CatalogEntry> stored =
                plans.stream().flatMap(plan -> catalog.current(plan).stream()).toList();
        return catalog.withInputs(Exprs.concat(plans, catalog.withDependents(stored, true))).stream()
                .flatMap(entry -> catalog.current(entry).stream())
                .toList();
    }

    private void replaceJob(CatalogEntry view) {
        Lifecycle lifecycle = new Lifecycle(resources);
        BuiltInJobs jobs = resources.node.require(BuiltInJobs.class);
        List<String> earlier = IntStream.range(0, view.dataflow().revisionNumber())
                .mapToObj(view::jobName)
                .toList();
        // The new job takes over the settings and the creator, and waits.
        earlier.stream()
                .flatMap(name -> jobs.config(name).stream())
                .findFirst()
                .map(config -> ViewJob.of(view.jobName(), config))
                .ifPresent(old -> lifecycle.createJob(new ViewJob(
                        old.name(),
                        view.dataflow(),
                        old.creator(),
                        old.commitMillis(),
                        old.idleTimeoutMillis(),
                        old.idleAdvance())));
        for (String job : earlier) {
            lifecycle.removeJob(job);
            resources.topics.fenceJob(job);
        }
        resources.catalog.update(catalog -> catalog
                .current(view)
                .filter(view::equals)
                .map(_ -> CatalogTopic.Change.put(
                        view.with(view.members(), view.dataflow().activated())))
                .stream()
                .toList());
        if (resources
                .catalog
                .read()
                .current(view)
                .filter(current -> current.status() == CatalogEntry.Status.READY)
                .isEmpty()) {
            lifecycle.removeJob(view.jobName());
        }
        LOG.info("rebuilding {} for wider columns", view.describe());
    }
}
