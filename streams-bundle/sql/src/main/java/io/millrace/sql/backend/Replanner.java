package io.millrace.sql.backend;

import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.catalog.Backend;
import io.millrace.sql.catalog.Caller;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.catalog.Result;
import io.millrace.sql.catalog.ScanBound;
import io.millrace.sql.dataflow.Dataflow;
import io.millrace.sql.dataflow.DataflowPlanner;
import io.millrace.sql.format.RowFormat;
import io.millrace.sql.format.TopicFormat;
import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.session.Session;
import io.millrace.sql.session.SqlLimits;
import io.millrace.sql.source.ColumnChanges;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Plans a transactional view or sink again, with the types that its inputs have in a catalog. */
record Replanner(Resources resources, Catalog catalog, CatalogEntry view) {

    /** Returns the columns that it reads, each as planned and as it is now, if that is wider or otherwise different. */
    List<List<Column>> changedColumns() {
        return view.dataflow()
                .reads()
                .flatMap(read -> Stream.concat(read.columns().stream(), read.format().key().stream())
                        .flatMap(column -> present(read.format(), column.name())
                                .filter(now -> !now.type().equals(column.type())
                                        || (now.nullable() && !column.nullable() && mindsNulls(read.format(), column)))
                                .map(now -> List.of(column, now))
                                .stream()))
                .toList();
    }

    /** A sink copies the NULLs of a view, unless they are in the primary key of its table. */
    private boolean mindsNulls(TopicFormat format, Column column) {
        return view.kind() != ObjectKind.SINK
                || !format.own()
                || (view.hasConnector() && format.keyNames().contains(column.name()));
    }

    private Optional<Column> present(TopicFormat format, String name) {
        if (SourceTables.name(catalog, view, format).isPresent()) {
            return resources
                    .tables
                    .find(format.topic())
                    .flatMap(table -> table.field(name))
                    .map(field -> field.column(name));
        }
        return catalog.topicOwner(format.topic()).filter(_ -> format.own()).stream()
                .flatMap(owner -> owner.members().getFirst().relation().columns().stream())
                .filter(column -> column.name().equals(name))
                .findFirst();
    }

    /** @throws SqlException if its readers could not continue with the new plan */
    CatalogEntry replan() {
        Dataflow old = view.dataflow();
        if (!old.isTransactional()) {
            throw SqlException.unsupported("rebuilding the eventually consistent " + view.describe());
        }
        requireLabels();
        RowFormat before = old.output();
        Command.CreateMaterializedView query = view.kind() == ObjectKind.SINK ? null : bind();
        Relation from = query == null ? member(view.dependencies().getFirst()).relation() : null;
        Dataflow planned = DataflowPlanner.plan(
                query != null ? query.plan() : new Plan.Scan(from.name(), from.visibleColumns()),
                name -> new DataflowPlanner.Input(
                        member(name).format(), member(name).relation().columns(), 1),
                new DataflowPlanner.Target(
                        before.topic(),
                        query != null ? query.columns() : from.visibleColumns(),
                        before.text(),
                        old.partitions()),
                false,
                new Dataflow.Revision(
                        old.revisionNumber() + 1, false, old.revision().zone()));
        // A replacement keeps the key of the first version.
        RowFormat after = view.kind() == ObjectKind.SINK
                ? planned.output()
                : planned.output().keyedAs(before);
        requireCompatible(before, after);
        return view.with(
                query == null ? List.of() : List.of(Creation.member(query, after)),
                planned.withOutput(new RowFormat(
                        after.topic(), after.columns(), after.key(), false, before.surrogate(), after.text())));
    }

    /** A comparison with a label that was renamed would never be true again. */
    private void requireLabels() {
        String queries = Stream.concat(
                        Stream.of(view), view.dependencies().stream().flatMap(name -> catalog.owner(name).stream()))
                .map(CatalogEntry::text)
                .collect(Collectors.joining());
        for (List<Column> pair : changedColumns()) {
            for (String label : pair.getFirst().type().labels()) {
                if (pair.getLast().type().isEnum()
                        && !pair.getLast().type().labels().contains(label)
                        && Pattern.compile("['{,\"] *" + Pattern.quote(label.replace("'", "''")) + " *['},\"]")
                                .matcher(queries)
                                .find()) {
                    throw SqlState.INVALID_TEXT_REPRESENTATION.error(view.describe() + " names a label that column "
                            + pair.getFirst().name() + " no longer has");
                }
            }
        }
    }

    private void requireCompatible(RowFormat before, RowFormat after) {
        boolean sameShape = !before.appendOnly()
                && Objects.equals(before.key(), after.key())
                && Exprs.map(before.columns(), Column::name).equals(Exprs.map(after.columns(), Column::name));
        // The topic of a sink may have the records of others, which a rebuild would delete.
        if (!sameShape
                || !view.topics().containsKey(before.topic())
                || (after.surrogate() && !before.surrogate())
                || !IntStream.range(0, after.columns().size())
                        .allMatch(i -> ColumnChanges.isWidening(
                                before.columns().get(i).type(),
                                after.columns().get(i).type()))) {
            throw SqlException.unsupported("this change of the columns or the key of " + view.describe());
        }
    }

    private CatalogEntry.Member member(RelationName name) {
        return resources.tables.asSeenBy(view, catalog.member(name).orElseThrow());
    }

    private Command.CreateMaterializedView bind() {
        Binding binding = new Binding();
        try (Session session = new Session(binding, new Caller(null, ""), SqlLimits.DEFAULT)) {
            session.settings().set("TimeZone", view.dataflow().revision().zone());
            session.execute(view.text());
        }
        return binding.bound;
    }

    /** Only binds a statement. */
    private final class Binding implements Backend {
        private Command.CreateMaterializedView bound;

        @Override
        public Optional<Relation> find(RelationName name) {
            return catalog.member(name).map(_ -> member(name).relation());
        }

        @Override
        public Relation asSeenBy(RelationName plainView, Relation relation) {
            return resources.tables.asSeenBy(catalog, plainView, relation);
        }

        @Override
        public List<Relation> relations() {
            return List.of();
        }

        @Override
        public Cursor scan(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution) {
            throw new IllegalStateException("binding reads no rows");
        }

        @Override
        public List<Column> describe(Command command) {
            return List.of();
        }

        @Override
        public Result execute(Command command, Execution execution) {
            bound = (Command.CreateMaterializedView) command;
            return Result.done("");
        }
    }
}
