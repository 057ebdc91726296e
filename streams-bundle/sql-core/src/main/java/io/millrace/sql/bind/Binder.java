package io.millrace.sql.bind;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.ast.Query;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.catalog.Command;
import io.millrace.sql.catalog.Index;
import io.millrace.sql.catalog.Relation;
import io.millrace.sql.function.SessionInfo;
import io.millrace.sql.optimize.Optimizer;
import io.millrace.sql.parse.QualifiedText;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.List;
import java.util.Optional;

/** Binds the statements of one session. Plans are optimized. Every error is a {@link SqlException}. */
public final class Binder {

    /** Finds relations. */
    public interface Lookup {
        /** @param view the plain view whose query has the name; null for the statement itself */
        Optional<Relation> find(RelationName name, RelationName view);
    }

    private final Lookup catalog;
    private final SessionInfo session;
    private final Parameters parameters;
    private final ObjectNames names;

    public Binder(Lookup catalog, SessionInfo session, Parameters parameters) {
        this.catalog = catalog;
        this.session = session;
        this.parameters = parameters;
        this.names = new ObjectNames(session);
    }

    private Binding binding(Binding.Mode mode) {
        return new Binding(mode, catalog, session, mode == Binding.Mode.ONE_TIME ? parameters : Parameters.none());
    }

    public BoundQuery query(Query query) {
        BoundQuery bound = new QueryBinder(binding(Binding.Mode.ONE_TIME)).bind(query);
        return new BoundQuery(optimize(bound.plan()), bound.names());
    }

    /** A statement without its parameters' values is only described. */
    private Plan optimize(Plan plan) {
        return parameters.hasValues() ? Optimizer.oneTime(plan) : plan;
    }

    public Relation relation(From.Table table) {
        return binding(Binding.Mode.ONE_TIME).relation(table);
    }

    /** Binds a statement that a backend executes. */
    public Command command(Statement statement) {
        Binding binding = binding(Binding.Mode.ONE_TIME);
        return switch (statement) {
            case Statement.CreateSource s ->
                new Command.CreateSource(
                        s.url() != null ? names.toCreateAsSchema(s.name()) : names.toCreate(s.name()),
                        s.ifNotExists(),
                        new TableBinder(binding(Binding.Mode.PLAIN_VIEW)).bind(s.elements()),
                        s.url(),
                        s.topic(),
                        s.options(),
                        s.text());
            case Statement.CreateTable s ->
                new Command.CreateTable(
                        names.toCreate(s.name()),
                        s.ifNotExists(),
                        new TableBinder(binding(Binding.Mode.PLAIN_VIEW)).bind(s.elements()),
                        s.appendOnly(),
                        s.options(),
                        s.text());
            case Statement.CreateView s -> view(s);
            case Statement.CreateMaterializedView s -> materializedView(s);
            case Statement.CreateSink s ->
                new Command.CreateSink(
                        names.toCreate(s.name()),
                        s.ifNotExists(),
                        storedRelation(s.from()),
                        s.url(),
                        s.table(),
                        s.topic(),
                        s.options(),
                        s.text());
            case Statement.AlterSource s -> new Command.AlterSource(s);
            case Statement.Rename s -> {
                RelationName name = names.existing(s.name());
                yield new Command.Rename(
                        s.kind(),
                        name,
                        s.ifExists(),
                        names.toCreate(
                                new RelationName(name.schema(), s.newName().name())));
            }
            case Statement.Pause s -> new Command.Pause(s.kind(), names.existing(s.name()), s.ifExists(), s.paused());
            case Statement.Drop s ->
                new Command.Drop(s.kind(), Exprs.map(s.names(), names::existing), s.ifExists(), s.cascade());
            case Statement.Insert s -> new ModificationBinder(binding, s.table(), this::optimize).insert(s);
            case Statement.Update s -> new ModificationBinder(binding, s.table(), this::optimize).update(s);
            case Statement.Delete s -> new ModificationBinder(binding, s.table(), this::optimize).delete(s);
            case Statement.CreateIndex s -> index(s);
            case Statement.DropIndex s -> new Command.DropIndex(Exprs.map(s.names(), names::existing), s.ifExists());
            case Statement.Flush _ -> new Command.Flush();
            case Statement.Subscribe s -> new Command.Subscribe(storedRelation(s.relation()), s.options());
            case Statement.ShowObjects s -> new Command.ShowObjects(s.kind());
            case Statement.ShowCreate s -> new Command.ShowCreate(s.kind(), names.existing(s.name()));
            case Statement.ExplainObject s -> new Command.ExplainObject(s.kind(), names.existing(s.name()));
            case Statement.Explain(Statement.CreateMaterializedView view) ->
                new Command.Explain(materializedView(view));
            default -> throw new IllegalArgumentException("not a command: " + statement.getClass());
        };
    }

    private Command index(Statement.CreateIndex index) {
        Relation relation = storedRelation(index.relation());
        List<String> columns = Exprs.map(relation.visibleColumns(), Column::name);
        return new Command.CreateIndex(index.name(), index.ifNotExists(), relation, Exprs.map(index.keys(), key -> {
            if (!(key.expression() instanceof Expression.Name(List<String> parts, int position)) || parts.size() > 1) {
                throw SqlState.FEATURE_NOT_SUPPORTED.error(
                        "an index on an expression is not supported; make it a column of a materialized view",
                        key.expression().position());
            }
            if (!columns.contains(parts.getFirst())) {
                throw SqlState.UNDEFINED_COLUMN.error(
                        "column \"" + parts.getFirst() + "\" does not exist"
                                + NearestName.hint(parts.getFirst(), columns),
                        position);
            }
            return new Index.Key(parts.getFirst(), key.descending(), key.nullsFirst());
        }));
    }

    private Relation storedRelation(From.Table table) {
        Relation relation = relation(table);
        if (relation.name().isSystem()) {
            throw SqlState.WRONG_OBJECT_TYPE.error("\"" + relation.name() + "\" is a system catalog", table.position());
        }
        return relation;
    }

    private Command view(Statement.CreateView view) {
        Binding binding = binding(Binding.Mode.PLAIN_VIEW);
        List<Column> columns = TableBinder.checked(new QueryBinder(binding)
                .bind(view.query())
                .rename(view.columns())
                .columns());
        RelationName name = names.toCreate(view.name());
        if (binding.dependencies.contains(name)) {
            throw SqlState.INVALID_OBJECT_DEFINITION.error("view \"" + name + "\" would read itself");
        }
        QualifiedText text = QualifiedText.of(view.text(), name, view.query().position(), binding.impliedSchemas);
        return new Command.CreateView(
                name, view.orReplace(), columns, text.query(), List.copyOf(binding.dependencies), text.statement());
    }

    private Command.CreateMaterializedView materializedView(Statement.CreateMaterializedView view) {
        Binding binding = binding(Binding.Mode.STREAMING);
        BoundQuery query = new QueryBinder(binding).bind(view.query()).rename(view.columns());
        Plan plan = binding.step(view.query().position(), () -> Optimizer.streaming(query.plan()));
        RelationName name = names.toCreate(view.name());
        QualifiedText text = QualifiedText.of(view.text(), name, view.query().position(), binding.impliedSchemas);
        return new Command.CreateMaterializedView(
                name,
                view.orReplace(),
                view.ifNotExists(),
                TableBinder.checked(query.columns()),
                plan,
                view.emitOnWindowClose(),
                view.options(),
                text.query(),
                List.copyOf(binding.dependencies),
                text.statement());
    }
}
