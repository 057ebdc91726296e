package io.millrace.sql.backend;

import io.millrace.sql.catalog.Execution;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;

/** Tells a session's statements when a relation that they read is stopped or incomplete. */
final class ReadWarnings {
    private final Resources resources;
    private final Permissions permissions;
    /** A subquery may scan a relation for each outer row. */
    private final Map<Execution, Set<String>> checked = new WeakHashMap<>();

    ReadWarnings(Resources resources, Permissions permissions) {
        this.resources = resources;
        this.permissions = permissions;
    }

    /** Call after the caller's right to read the topic was checked. */
    void send(RelationName relation, String topic, Execution execution) {
        if (!checked.computeIfAbsent(execution, _ -> new HashSet<>()).add(topic)) {
            return;
        }
        Catalog catalog = resources.catalog.read();
        Stream<String> upstream = catalog
                .withInputs(catalog.owner(relation).stream().toList())
                .reversed()
                .stream()
                .flatMap(entry -> (entry.isPaused()
                                ? Optional.of(ObjectStatus.paused(entry))
                                : resources.health.finding(entry))
                                .filter(finding -> !resources.databases.isAboutOneTable(entry, finding))
                                .map(finding -> Listings.seesInput(permissions, entry)
                                        ? entry.describe() + ": " + finding
                                        : "it or one of its inputs has stopped or lacks rows")
                                .stream());
        resources
                .tables
                .find(topic)
                .flatMap(table -> table.stopReason(relation))
                .or(upstream::findFirst)
                .ifPresent(reason -> execution.notice(relation + " may be stale or incomplete; " + reason));
    }
}
