package io.millrace.sql.metastore;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;

/** All objects at one moment, and the rules for changing them. Immutable. */
public record Catalog(Map<RelationName, CatalogEntry> entries) {

    public static final Catalog EMPTY = new Catalog(Map.of());

    public List<CatalogEntry> all() {
        return entries.values().stream()
                .sorted(Comparator.comparing(entry -> entry.name().toString()))
                .toList();
    }

    /** Returns the object that has the name or provides a relation of that name. */
    public Optional<CatalogEntry> owner(RelationName name) {
        return Optional.ofNullable(entries.get(name))
                .or(() -> entries.values().stream()
                        .filter(entry -> entry.members().stream()
                                .anyMatch(member -> member.relation().name().equals(name)))
                        .findFirst());
    }

    /** Returns the name in the ACLs of an object, which need not exist. */
    public String resource(RelationName name) {
        return entries.containsKey(name) ? entries.get(name).resource() : Topics.of(name);
    }

    /** Returns the topic, or the prefix of the topics, for a new object. It is numbered if a renamed object has kept it. */
    public String freeResource(RelationName name) {
        String resource = Topics.of(name);
        for (int number = 2; isKept(resource); number++) {
            resource = Topics.of(name) + "-" + number;
        }
        return resource;
    }

    /** Whether an object of another name has this topic, or this prefix of topics. */
    public boolean isKept(String resource) {
        return entries.values().stream()
                .anyMatch(entry -> entry.resource().equals(resource)
                        && !Topics.of(entry.name()).equals(resource));
    }

    /** Returns the object that writes the topic, and deletes it when it is dropped. */
    public Optional<CatalogEntry> topicOwner(String topic) {
        return entries.values().stream()
                .filter(entry -> entry.topics().containsKey(topic))
                .findFirst();
    }

    /** Returns the present state of an object, unless it was dropped. It may have another name now. */
    public Optional<CatalogEntry> current(CatalogEntry entry) {
        return Optional.ofNullable(entries.get(entry.name()))
                .filter(stored -> stored.id().equals(entry.id()))
                .or(() -> entries.values().stream()
                        .filter(stored -> stored.id().equals(entry.id()))
                        .findFirst());
    }

    public Catalog with(CatalogEntry entry) {
        Map<RelationName, CatalogEntry> changed = new HashMap<>(entries);
        changed.put(entry.name(), entry);
        return new Catalog(changed);
    }

    /** @throws SqlException if the relation's object is incomplete */
    public Optional<CatalogEntry.Member> member(RelationName name) {
        return owner(name).flatMap(entry -> {
            requireReady(entry);
            return entry.members().stream()
                    .filter(member -> member.relation().name().equals(name))
                    .findFirst();
        });
    }

    public static void requireReady(CatalogEntry entry) {
        if (entry.status() != CatalogEntry.Status.READY) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(entry.describe() + " is being "
                    + (entry.status() == CatalogEntry.Status.CREATING ? "created" : "dropped")
                    + "; if that statement was interrupted, run DROP "
                    + entry.kind().keywords() + " " + entry.name());
        }
    }

    /** Returns the present state of an object that no other statement is working on. */
    public CatalogEntry requireIdle(CatalogEntry entry) {
        CatalogEntry current = current(entry)
                .filter(found -> found.name().equals(entry.name()))
                .orElseThrow(() -> SqlState.SERIALIZATION_FAILURE.error(
                        entry.describe() + " was dropped or renamed during the statement"));
        requireReady(current);
        if (current.replacement(Replacement.Phase.BUILDING, Replacement.Phase.SWITCHING, Replacement.Phase.ABANDONED)
                .isPresent()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(entry.describe()
                    + " is being replaced; try again when SHOW MATERIALIZED VIEWS no longer says REPLACING");
        }
        return current;
    }

    /**
     * Checks that an object can be added.
     *
     * @param bound the catalog in which its statement was bound
     */
    public void checkNew(CatalogEntry created, Catalog bound) {
        for (RelationName name : created.names()) {
            owner(name).ifPresent(existing -> {
                requireReady(existing);
                throw SqlState.DUPLICATE_TABLE.error("relation \"" + name + "\" already exists");
            });
        }
        for (CatalogEntry entry : entries.values()) {
            if (!Collections.disjoint(entry.topics().keySet(), created.topics().keySet())) {
                throw SqlState.DUPLICATE_TABLE.error(
                        "the topic of \"" + created.name() + "\" belongs to " + entry.describe());
            }
        }
        checkDependencies(created, bound);
    }

    private void checkDependencies(CatalogEntry created, Catalog bound) {
        for (CatalogEntry needed : bound.entries.values()) {
            CatalogEntry current = entries.get(needed.name());
            if (created.dependsOn(needed)
                    && (current == null
                            || !current.id().equals(needed.id())
                            || !current.members()
                                    .containsAll(needed.members().stream()
                                            .filter(member -> created.dependencies()
                                                    .contains(member.relation().name()))
                                            .toList())
                            || current.replacement(Replacement.Phase.SWITCHING).isPresent()
                            || current.status() != CatalogEntry.Status.READY)) {
                throw SqlState.SERIALIZATION_FAILURE.error(
                        needed.describe() + " was dropped, replaced or altered during the statement");
            }
        }
    }

    /** Returns the paused object that keeps this one from advancing, which may be itself. */
    public Optional<CatalogEntry> pausedInput(CatalogEntry entry) {
        return entries.values().stream().noneMatch(CatalogEntry::isPaused)
                ? Optional.empty()
                : withInputs(List.of(entry)).reversed().stream()
                        .filter(CatalogEntry::isPaused)
                        .findFirst();
    }

    /** Checks that a plain view can take the place of another. As in PostgreSQL, it may only append columns. */
    public void checkReplacement(CatalogEntry old, CatalogEntry replacement, Catalog bound) {
        if (old.kind() != ObjectKind.VIEW) {
            throw SqlState.WRONG_OBJECT_TYPE.error("\"" + old.name() + "\" is not a view");
        }
        List<Column> before = old.members().getFirst().relation().columns();
        List<Column> after = replacement.members().getFirst().relation().columns();
        if (after.size() < before.size()
                || IntStream.range(0, before.size())
                        .anyMatch(i -> !before.get(i).name().equals(after.get(i).name())
                                || !before.get(i).type().equals(after.get(i).type()))) {
            throw SqlState.INVALID_TABLE_DEFINITION.error(
                    "cannot drop, rename or retype columns of view " + old.name());
        }
        if (replacement.dependencies().contains(old.name())) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error("view " + old.name() + " would refer to itself");
        }
        for (CatalogEntry entry : entries.values()) {
            if (entry.dataflow() != null && entry.dependsOn(old)) {
                throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error("cannot replace view " + old.name() + " because "
                        + entry.describe() + " has its old query built in");
            }
        }
        checkDependencies(replacement, bound);
    }

    /** Returns the objects to drop, each before those that it depends on. */
    public List<CatalogEntry> withDependents(List<CatalogEntry> named, boolean cascade) {
        Map<String, CatalogEntry> ordered = new LinkedHashMap<>();
        Set<String> visited = new HashSet<>();
        named.forEach(entry -> addWithDependents(entry, cascade ? all() : named, visited, ordered));
        return List.copyOf(ordered.values());
    }

    private void addWithDependents(
            CatalogEntry entry, List<CatalogEntry> droppable, Set<String> visited, Map<String, CatalogEntry> ordered) {
        if (!visited.add(entry.id())) {
            return;
        }
        for (CatalogEntry other : all()) {
            if (other.dependsOn(entry)) {
                if (!droppable.contains(other)) {
                    throw SqlState.DEPENDENT_OBJECTS_STILL_EXIST.error("cannot drop " + entry.describe() + " because "
                            + other.describe() + " depends on it; use DROP ... CASCADE to drop both");
                }
                addWithDependents(other, droppable, visited, ordered);
            }
        }
        ordered.put(entry.id(), entry);
    }

    /** Returns the objects with those that write the topics they read, each after its inputs. */
    public List<CatalogEntry> withInputs(List<CatalogEntry> wanted) {
        Map<String, CatalogEntry> ordered = new LinkedHashMap<>();
        Set<String> visited = new HashSet<>();
        wanted.forEach(entry -> addWithInputs(entry, visited, ordered));
        return List.copyOf(ordered.values());
    }

    private void addWithInputs(CatalogEntry entry, Set<String> visited, Map<String, CatalogEntry> ordered) {
        if (visited.add(entry.id())) {
            for (CatalogEntry other : entry.dataflow() == null ? List.<CatalogEntry>of() : all()) {
                if (entry.dependsOn(other)
                        || (other.dataflow() != null
                                && entry.dataflow()
                                        .topics()
                                        .contains(other.dataflow().output().topic()))) {
                    addWithInputs(other, visited, ordered);
                }
            }
            ordered.put(entry.id(), entry);
        }
    }
}
