package io.millrace.sql.parse;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.grammar.SqlParser.BeginContext;
import io.millrace.sql.grammar.SqlParser.CloseCursorContext;
import io.millrace.sql.grammar.SqlParser.CommitContext;
import io.millrace.sql.grammar.SqlParser.CopyContext;
import io.millrace.sql.grammar.SqlParser.DeallocateContext;
import io.millrace.sql.grammar.SqlParser.DeclareCursorContext;
import io.millrace.sql.grammar.SqlParser.ExecuteContext;
import io.millrace.sql.grammar.SqlParser.FetchCursorContext;
import io.millrace.sql.grammar.SqlParser.PrepareContext;
import io.millrace.sql.grammar.SqlParser.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParser.ReleaseContext;
import io.millrace.sql.grammar.SqlParser.ResetContext;
import io.millrace.sql.grammar.SqlParser.RollbackContext;
import io.millrace.sql.grammar.SqlParser.SavepointContext;
import io.millrace.sql.grammar.SqlParser.SetSettingContext;
import io.millrace.sql.grammar.SqlParser.SetTimeZoneContext;
import io.millrace.sql.grammar.SqlParser.SetTransactionContext;
import io.millrace.sql.grammar.SqlParser.ShowSettingContext;
import io.millrace.sql.grammar.SqlParser.StatementContext;
import io.millrace.sql.grammar.SqlParser.TransactionModeContext;
import io.millrace.sql.grammar.SqlParser.UnlistenContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SearchPath;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.Collectors;

/** Builds the statements about settings, transaction blocks, prepared statements and cursors. */
final class SessionStatementBuilder {

    private SessionStatementBuilder() {}

    static Statement build(StatementContext context, ExpressionBuilder expressions) {
        return switch (context) {
            case ShowSettingContext c ->
                new Statement.ShowSetting(
                        c.LEVEL() != null ? "transaction_isolation" : setting(c.ZONE() != null, c.qualifiedName()));
            case SetTimeZoneContext c ->
                new Statement.SetSetting(
                        "timezone",
                        c.optionValue() == null ? null : StatementBuilder.value(c.optionValue()),
                        c.local != null,
                        "SET");
            case SetSettingContext c ->
                new Statement.SetSetting(
                        setting(false, c.qualifiedName()),
                        c.DEFAULT() != null
                                ? null
                                : c.optionValue().stream()
                                        .map(StatementBuilder::value)
                                        .map(value -> listItem(setting(false, c.qualifiedName()), value))
                                        .collect(Collectors.joining(", ")),
                        c.local != null,
                        "SET");
            case ResetContext c ->
                c.DISCARD() != null
                        ? new Statement.DiscardAll()
                        : new Statement.SetSetting(setting(c.ZONE() != null, c.qualifiedName()), null, false, "RESET");
            case SetTransactionContext c -> {
                String readOnly = readOnly(c);
                yield c.SESSION() != null && readOnly != null
                        ? new Statement.SetSetting("default_transaction_read_only", readOnly, false, "SET")
                        : new Statement.SetTransaction(readOnly);
            }
            case BeginContext c -> new Statement.Begin(readOnly(c), c.START() != null ? "START TRANSACTION" : "BEGIN");
            case CommitContext _ -> new Statement.EndTransaction(true);
            case RollbackContext c ->
                c.name() == null
                        ? new Statement.EndTransaction(false)
                        : new Statement.RollbackTo(Tokens.name(c.name()));
            case SavepointContext c -> new Statement.Savepoint(Tokens.name(c.name()));
            case ReleaseContext c -> new Statement.Release(Tokens.name(c.name()));
            case PrepareContext c ->
                new Statement.Prepare(
                        Tokens.name(c.name()),
                        c.typeName().stream().map(Tokens::type).toList(),
                        nested(c.statement()),
                        Tokens.source(c));
            case ExecuteContext c ->
                new Statement.Execute(
                        Tokens.name(c.name()),
                        c.expression().stream().map(expressions::build).toList());
            case DeallocateContext c -> new Statement.Deallocate(Tokens.name(c.name()));
            case DeclareCursorContext c -> declare(c);
            case FetchCursorContext c -> fetch(c);
            case CloseCursorContext c -> new Statement.CloseCursor(Tokens.name(c.name()));
            case UnlistenContext _ -> new Statement.Unlisten();
            case CopyContext c -> CopyBuilder.build(c);
            default -> throw new IllegalArgumentException("not a statement: " + context.getClass());
        };
    }

    /** Builds the statement inside PREPARE, DECLARE or COPY. */
    static Statement nested(StatementContext context) {
        Statement statement = context instanceof PrepareContext
                        || context instanceof DeclareCursorContext
                        || context instanceof CopyContext
                ? null
                : StatementBuilder.build(context);
        if (statement instanceof Statement.Select
                || statement instanceof Statement.Subscribe
                || (statement instanceof Statement.RowChange && context.getParent() instanceof PrepareContext)) {
            return statement;
        }
        throw SqlState.SYNTAX_ERROR.error(
                "syntax error at or near \"" + context.getStart().getText() + "\"", Tokens.position(context));
    }

    /** Returns "on" or "off"; null if no mode says. */
    private static String readOnly(StatementContext context) {
        String readOnly = null;
        for (TransactionModeContext mode : context.getRuleContexts(TransactionModeContext.class)) {
            if (mode.REPEATABLE() != null || mode.SERIALIZABLE() != null) {
                throw SqlException.unsupported("an isolation level above READ COMMITTED")
                        .at(Tokens.position(mode));
            }
            if (mode.ONLY() != null || mode.WRITE() != null) {
                readOnly = mode.ONLY() != null ? "on" : "off";
            }
        }
        return readOnly;
    }

    private static String listItem(String setting, String value) {
        return setting.equalsIgnoreCase(SearchPath.SETTING) ? Identifiers.quote(value) : value;
    }

    private static String setting(boolean timeZone, QualifiedNameContext name) {
        if (timeZone) {
            return "timezone";
        }
        return name == null ? null : String.join(".", Tokens.parts(name));
    }

    private static Statement declare(DeclareCursorContext context) {
        List<String> words = context.name().stream().skip(1).map(Tokens::name).toList();
        String options = String.join(" ", words).replace("no scroll", "");
        for (String option : options.trim().split(" +")) {
            if (!option.matches("|binary|insensitive|asensitive")) {
                throw SqlException.unsupported("the cursor option " + Identifiers.upperCase(option))
                        .at(Tokens.position(context));
            }
        }
        return new Statement.DeclareCursor(
                Tokens.name(context.name(0)),
                words.contains("binary"),
                context.WITH() != null,
                nested(context.statement()),
                Tokens.source(context).length());
    }

    private static Statement fetch(FetchCursorContext context) {
        String direction = context.direction == null ? "forward" : Tokens.name(context.direction);
        String count = context.NUMBER() == null ? "1" : context.NUMBER().getText();
        boolean counted = context.NUMBER() != null || context.ALL() != null;
        if (!count.matches("\\d+") || (direction.equals("next") && counted)) {
            throw SqlState.SYNTAX_ERROR.error("invalid count of rows", Tokens.position(context));
        }
        if (context.minus != null || direction.matches("backward|prior")) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error("cursor can only scan forward");
        }
        if (!direction.matches("forward|next")) {
            throw SqlException.unsupported("the direction " + Identifiers.upperCase(direction))
                    .at(Tokens.position(context));
        }
        return new Statement.Fetch(
                Tokens.name(context.cursor),
                context.ALL() != null
                        ? Long.MAX_VALUE
                        : new BigInteger(count)
                                .min(BigInteger.valueOf(Long.MAX_VALUE))
                                .longValue(),
                context.MOVE() != null);
    }
}
