package io.millrace.sql.backend;

import io.millrace.sql.catalog.Execution;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Tells a session's statements when a relation that they read is stopped or incomplete. */
final class ReadWarnings {
    private final Resources resources;
    private final Permissions permissions;
    /** A subquery may scan a relation for each outer row. */
    private final Map<Execution, Set<String>> checked = new WeakHashMap<>();

    private final Map<RelationName, Optional<String>> recent = new HashMap<>();
    private long recentSince = System.nanoTime();

    ReadWarnings(Resources resources, Permissions permissions) {
        this.resources = resources;
        this.permissions = permissions;
    }

    /** Call after the caller's right to read the topic was checked. */
    void send(RelationName relation, String topic, Execution execution) {
        if (checked.computeIfAbsent(execution, _ -> new HashSet<>()).add(topic)) {
            warning(relation, topic).ifPresent(execution::notice);
        }
    }

    /** As {@link #send}, but with what was true up to a second ago, because asking takes longer than a lookup. */
    void sendRecent(RelationName relation, String topic, Execution execution) {
        if (System.nanoTime() - recentSince > TimeUnit.SECONDS.toNanos(1)) {
            forget();
        }
        recent.computeIfAbsent(relation, _ -> warning(relation, topic))
                .filter(_ ->
                        checked.computeIfAbsent(execution, _ -> new HashSet<>()).add(topic))
                .ifPresent(execution::notice);
    }

    /** Call before a command, so that the session's next lookup reports what it did or waited for. */
    void forget() {
        recent.clear();
        recentSince = System.nanoTime();
    }

    private Optional<String> warning(RelationName relation, String topic) {
        Catalog catalog = resources.catalog.read();
        Stream<String> upstream = catalog
                .withInputs(catalog.owner(relation).stream().toList())
                .reversed()
                .stream()
                .flatMap(entry -> (entry.isPaused()
                                ? Optional.of(Diagnosis.text(
                                        resources.databases.diagnosis(entry).paused()))
                                : resources.health.finding(entry))
                                .filter(finding -> !resources.databases.isAboutOneTable(entry, finding))
                                .map(finding -> Listings.seesInput(permissions, entry)
                                        ? entry.describe() + ": " + finding
                                        : "it or one of its inputs has stopped or lacks rows")
                                .stream());
        return new NodeIsolation(resources.node)
                .reason()
                .or(() -> resources.tables.find(topic).flatMap(table -> table.stopReason(relation)))
                .or(upstream::findFirst)
                .map(reason -> relation + " may be stale or incomplete; " + reason);
    }
}
