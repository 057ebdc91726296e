package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.Renaming;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;

/** ALTER ... RENAME. It checks the caller's rights, and stores a {@link Renaming}. */
record RenameStatement(Resources resources, Permissions permissions, Creation creation, Execution execution) {

    Result run(Command.Rename command) {
        Lifecycle.select(
                        resources.catalog.read(),
                        command.kind(),
                        command.name(),
                        command.ifExists(),
                        permissions,
                        execution::notice)
                .ifPresent(entry -> rename(
                        entry,
                        new RelationName(
                                entry.name().schema(), command.newName().name())));
        return Result.done("ALTER " + command.kind().keywords());
    }

    private void rename(CatalogEntry entry, RelationName newName) {
        Lifecycle.requireOwner(entry, permissions);
        creation.requireName(newName);
        new Upgrade(resources).require("RENAME");
        Renaming renaming = new Renaming(entry, newName);
        resources.catalog.update(catalog -> renaming.changes(catalog, name -> isTaken(catalog, name)));
        if (entry.hasNamedTopics() && !entry.resource().equals(newName.toString())) {
            execution.notice("topics and ACLs keep the name " + entry.resource());
        }
    }

    private boolean isTaken(Catalog catalog, RelationName name) {
        return IndexStatements.indexed(catalog, name).isPresent() || resources.isTopic(name);
    }
}
