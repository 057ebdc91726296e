package io.millrace.sql.parse;

import io.millrace.sql.ast.Statement;
import io.millrace.sql.grammar.SqlParser.CopyContext;
import io.millrace.sql.grammar.SqlParser.CopyOptionContext;
import io.millrace.sql.grammar.SqlParser.CopyWordContext;
import io.millrace.sql.type.SqlState;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Builds a COPY statement. Its options have two notations: in parentheses, and as the bare words that psql users type. */
final class CopyBuilder {

    private final Map<String, List<String>> options = new LinkedHashMap<>();

    private CopyBuilder() {}

    static Statement build(CopyContext context) {
        if (context.FROM() != null) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "COPY FROM is not supported; use INSERT", Tokens.position(context));
        }
        if (context.target == null || !Tokens.name(context.target).equals("stdout")) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "COPY to a file or program is not supported; use COPY TO STDOUT, or psql's \\copy",
                    Tokens.position(context));
        }
        CopyBuilder builder = new CopyBuilder();
        context.copyOption().forEach(builder::option);
        builder.words(new ArrayDeque<>(context.copyWord()));
        return new Statement.CopyOut(
                context.statement() != null ? SessionStatementBuilder.nested(context.statement()) : select(context),
                builder.options);
    }

    private static Statement select(CopyContext context) {
        String columns = context.nameList() == null ? "(*)" : Tokens.source(context.nameList());
        String head = "SELECT " + columns.substring(1, columns.length() - 1) + " FROM ";
        return Parser.parse(head + Tokens.source(context.qualifiedName())).getFirst();
    }

    private void option(CopyOptionContext option) {
        put(
                Tokens.name(option.label()),
                option.optionValue() != null
                        ? List.of(StatementBuilder.value(option.optionValue()))
                        : option.star != null ? List.of("*") : Tokens.names(option.nameList()));
    }

    private void words(Deque<CopyWordContext> words) {
        while (!words.isEmpty()) {
            String word = next(words);
            switch (word) {
                case "binary", "csv" -> put("format", List.of(word));
                case "delimiter", "null", "quote", "escape", "encoding" -> {
                    if (!words.isEmpty() && words.peek().getText().equalsIgnoreCase("as")) {
                        words.remove();
                    }
                    put(word, List.of(next(words)));
                }
                case "force" -> {
                    String name = "force_" + next(words);
                    List<String> columns = new ArrayList<>(List.of(next(words)));
                    while (!words.isEmpty() && words.peek().getText().equals(",")) {
                        words.remove();
                        columns.add(next(words));
                    }
                    put(name, columns);
                }
                default -> put(word, List.of());
            }
        }
    }

    private static String next(Deque<CopyWordContext> words) {
        CopyWordContext word = words.poll();
        if (word == null) {
            throw SqlState.SYNTAX_ERROR.error("syntax error at end of input");
        }
        return word.string() != null
                ? Tokens.string(word.string())
                : word.label() != null ? Tokens.name(word.label()) : word.getText();
    }

    private void put(String name, List<String> values) {
        if (options.put(name, values) != null) {
            throw SqlState.SYNTAX_ERROR.error("conflicting or redundant options");
        }
    }
}
