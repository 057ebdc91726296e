package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowPlanner;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.Alterations;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.metastore.Replacement;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.KafkaException;

/** CREATE OR REPLACE MATERIALIZED VIEW, for a view that exists. It stores a {@link Replacement} and watches it. */
record ViewReplacement(Resources resources, Permissions permissions, Creation creation, Execution execution) {

    private static final long POLL_MILLIS = 50;

    void run(Command.CreateMaterializedView create) {
        Catalog bound = resources.catalog.read();
        CatalogEntry view = bound.owner(create.name()).orElseThrow(() -> changed(create.name()));
        permissions.require(Permissions.Action.DELETE, view.resource());
        permissions.require(Permissions.Action.CREATE, view.resource());
        permissions.require(Permissions.Action.WRITE, view.resource());
        Listings.entry(bound, ObjectKind.MATERIALIZED_VIEW, create.name(), permissions);
        Catalog.requireReady(view);
        new Upgrade(resources).require("CREATE OR REPLACE MATERIALIZED VIEW");
        Options options = Options.of(create.options(), Creation.JOB_OPTIONS);
        boolean waits = options.isOnByDefault("wait");
        Replacement replacement = plan(create, options, bound, view);
        supersede(view);
        resources.topics.set(
                view.resource(),
                NodeEpochs.COMPACTION_LAG,
                Math.max(
                        NodeEpochs.COMPACTION_LAG_MILLIS,
                        Long.parseLong(resources.topics.setting(view.resource(), NodeEpochs.COMPACTION_LAG))));
        resources.catalog.update(catalog -> {
            CatalogEntry current = catalog.current(view)
                    .filter(found -> found.status() == CatalogEntry.Status.READY && isReplaceable(found))
                    .orElseThrow(() -> changed(view.name()));
            return List.of(
                    CatalogTopic.Change.put(current.with(current.alterations().with(replacement))));
        });
        if (waits) {
            await(view, replacement.version());
        } else {
            resources.rebuilds.runSoon();
        }
    }

    private static SqlException changed(RelationName name) {
        return SqlState.SERIALIZATION_FAILURE.error(
                "materialized view " + name + " was changed by another statement; try again");
    }

    private Replacement plan(Command.CreateMaterializedView create, Options options, Catalog bound, CatalogEntry view) {
        if (view.isPaused()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    view.describe() + " is paused; run ALTER MATERIALIZED VIEW " + view.name() + " RESUME first");
        }
        int partitions = view.dataflow().partitions();
        if (options.number("partitions", partitions, 1, Integer.MAX_VALUE) != partitions
                || resources.topics.partitions(view.resource()) != partitions) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("a replacement keeps the " + partitions + " partitions of "
                    + view.describe() + "; create another view to change them");
        }
        Dataflow planned = creation.plan(
                create.plan(),
                new DataflowPlanner.Target(view.resource(), create.columns(), false, partitions),
                create.emitOnWindowClose());
        RowFormat output = Replacement.fit(view, planned.output());
        if (!planned.isTransactional()) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "cannot replace " + view.describe()
                            + " with an eventually consistent query, which has no moment at which to switch; read only"
                            + " tables, database sources and transactional views, or create the new version under another name");
        }
        options.topicConfig(true, true);
        Dataflow dataflow =
                planned.withOutput(output).asRevision(view.dataflow().revisionNumber() + 1);
        ViewJob job = creation.job(view.name(), Creation.newId(), dataflow, options);
        CatalogEntry version = view.defined(
                        view.name(), create.text(), List.of(Creation.member(create, output)), create.dependencies())
                .with(List.of(Creation.member(create, output)), dataflow)
                .with(Alterations.NONE.withNames(job.name(), view.alterations().resource()));
        Replacement replacement = new Replacement(
                Replacement.Phase.BUILDING,
                version,
                Replacement.inputs(bound, version),
                job.creator() == null ? null : job.creator().login(),
                job.commitMillis(),
                view.jobName(),
                null);
        resources.rebuilds.swaps.switched(bound, view, replacement);
        return replacement;
    }

    private void supersede(CatalogEntry view) {
        if (view.replacement(Replacement.Phase.BUILDING).isPresent()) {
            execution.notice("the version of " + view.describe() + " that was being built is given up");
            resources.rebuilds.swaps.abandon(view, "a later statement replaced the view");
        }
        resources.rebuilds.run();
    }

    private boolean isReplaceable(CatalogEntry view) {
        return !view.isPaused()
                && !Rebuilds.isPending(view)
                && view.replacement(Replacement.Phase.BUILDING, Replacement.Phase.ABANDONED)
                        .isEmpty()
                && resources.rebuilds.swaps.hasHandedOver(view);
    }

    private void await(CatalogEntry view, CatalogEntry version) {
        Flush flush = new Flush(resources, permissions, execution);
        try {
            flush.await(version, () -> hasEnded(version), () -> obstacle(version));
        } catch (SqlException | KafkaException | UncheckedIOException e) {
            withReplacement(version)
                    .ifPresent(current -> resources.rebuilds.swaps.abandon(current, String.valueOf(e.getMessage())));
            if (!isInPlace(version)) {
                cleanUp(version);
                throw e;
            }
            execution.notice(view.describe() + " has the new query, but not its rows yet: " + e.getMessage());
            return;
        }
        if (!isInPlace(version)) {
            String reason = withReplacement(version)
                    .map(current -> current.alterations().replacement().failure())
                    .orElseThrow(() -> changed(view.name()));
            cleanUp(version);
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    view.describe() + " keeps its query, because " + reason);
        }
        flush.replaced(view.name());
        if (version.dataflow().output().columns().size()
                        > view.dataflow().output().columns().size()
                && resources.catalog.read().all().stream()
                        .anyMatch(entry -> entry.kind() == ObjectKind.SINK && entry.dependsOn(view))) {
            execution.notice(
                    "the sinks of " + view.describe() + " keep their columns; create them again to write the new ones");
        }
    }

    private boolean hasEnded(CatalogEntry version) {
        Node.pause(POLL_MILLIS);
        resources.rebuilds.run();
        return withReplacement(version)
                .flatMap(view -> view.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING))
                .isEmpty();
    }

    private Optional<String> obstacle(CatalogEntry version) {
        return resources
                .rest
                .jobFailure(version.jobName())
                .or(() -> resources.catalog.read().withInputs(List.of(version)).stream()
                        .filter(input -> !input.id().equals(version.id())
                                && input.dataflow() != null
                                && ObjectStatus.read(resources, input).isStopped())
                        .findFirst()
                        .map(_ -> "one of the views that it reads is paused or has stopped"));
    }

    /** The caller gets the reason, so the view need not keep it. */
    private void cleanUp(CatalogEntry version) {
        resources.rebuilds.run();
        withReplacement(version)
                .filter(view -> view.replacement(Replacement.Phase.FAILED).isPresent())
                .ifPresent(view -> resources.rebuilds.swaps.change(
                        view, current -> current.with(current.alterations().with(null))));
    }

    /** Returns the view while it has the replacement of this statement. */
    private Optional<CatalogEntry> withReplacement(CatalogEntry version) {
        return resources
                .catalog
                .read()
                .current(version)
                .filter(view -> view.replacement(Replacement.Phase.values())
                        .filter(replacement ->
                                replacement.version().workerName().equals(version.workerName()))
                        .isPresent());
    }

    private boolean isInPlace(CatalogEntry version) {
        return resources
                .catalog
                .read()
                .current(version)
                .filter(view -> view.workerName().equals(version.workerName()))
                .isPresent();
    }
}
