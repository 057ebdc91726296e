package io.millrace.sql.parse;

import io.millrace.sql.ast.From;
import io.millrace.sql.ast.ObjectKind;
import io.millrace.sql.ast.Statement;
import io.millrace.sql.grammar.SqlParser.AlterContext;
import io.millrace.sql.grammar.SqlParser.AlterSourceContext;
import io.millrace.sql.grammar.SqlParser.ColumnConstraintContext;
import io.millrace.sql.grammar.SqlParser.ColumnDefinitionContext;
import io.millrace.sql.grammar.SqlParser.CreateIndexContext;
import io.millrace.sql.grammar.SqlParser.CreateMaterializedViewContext;
import io.millrace.sql.grammar.SqlParser.CreateSinkContext;
import io.millrace.sql.grammar.SqlParser.CreateSourceContext;
import io.millrace.sql.grammar.SqlParser.CreateTableContext;
import io.millrace.sql.grammar.SqlParser.CreateViewContext;
import io.millrace.sql.grammar.SqlParser.DeleteContext;
import io.millrace.sql.grammar.SqlParser.DescribeContext;
import io.millrace.sql.grammar.SqlParser.DropContext;
import io.millrace.sql.grammar.SqlParser.DropIndexContext;
import io.millrace.sql.grammar.SqlParser.ExplainContext;
import io.millrace.sql.grammar.SqlParser.ExplainObjectContext;
import io.millrace.sql.grammar.SqlParser.FlushContext;
import io.millrace.sql.grammar.SqlParser.InsertContext;
import io.millrace.sql.grammar.SqlParser.NameContext;
import io.millrace.sql.grammar.SqlParser.ObjectKindContext;
import io.millrace.sql.grammar.SqlParser.OptionContext;
import io.millrace.sql.grammar.SqlParser.OptionValueContext;
import io.millrace.sql.grammar.SqlParser.PrimaryKeyContext;
import io.millrace.sql.grammar.SqlParser.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParser.QueryStatementContext;
import io.millrace.sql.grammar.SqlParser.ShowCreateContext;
import io.millrace.sql.grammar.SqlParser.ShowObjectsContext;
import io.millrace.sql.grammar.SqlParser.StatementContext;
import io.millrace.sql.grammar.SqlParser.StringContext;
import io.millrace.sql.grammar.SqlParser.SubscribeContext;
import io.millrace.sql.grammar.SqlParser.TableElementContext;
import io.millrace.sql.grammar.SqlParser.TableElementsContext;
import io.millrace.sql.grammar.SqlParser.TruncateContext;
import io.millrace.sql.grammar.SqlParser.UpdateContext;
import io.millrace.sql.grammar.SqlParser.ValueContext;
import io.millrace.sql.grammar.SqlParser.WatermarkContext;
import io.millrace.sql.grammar.SqlParser.WithOptionsContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.Secrets;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.antlr.v4.runtime.ParserRuleContext;

/** Builds a statement from its parse tree. */
final class StatementBuilder {

    private final QueryBuilder queries = new QueryBuilder();
    private final ExpressionBuilder expressions = queries.expressions();
    private final ModificationBuilder modifications = new ModificationBuilder(queries);

    private StatementBuilder() {}

    static Statement build(StatementContext context) {
        return new StatementBuilder().statement(context);
    }

    private Statement statement(StatementContext context) {
        return switch (context) {
            case QueryStatementContext c -> new Statement.Select(queries.build(c.query()));
            case ExplainContext c -> explain(c);
            case ExplainObjectContext c ->
                new Statement.ExplainObject(kind(c.objectKind()), written(c.qualifiedName()));
            case CreateSourceContext c ->
                new Statement.CreateSource(
                        written(c.qualifiedName()),
                        c.ifNotExists() != null,
                        elements(c.tableElements()),
                        Tokens.string(c.url),
                        Tokens.string(c.topic),
                        options(c.withOptions()),
                        masked(c, c.url, c.withOptions()));
            case CreateTableContext c ->
                new Statement.CreateTable(
                        written(c.qualifiedName()),
                        c.ifNotExists() != null,
                        elements(c.tableElements()),
                        c.APPEND() != null,
                        options(c.withOptions()),
                        Tokens.source(c));
            case CreateViewContext c ->
                new Statement.CreateView(
                        written(c.qualifiedName()),
                        c.REPLACE() != null,
                        Tokens.names(c.nameList()),
                        queries.build(c.query()),
                        Tokens.source(c.query()),
                        Tokens.source(c));
            case CreateMaterializedViewContext c ->
                new Statement.CreateMaterializedView(
                        written(c.qualifiedName()),
                        c.REPLACE() != null,
                        c.ifNotExists() != null,
                        Tokens.names(c.nameList()),
                        queries.build(c.query()),
                        c.EMIT() != null,
                        options(c.withOptions()),
                        Tokens.source(c.query()),
                        Tokens.source(c));
            case CreateSinkContext c ->
                new Statement.CreateSink(
                        written(c.sink),
                        c.ifNotExists() != null,
                        table(c.from, null),
                        Tokens.string(c.url),
                        c.target == null ? null : String.join(".", Tokens.parts(c.target)),
                        Tokens.string(c.topic),
                        options(c.withOptions()),
                        masked(c, c.url, c.withOptions()));
            case AlterSourceContext c ->
                new Statement.AlterSource(
                        name(c.source),
                        Statement.AlterSource.Action.valueOf(
                                Identifiers.upperCase(c.getChild(3).getText())),
                        c.target == null ? null : name(c.target),
                        c.CASCADE() != null,
                        options(c.option()));
            case AlterContext c -> alter(c);
            case DropContext c ->
                new Statement.Drop(
                        kind(c.objectKind()),
                        c.qualifiedName().stream()
                                .map(StatementBuilder::written)
                                .toList(),
                        c.IF() != null,
                        c.CASCADE() != null);
            case CreateIndexContext c -> modifications.createIndex(c, table(c.qualifiedName(), null));
            case DropIndexContext c ->
                new Statement.DropIndex(
                        c.qualifiedName().stream()
                                .map(StatementBuilder::written)
                                .toList(),
                        c.IF() != null);
            case InsertContext c -> modifications.insert(c, table(c.qualifiedName(), c.name()));
            case UpdateContext c -> modifications.update(c, table(c.qualifiedName(), c.name()));
            case DeleteContext c -> modifications.delete(c, table(c.qualifiedName(), c.name()));
            case TruncateContext c -> new Statement.Delete(table(c.qualifiedName(), null), null, true, List.of());
            case FlushContext _ -> new Statement.Flush();
            case SubscribeContext c ->
                new Statement.Subscribe(table(c.qualifiedName(), null), options(c.withOptions()));
            case DescribeContext c -> new Statement.Describe(table(c.qualifiedName(), null));
            case ShowObjectsContext c ->
                new Statement.ShowObjects(
                        c.MATERIALIZED() != null
                                ? ObjectKind.MATERIALIZED_VIEW
                                : ObjectKind.valueOf(
                                        Identifiers.upperCase(c.getStop().getText())
                                                .replaceAll("S$", "")));
            case ShowCreateContext c -> new Statement.ShowCreate(kind(c.objectKind()), written(c.qualifiedName()));
            default -> SessionStatementBuilder.build(context, expressions);
        };
    }

    private static Statement alter(AlterContext context) {
        ObjectKind kind = kind(context.objectKind());
        RelationName name = written(context.qualifiedName());
        boolean ifExists = context.IF() != null;
        return context.RENAME() != null
                ? new Statement.Rename(
                        kind, name, ifExists, new RelationName(name.schema(), Tokens.name(context.name())))
                : new Statement.Pause(kind, name, ifExists, context.PAUSE() != null);
    }

    private Statement explain(ExplainContext context) {
        Statement statement = context.statement() instanceof ExplainContext ? null : statement(context.statement());
        if (statement instanceof Statement.Select || statement instanceof Statement.CreateMaterializedView) {
            return new Statement.Explain(statement);
        }
        throw SqlException.unsupported("EXPLAIN of this statement").at(Tokens.position(context.statement()));
    }

    /** Masks the parsed values, because a pattern on the text could be misled by quotes and escapes. */
    private static String masked(ParserRuleContext statement, StringContext url, WithOptionsContext options) {
        String text = Tokens.source(statement);
        if (url != null) {
            text = text.replace(url.getText(), Identifiers.quoteLiteral(Secrets.maskUrl(Tokens.string(url))));
        }
        for (OptionContext option : options == null ? List.<OptionContext>of() : options.option()) {
            if (option.optionValue() != null && Secrets.isSecretName(optionName(option))) {
                text = text.replace(
                        Tokens.source(option), Tokens.source((ParserRuleContext) option.getChild(0)) + " = '****'");
            }
        }
        return Secrets.mask(text);
    }

    private static RelationName name(QualifiedNameContext context) {
        RelationName name = written(context);
        return name.schema() == null ? RelationName.of(name.name()) : name;
    }

    /** Leaves the schema null if there is none, for the binder to take it from the search path. */
    private static RelationName written(QualifiedNameContext context) {
        From.Table table = table(context, null);
        return new RelationName(table.schema(), table.name());
    }

    private static From.Table table(QualifiedNameContext name, NameContext alias) {
        return Tokens.table(name, null, alias == null ? null : new From.Alias(Tokens.name(alias), List.of()));
    }

    private static ObjectKind kind(ObjectKindContext context) {
        return context.MATERIALIZED() != null
                ? ObjectKind.MATERIALIZED_VIEW
                : ObjectKind.valueOf(Identifiers.upperCase(context.getText()));
    }

    private static String optionName(OptionContext option) {
        return option.string() != null
                ? Tokens.string(option.string())
                : String.join(".", Tokens.parts(option.qualifiedName()));
    }

    private static Map<String, String> options(WithOptionsContext context) {
        return options(context == null ? List.of() : context.option());
    }

    private static Map<String, String> options(List<OptionContext> given) {
        Map<String, String> options = new LinkedHashMap<>();
        for (OptionContext option : given) {
            if (options.put(optionName(option), option.optionValue() == null ? "true" : value(option.optionValue()))
                    != null) {
                throw SqlState.SYNTAX_ERROR.error(
                        "option \"" + optionName(option) + "\" is given more than once", Tokens.position(option));
            }
        }
        return options;
    }

    static String value(OptionValueContext context) {
        if (context.string() != null) {
            return Tokens.string(context.string());
        }
        return context.label() != null ? Tokens.name(context.label()) : context.getText();
    }

    private Statement.Elements elements(TableElementsContext context) {
        List<Statement.ColumnDefinition> columns = new ArrayList<>();
        List<List<String>> keys = new ArrayList<>();
        List<Statement.Watermark> watermarks = new ArrayList<>();
        for (TableElementContext element : context == null ? List.<TableElementContext>of() : context.tableElement()) {
            switch (element) {
                case PrimaryKeyContext c -> keys.add(Tokens.names(c.nameList()));
                case WatermarkContext c ->
                    watermarks.add(new Statement.Watermark(Tokens.name(c.name()), expressions.build(c.expression())));
                default -> columns.add(column((ColumnDefinitionContext) element, keys));
            }
            if (keys.size() > 1 || watermarks.size() > 1) {
                throw SqlState.INVALID_TABLE_DEFINITION.error(
                        "multiple " + (keys.size() > 1 ? "primary keys" : "watermarks") + " are not allowed",
                        Tokens.position(element));
            }
        }
        return new Statement.Elements(
                columns,
                keys.isEmpty() ? List.of() : keys.getFirst(),
                watermarks.isEmpty() ? null : watermarks.getFirst());
    }

    private Statement.ColumnDefinition column(ColumnDefinitionContext context, List<List<String>> keys) {
        String name = Tokens.name(context.name());
        boolean notNull = false;
        ValueContext defaultValue = null;
        for (ColumnConstraintContext constraint : context.columnConstraint()) {
            notNull |= constraint.NOT() != null;
            defaultValue = constraint.value() != null ? constraint.value() : defaultValue;
            if (constraint.PRIMARY() != null) {
                keys.add(List.of(name));
            }
        }
        return new Statement.ColumnDefinition(
                name,
                Tokens.type(context.typeName()),
                notNull,
                defaultValue == null ? null : expressions.value(defaultValue),
                defaultValue == null ? null : Tokens.source(defaultValue),
                Tokens.position(context));
    }
}
