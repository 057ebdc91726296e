package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.SqlState;
import java.util.List;

/** ALTER ... PAUSE and RESUME. A job follows the catalog by itself, and a connector stores its own state. */
record Pausing(Resources resources, Permissions permissions, Execution execution) {

    Result run(Command.Pause command) {
        Lifecycle.select(
                        resources.catalog.read(),
                        command.kind(),
                        command.name(),
                        command.ifExists(),
                        permissions,
                        execution::notice)
                .ifPresent(entry -> {
                    check(entry);
                    if (command.paused()) {
                        pause(entry);
                    } else {
                        resume(entry);
                    }
                });
        return Result.done("ALTER " + command.kind().keywords());
    }

    private void check(CatalogEntry entry) {
        Lifecycle.requireOwner(entry, permissions);
        if (entry.dataflow() == null && !entry.hasConnector()) {
            throw SqlState.WRONG_OBJECT_TYPE.error(entry.describe()
                    + " has no job or connector to pause; pause the materialized views and sinks that read it");
        }
        new Upgrade(resources).require("PAUSE or RESUME");
    }

    /** The catalog changes first here and last in {@link #resume}, so an interrupted statement leaves it shown as paused. */
    private void pause(CatalogEntry entry) {
        store(entry, true);
        if (entry.hasConnector()) {
            resources.rest.stopConnector(entry.workerName());
        }
        if (!Node.eventually(() -> hasStopped(entry))) {
            execution.notice(entry.describe() + " has not stopped yet");
        }
        if (entry.isDatabaseSource()) {
            execution.notice("the database of " + entry.describe() + " must keep its log until the source is resumed");
        }
    }

    private void resume(CatalogEntry entry) {
        if (entry.isDatabaseSource()) {
            new SourceRights(resources)
                    .enforce(entry, resources.connectorConfig(entry))
                    .ifPresent(denial -> {
                        throw SqlState.INSUFFICIENT_PRIVILEGE.error(
                                "cannot resume " + entry.describe() + ", because " + denial);
                    });
        }
        if (entry.hasConnector()) {
            resources.rest.resumeConnector(entry.workerName());
        }
        store(entry, false);
        if (!Node.eventually(() -> hasResumed(entry))) {
            execution.notice(entry.describe() + " has not started yet");
        }
    }

    private void store(CatalogEntry entry, boolean paused) {
        resources.catalog.update(catalog -> {
            CatalogEntry current = catalog.requireIdle(entry);
            return List.of(
                    CatalogTopic.Change.put(current.with(current.alterations().withPaused(paused))));
        });
    }

    private boolean hasStopped(CatalogEntry entry) {
        execution.cancellation().check();
        return (entry.dataflow() == null
                        || resources.rest.jobFailure(entry.jobName()).isPresent())
                && (!entry.hasConnector() || resources.rest.hasStopped(entry.workerName()));
    }

    private boolean hasResumed(CatalogEntry entry) {
        execution.cancellation().check();
        return (entry.dataflow() == null
                        || resources
                                .rest
                                .jobFailure(entry.jobName())
                                .filter(reason -> reason.endsWith(Rebuilds.PAUSED))
                                .isEmpty())
                && (!entry.hasConnector() || !resources.rest.hasStopped(entry.workerName()));
    }
}
