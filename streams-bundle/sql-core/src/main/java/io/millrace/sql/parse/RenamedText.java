package io.millrace.sql.parse;

import io.millrace.sql.grammar.SqlParser.ColumnReferenceContext;
import io.millrace.sql.grammar.SqlParser.CommonTableContext;
import io.millrace.sql.grammar.SqlParser.CreateSinkContext;
import io.millrace.sql.grammar.SqlParser.FunctionTableContext;
import io.millrace.sql.grammar.SqlParser.NamedTableContext;
import io.millrace.sql.grammar.SqlParser.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParser.QueryContext;
import io.millrace.sql.grammar.SqlParser.StatementContext;
import io.millrace.sql.grammar.SqlParser.TableQueryContext;
import io.millrace.sql.grammar.SqlParser.WindowTableContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.RelationName;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.antlr.v4.runtime.ParserRuleContext;

/** Rewrites a stored statement or query after relations were renamed, so that it keeps its meaning. */
public final class RenamedText {

    /** Replaces the code points from {@code start} up to {@code end}. */
    private record Edit(int start, int end, String text) {}

    private final Map<RelationName, RelationName> names;
    private final List<Edit> edits = new ArrayList<>();

    private RenamedText(Map<RelationName, RelationName> names) {
        this.names = names;
    }

    /** @param names the new name of each old one. A name without a schema is in the default schema */
    public static String of(String text, Map<RelationName, RelationName> names) {
        RenamedText renamed = new RenamedText(names);
        Deque<ParserRuleContext> open = new ArrayDeque<>();
        open.add(Parser.inspect(text, statement -> statement));
        while (!open.isEmpty()) {
            ParserRuleContext context = open.pop();
            if (context instanceof QualifiedNameContext name) {
                renamed.visit(name);
            }
            open.addAll(context.getRuleContexts(ParserRuleContext.class));
        }
        StringBuilder result = new StringBuilder(text);
        renamed.edits.sort(Comparator.comparing(Edit::start).reversed());
        for (Edit edit : renamed.edits) {
            int start = text.offsetByCodePoints(0, edit.start);
            int end = text.offsetByCodePoints(0, edit.end);
            // A quoted name needs no space to keep it apart from a keyword.
            result.replace(start, end, space(text, start - 1) + edit.text + space(text, end));
        }
        return result.toString();
    }

    private static String space(String text, int index) {
        return index >= 0 && index < text.length() && Character.isLetterOrDigit(text.charAt(index)) ? " " : "";
    }

    private void visit(QualifiedNameContext name) {
        List<String> parts = Tokens.parts(name);
        ParserRuleContext user = user(name);
        if (user instanceof ColumnReferenceContext column) {
            if (parts.size() == (column.star == null ? 3 : 2)) {
                visitColumn(name, parts);
            }
            return;
        }
        RelationName old =
                new RelationName(parts.size() == 1 ? RelationName.DEFAULT_SCHEMA : parts.getFirst(), parts.getLast());
        RelationName now = names.get(old);
        if (now == null || (parts.size() == 1 && isCommonTable(name, old.name()))) {
            return;
        }
        boolean needsAlias = !now.name().equals(old.name());
        switch (user) {
            case NamedTableContext table -> {
                replace(name, now);
                append(table, needsAlias && table.alias() == null, "AS", old);
            }
            case WindowTableContext table -> {
                replace(name, now);
                append(table, needsAlias && table.alias() == null, "AS", old);
            }
            case FunctionTableContext table
            when !name.equals(table.qualifiedName()) -> {
                replace(name, now);
                append(table, needsAlias && table.alias() == null, "AS", old);
            }
            case TableQueryContext _ -> replace(name, now);
            case CreateSinkContext sink -> {
                if (!name.equals(sink.target)) {
                    replace(name, now);
                }
                if (name.equals(sink.from) && sink.url != null) {
                    append(sink.url, needsAlias && sink.target == null, "TABLE", old);
                }
            }
            case StatementContext _ -> replace(name, now);
            default -> {}
        }
    }

    /** Returns what the name is a part of. The first argument of a time window looks like a column, but is a relation. */
    private static ParserRuleContext user(QualifiedNameContext name) {
        for (ParserRuleContext child = name; child.getParent() != null; child = child.getParent()) {
            if (child.getParent().getParent() instanceof FunctionTableContext table
                    && Tokens.builtInName(table.qualifiedName()).matches("tumble|hop|session")
                    && table.arguments() != null
                    && child.equals(table.arguments().argument(0))) {
                return table;
            }
        }
        return name.getParent();
    }

    /** A relation keeps its last name as an alias, and an alias has no schema. */
    private void visitColumn(QualifiedNameContext name, List<String> parts) {
        RelationName now = names.get(new RelationName(parts.getFirst(), parts.get(1)));
        if (now != null) {
            Stream<String> schema = now.name().equals(parts.get(1)) ? Stream.of(now.schema()) : Stream.empty();
            replace(name, Stream.concat(schema, parts.stream().skip(1)));
        }
    }

    private void replace(QualifiedNameContext name, RelationName now) {
        replace(
                name,
                now.schema().equals(RelationName.DEFAULT_SCHEMA) && !isCommonTable(name, now.name())
                        ? Stream.of(now.name())
                        : Stream.of(now.schema(), now.name()));
    }

    private void replace(QualifiedNameContext name, Stream<String> parts) {
        edits.add(new Edit(
                name.getStart().getStartIndex(),
                name.getStop().getStopIndex() + 1,
                parts.map(Identifiers::quote).collect(Collectors.joining("."))));
    }

    private void append(ParserRuleContext context, boolean needed, String keyword, RelationName old) {
        if (needed) {
            int end = context.getStop().getStopIndex() + 1;
            edits.add(new Edit(end, end, " " + keyword + " " + Identifiers.quote(old.name())));
        }
    }

    /** Whether a WITH query of that name is visible there. */
    private static boolean isCommonTable(ParserRuleContext place, String name) {
        for (ParserRuleContext child = place; child.getParent() != null; child = child.getParent()) {
            if (child.getParent() instanceof QueryContext query) {
                for (CommonTableContext table : query.commonTable()) {
                    boolean isOwn = table.equals(child);
                    if (Tokens.name(table.name()).equals(name) && (!isOwn || query.RECURSIVE() != null)) {
                        return true;
                    }
                    if (isOwn) {
                        break;
                    }
                }
            }
        }
        return false;
    }
}
