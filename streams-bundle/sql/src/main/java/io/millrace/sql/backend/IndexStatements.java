package io.millrace.sql.backend;

import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.metastore.Alterations;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.metastore.CatalogTopic;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs CREATE INDEX and DROP INDEX. An index is a part of the catalog entry of its relation. */
record IndexStatements(Resources resources, Permissions permissions, Execution execution) {

    Result create(Command.CreateIndex create) {
        new Upgrade(resources).require("CREATE INDEX");
        RelationName relation = create.relation().name();
        Catalog bound = resources.catalog.read();
        check(bound, create);
        RelationName name =
                new RelationName(relation.schema(), create.name() != null ? create.name() : freeName(bound, create));
        if (create.ifNotExists() && isTaken(bound, name)) {
            execution.skip("relation \"" + name + "\" already exists, skipping");
            return Result.done("CREATE INDEX");
        }
        Index index = new Index(name.name(), create.keys());
        resources.catalog.update(catalog -> {
            String topic = check(catalog, create);
            if (isTaken(catalog, name)) {
                throw SqlState.DUPLICATE_TABLE.error("relation \"" + name + "\" already exists");
            }
            CatalogEntry owner = catalog.owner(relation).orElseThrow();
            return List.of(CatalogTopic.Change.put(withIndexes(
                    owner,
                    Exprs.concat(
                            owner.alterations().indexes(),
                            List.of(new Alterations.DeclaredIndex(owner.topics().get(topic), index))))));
        });
        resources.indexes.find(resources.catalog.read(), relation, index).ifPresent(built -> {
            resources.indexes.load(built, execution.cancellation());
            built.problem().ifPresent(problem -> execution.notice("the index is not used, because " + problem));
        });
        return Result.done("CREATE INDEX");
    }

    private static CatalogEntry withIndexes(CatalogEntry owner, List<Alterations.DeclaredIndex> indexes) {
        return owner.with(owner.alterations().withIndexes(indexes));
    }

    /** Returns the relation's topic. */
    private String check(Catalog catalog, Command.CreateIndex create) {
        RelationName name = create.relation().name();
        CatalogEntry.Member member = catalog.member(name)
                .filter(found -> Indexes.supports(catalog.owner(name).orElseThrow(), found))
                .orElseThrow(() -> SqlState.WRONG_OBJECT_TYPE.error("cannot create an index on \"" + name
                        + "\"; only a table, a materialized view or a table of a database source can have one"));
        permissions.require(Permissions.Action.CREATE, member.format().topic());
        permissions.require(Permissions.Action.READ, member.format().topic());
        if (!Indexes.fits(new Index("", create.keys()), member.relation())) {
            throw SqlException.unsupported("an index on a column of type json or jsonb");
        }
        return member.format().topic();
    }

    /** As PostgreSQL names it. */
    private String freeName(Catalog catalog, Command.CreateIndex create) {
        RelationName relation = create.relation().name();
        String stem = relation.name() + "_" + String.join("_", Exprs.map(create.keys(), Index.Key::column)) + "_idx";
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(i -> i == 0 ? stem : stem + i)
                .filter(name -> !isTaken(catalog, new RelationName(relation.schema(), name)))
                .findFirst()
                .orElseThrow();
    }

    private static boolean isTaken(Catalog catalog, RelationName name) {
        return catalog.owner(name).isPresent()
                || indexed(catalog, name).isPresent()
                || catalog.entries().values().stream()
                        .flatMap(entry -> entry.members().stream())
                        .map(CatalogEntry.Member::relation)
                        .anyMatch(relation -> !relation.primaryKey().isEmpty()
                                && name.equals(new RelationName(
                                        relation.name().schema(),
                                        Index.primary(relation).name())));
    }

    /** Returns the relation that has a declared index. */
    static Optional<CatalogEntry.Member> indexed(Catalog catalog, RelationName index) {
        return catalog.entries().values().stream()
                .flatMap(entry -> entry.alterations().indexes().stream()
                        .filter(declared -> declared.index().name().equals(index.name()))
                        .flatMap(declared -> entry.members().stream()
                                .filter(member ->
                                        member.relation().name().schema().equals(index.schema())
                                                && declared.topicId()
                                                        .equals(entry.topics().get(Relations.resource(member))))))
                .findFirst();
    }

    Result drop(Command.DropIndex drop) {
        // The check comes first, so that a statement with nothing to drop does not create the catalog's topic.
        if (!without(resources.catalog.read(), drop, execution::notice).isEmpty()) {
            resources.catalog.update(catalog -> without(catalog, drop, _ -> {}));
        }
        return Result.done("DROP INDEX");
    }

    private List<CatalogTopic.Change> without(Catalog catalog, Command.DropIndex drop, Consumer<String> notices) {
        Map<String, CatalogEntry> changed = new LinkedHashMap<>();
        for (RelationName name : drop.names()) {
            CatalogEntry.Member member = indexed(catalog, name)
                    .filter(found -> permissions.allows(Permissions.Action.DESCRIBE, Relations.resource(found)))
                    .orElse(null);
            if (member != null) {
                permissions.require(Permissions.Action.DELETE, Relations.resource(member));
                CatalogEntry stored = catalog.owner(member.relation().name()).orElseThrow();
                CatalogEntry owner = changed.getOrDefault(stored.id(), stored);
                changed.put(
                        owner.id(),
                        withIndexes(
                                owner,
                                owner.alterations().indexes().stream()
                                        .filter(declared ->
                                                !declared.index().name().equals(name.name()))
                                        .toList()));
            } else if (drop.ifExists()) {
                notices.accept("index \"" + name + "\" does not exist, skipping");
            } else {
                throw SqlState.UNDEFINED_OBJECT.error(
                        "index \"" + name + "\" does not exist, or is that of a primary key");
            }
        }
        return changed.values().stream().map(CatalogTopic.Change::put).toList();
    }
}
