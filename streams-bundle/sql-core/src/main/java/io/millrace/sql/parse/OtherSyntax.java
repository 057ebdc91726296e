package io.millrace.sql.parse;

import io.millrace.sql.type.Identifiers;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.antlr.v4.runtime.Token;

/**
 * Recognizes PostgreSQL's statements and clauses that the grammar lacks, in a statement that failed to parse.
 *
 * <p>The patterns see the first tokens, and those around the error: in upper case, each followed by a space, with {@code »}
 * before the one at which the parser stopped. A feature's name holds only keywords, since other tokens may be secret.
 */
final class OtherSyntax {

    private static final int CONTEXT = 8;
    private static final String NAME = "\\S+ (?:\\. \\S+ )*";
    private static final String OBJECTS =
            "ACCESS METHOD|AGGREGATE|CAST|COLLATION|CONVERSION|DATABASE|DEFAULT PRIVILEGES"
                    + "|DOMAIN|EVENT TRIGGER|EXTENSION|FOREIGN DATA WRAPPER|FOREIGN TABLE|FUNCTION|GROUP|LANGUAGE|LARGE OBJECT"
                    + "|OPERATOR|OWNED|POLICY|PROCEDURE|PUBLICATION|ROLE|ROUTINE|RULE|SCHEMA|SEQUENCE|SERVER|STATISTICS"
                    + "|SUBSCRIPTION|SYSTEM|TABLESPACE|TEXT SEARCH|TRANSFORM|(?:CONSTRAINT )?TRIGGER|TYPE|USER"
                    + "|(?:GLOBAL |LOCAL )?(?:TEMP|TEMPORARY|UNLOGGED|RECURSIVE) (?:TABLE|VIEW|SEQUENCE)";

    /** @param feature its name, which may refer to the pattern's groups */
    private record Rule(Pattern pattern, String feature) {
        Rule(String pattern, String feature) {
            this(Pattern.compile("(?<![^ ])(?:" + pattern + ") "), feature);
        }
    }

    /** The first that matches wins. */
    private static final List<Rule> RULES = List.of(
            new Rule(
                    "^»(ANALY[SZ]E|CALL|CHECKPOINT|CLUSTER|COMMENT|DO|GRANT|IMPORT FOREIGN SCHEMA|LISTEN|LOAD|LOCK|MERGE"
                            + "|NOTIFY|REASSIGN OWNED|REFRESH MATERIALIZED VIEW|REINDEX|REVOKE|SECURITY LABEL|VACUUM)",
                    "$1"),
            new Rule("^(CREATE|ALTER|DROP) (?:OR REPLACE )?»?(" + OBJECTS + ")", "$1 $2"),
            new Rule("^CREATE OR REPLACE »(SINK|SOURCE|TABLE|INDEX)", "CREATE OR REPLACE $1"),
            new Rule(
                    "^ALTER SOURCE " + NAME + "(?:ADD|DROP|REFRESH) TABLE " + NAME + "»,",
                    "ALTER SOURCE with several tables"),
            new Rule("^ALTER »INDEX", "ALTER INDEX"),
            new Rule(
                    "^ALTER (TABLE|VIEW|MATERIALIZED VIEW|SINK|SOURCE(?= \\S+ »)) (?:IF EXISTS )?(?:»ONLY )?" + NAME
                            + "»?(ADD|ALTER|ATTACH|CLUSTER|DETACH|DISABLE|DROP|ENABLE|FORCE|INHERIT|OWNER|REPLICA|RESET|SET|VALIDATE)",
                    "ALTER $1 ... $2"),
            new Rule("^ALTER .* RENAME »(?:COLUMN|CONSTRAINT|\\S+ TO)", "renaming a column or constraint"),
            new Rule("^CREATE TABLE (?:IF NOT EXISTS )?" + NAME + "(?:»AS|\\( \\S+ »[,)])", "CREATE TABLE AS"),
            new Rule("^(COMMIT|ROLLBACK) »PREPARED", "$1 PREPARED"),
            new Rule("^PREPARE TRANSACTION »\\S+", "PREPARE TRANSACTION"),
            new Rule("^DISCARD »(PLANS|SEQUENCES|TEMP|TEMPORARY)", "DISCARD $1"),
            new Rule(
                    "^(SET|RESET) (?:LOCAL |SESSION )?»?(ROLE|CONSTRAINTS|SCHEMA|NAMES|SESSION(?= »?AUTHORIZATION)|TRANSACTION(?= »?SNAPSHOT))",
                    "this form of $1 $2"),
            new Rule(
                    "^EXPLAIN (?:\\( )?»(ANALY[SZ]E|BUFFERS|COSTS|FORMAT|SETTINGS|SUMMARY|TIMING|VERBOSE)",
                    "EXPLAIN with $1"),
            new Rule("^TRUNCATE .*»(?:,|CASCADE|RESTRICT|RESTART|CONTINUE)", "TRUNCATE with options or several tables"),
            new Rule("^UPDATE .*»FROM", "UPDATE ... FROM"),
            new Rule("^DELETE .*»USING", "DELETE ... USING"),
            new Rule("^(?:UPDATE|INSERT) (?:.* )?SET »\\(", "assigning to a list of columns"),
            new Rule("^WITH .*»(INSERT|UPDATE|DELETE|MERGE)", "$1 in or after WITH"),
            new Rule("^SELECT .*»INTO", "SELECT INTO"),
            new Rule("^CREATE .*»(?:CONSTRAINT \\S+ )?(CHECK|REFERENCES|UNIQUE|FOREIGN KEY)", "the constraint $1"),
            new Rule(
                    "^CREATE .*»(GENERATED|INCLUDE|INHERITS|LIKE|COLLATE|PARTITION BY|PARTITION OF|TABLESPACE)",
                    "$1 in a definition"),
            new Rule("»?WITH »?(NO DATA|DATA|(?:LOCAL |CASCADED )?CHECK OPTION)(?= $)", "WITH $1"),
            new Rule("(?:»FOR |FOR »)(UPDATE|SHARE|NO KEY UPDATE|KEY SHARE)", "FOR $1"),
            new Rule("WHERE CURRENT »OF", "WHERE CURRENT OF"),
            new Rule("ON CONFLICT \\( .*\\) »WHERE", "ON CONFLICT with an index predicate"),
            new Rule("»OVERRIDING (SYSTEM|USER) VALUE", "OVERRIDING $1 VALUE"),
            new Rule("»(TABLESAMPLE|EXCLUDE|VARIADIC|ONLY|DEFERRABLE)", "$1"),
            new Rule("VARIADIC »\\S+", "VARIADIC"),
            new Rule("»?ROWS »?FROM \\(", "ROWS FROM"),
            new Rule("\\) »(SEARCH|CYCLE)", "$1 in WITH RECURSIVE"),
            new Rule("^CREATE (?:OR REPLACE )?VIEW " + NAME + "»WITH", "WITH on a plain view"),
            new Rule("^CREATE INDEX .*\\) »WITH", "WITH on an index"),
            new Rule("»\\w+_OPS", "an operator class"),
            new Rule("RETURNING »WITH", "RETURNING WITH"),
            new Rule("USING \\( [^()]* \\) »AS", "an alias after USING"),
            new Rule("AT »LOCAL", "AT LOCAL"),
            new Rule("(?:\\?|AS) \\w+ »ARRAY", "ARRAY in a type name, in place of [],"),
            new Rule("(TIME|TIMESTAMP|TIMESTAMPTZ|INTERVAL) \\( \\d \\) »\\?", "a $1 constant with a precision"),
            new Rule(
                    "(JSON_(?:ARRAY|ARRAYAGG|EXISTS|OBJECT|OBJECTAGG|QUERY|TABLE|VALUE)|XML(?:ELEMENT|FOREST|PARSE|TABLE)) \\( .*»\\S+",
                    "$1"),
            new Rule("»AND (?:NO )?CHAIN", "AND CHAIN"),
            new Rule("GROUP BY »(DISTINCT|ALL)", "GROUP BY $1"),
            new Rule("»USING [<>]", "ORDER BY ... USING"),
            new Rule("IS (?:NOT )?»(JSON|DOCUMENT|NORMALIZED)", "IS $1"),
            new Rule("(?:YEAR|DAY|HOUR|MINUTE) »TO (?:MONTH|HOUR|MINUTE|SECOND)", "an interval with a range of fields"),
            new Rule("(CURRENT_TIME|CURRENT_TIMESTAMP|LOCALTIME|LOCALTIMESTAMP) »\\(", "$1 with a precision"),
            new Rule("ARRAY \\[ »\\[|\\[ \\] \\[ »\\]|\\[ \\] »\\[", "an array of several dimensions"));

    private OtherSyntax() {}

    /** @param error the index of the token at which the parser stopped */
    static Optional<String> feature(List<Token> tokens, int error) {
        int from = Math.max(CONTEXT, error - CONTEXT);
        String text = text(tokens, 0, CONTEXT, error)
                + (from > CONTEXT ? "… " : "")
                + text(tokens, from, error + CONTEXT, error);
        for (Rule rule : RULES) {
            Matcher match = rule.pattern.matcher(text);
            if (match.find()) {
                StringBuilder replaced = new StringBuilder();
                match.appendReplacement(replaced, rule.feature);
                return Optional.of(replaced.substring(match.start()));
            }
        }
        return Optional.empty();
    }

    /** Whether the parser stopped at ksqlDB's clause for a continuous query. */
    static boolean isEmitChanges(List<Token> tokens, int error) {
        return text(tokens, Math.max(0, error - 1), error + 2, error).matches(".*(»EMIT |EMIT »)CHANGES .*");
    }

    private static String text(List<Token> tokens, int from, int to, int error) {
        return tokens.stream()
                .filter(token -> token.getType() != Token.EOF)
                .skip(from)
                .limit(to - from)
                .map(token -> (token.getTokenIndex() == error ? "»" : "") + word(token) + " ")
                .collect(Collectors.joining());
    }

    /** Strings and quoted names must not pass for keywords. */
    private static String word(Token token) {
        return token.getText().matches("\\w{1,32}|\\p{Punct}") ? Identifiers.upperCase(token.getText()) : "?";
    }
}
