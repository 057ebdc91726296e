package io.millrace.sql.metastore;

import io.millrace.sql.catalog.Relation;
import io.millrace.sql.parse.RenamedText;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Decides what a rename changes. Topics, jobs and connectors keep their names, so nothing restarts. */
public record Renaming(CatalogEntry object, RelationName newName) {

    /**
     * @param isTaken whether something other than an object has a name
     * @throws SqlException if a name is taken, or another statement is working on the object or a dependent
     */
    public List<CatalogTopic.Change> changes(Catalog catalog, Predicate<RelationName> isTaken) {
        CatalogEntry current = catalog.requireIdle(object);
        Map<RelationName, RelationName> names = names(current);
        for (RelationName name : names.values()) {
            if (catalog.owner(name).isPresent() || isTaken.test(name)) {
                throw SqlState.DUPLICATE_TABLE.error("relation \"" + name + "\" already exists");
            }
        }
        List<CatalogTopic.Change> changes = new ArrayList<>();
        changes.add(new CatalogTopic.Change(current.name(), null));
        changes.add(CatalogTopic.Change.put(rewritten(current, names)
                .with(current.alterations()
                        .withNames(current.workerName(), current.hasNamedTopics() ? current.resource() : null))));
        for (CatalogEntry entry : catalog.all()) {
            if (!Collections.disjoint(entry.dependencies(), names.keySet())) {
                changes.add(CatalogTopic.Change.put(rewritten(catalog.requireIdle(entry), names)));
            }
        }
        return changes;
    }

    /** The name of a database source is also the schema of its tables. */
    private Map<RelationName, RelationName> names(CatalogEntry current) {
        return current.names().stream()
                .collect(Collectors.toMap(
                        name -> name,
                        name -> name.equals(current.name()) ? newName : new RelationName(newName.name(), name.name())));
    }

    private static CatalogEntry rewritten(CatalogEntry entry, Map<RelationName, RelationName> names) {
        Function<RelationName, RelationName> renamed = name -> names.getOrDefault(name, name);
        return entry.defined(
                renamed.apply(entry.name()),
                RenamedText.of(entry.text(), names),
                Exprs.map(entry.members(), member -> {
                    Relation old = member.relation();
                    String query = old.definition() == null ? null : RenamedText.of(old.definition(), names);
                    return new CatalogEntry.Member(
                            new Relation(renamed.apply(old.name()), old.kind(), old.columns(), old.primaryKey(), query),
                            member.format());
                }),
                Exprs.map(entry.dependencies(), renamed));
    }
}
