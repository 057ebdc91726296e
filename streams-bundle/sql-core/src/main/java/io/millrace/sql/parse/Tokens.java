package io.millrace.sql.parse;

import io.millrace.sql.ast.Expression;
import io.millrace.sql.ast.From;
import io.millrace.sql.grammar.SqlLexer;
import io.millrace.sql.grammar.SqlParser.ConstantTypeContext;
import io.millrace.sql.grammar.SqlParser.NameListContext;
import io.millrace.sql.grammar.SqlParser.QualifiedNameContext;
import io.millrace.sql.grammar.SqlParser.StringContext;
import io.millrace.sql.grammar.SqlParser.TypeNameContext;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.NearestName;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import io.millrace.sql.type.SqlType.Kind;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.antlr.v4.runtime.ParserRuleContext;
import org.antlr.v4.runtime.Token;
import org.antlr.v4.runtime.tree.ParseTree;

/** Reads names, strings and types from the parse tree. */
final class Tokens {

    /** The longest name that a topic can have. */
    private static final int MAX_NAME_LENGTH = 249;

    /** PostgreSQL has them. */
    private static final Pattern OTHER_TYPES =
            Pattern.compile("(small|big)?serial[248]?|character|bpchar|bit|varbit|money|xml"
                    + "|timetz|time with time zone|inet|cidr|macaddr8?|tsvector|tsquery|(int4|int8|num|ts|tstz|date)(multi)?range"
                    + "|point|line|lseg|box|path|polygon|circle|pg_lsn|jsonpath");

    private static final Pattern ESCAPE = Pattern.compile(
            "''|\\\\(?:([0-7]{1,3})|x(\\p{XDigit}{1,2})|u(\\p{XDigit}{4})|U(\\p{XDigit}{8})|(.))", Pattern.DOTALL);

    private Tokens() {}

    static int position(Token token) {
        return Math.max(0, token.getStartIndex()) + 1;
    }

    static int position(ParserRuleContext context) {
        return position(context.getStart());
    }

    /** Returns the text as it was written, with its spaces and comments. */
    static String source(ParserRuleContext context) {
        return context.getStart()
                .getInputStream()
                .getText(org.antlr.v4.runtime.misc.Interval.of(
                        context.getStart().getStartIndex(), context.getStop().getStopIndex()));
    }

    /** Returns null for null. */
    static String name(ParserRuleContext context) {
        if (context == null) {
            return null;
        }
        String text = context.getText();
        if (text.length() > MAX_NAME_LENGTH) {
            throw SqlState.NAME_TOO_LONG.error(
                    "a name has more than " + MAX_NAME_LENGTH + " characters", position(context));
        }
        return text.startsWith("\"")
                ? text.substring(1, text.length() - 1).replace("\"\"", "\"")
                : Identifiers.lowerCase(text);
    }

    /** Returns no names for null. */
    static List<String> names(NameListContext context) {
        return context == null
                ? List.of()
                : context.name().stream().map(Tokens::name).toList();
    }

    static List<String> parts(QualifiedNameContext context) {
        return Stream.concat(Stream.of(context.name()), context.label().stream())
                .map(Tokens::name)
                .toList();
    }

    static From.Table table(QualifiedNameContext context, Expression asOf, From.Alias alias) {
        List<String> parts = parts(context);
        if (parts.size() > 2) {
            throw SqlState.FEATURE_NOT_SUPPORTED.error(
                    "a name has more than two parts; put a topic's name in double quotes, as in \""
                            + String.join(".", parts) + "\"",
                    position(context));
        }
        return new From.Table(
                parts.size() == 2 ? parts.getFirst() : null, parts.getLast(), asOf, alias, position(context));
    }

    /** Returns the name of a built-in function, type or collation, which may be qualified with a system schema. */
    static String builtInName(QualifiedNameContext context) {
        List<String> parts = parts(context);
        boolean system = parts.size() == 2
                && (parts.getFirst().equals("pg_catalog") || parts.getFirst().equals("information_schema"));
        return system ? parts.getLast() : String.join(".", parts);
    }

    /** Returns null for null. */
    static String string(StringContext context) {
        if (context == null) {
            return null;
        }
        String text = context.getText();
        if (context.STRING() != null) {
            return text.substring(1, text.length() - 1).replace("''", "'");
        }
        if (context.DOLLAR_STRING() != null) {
            int delimiter = text.indexOf('$', 1) + 1;
            return text.substring(delimiter, text.length() - delimiter);
        }
        return ESCAPE.matcher(text.substring(2, text.length() - 1))
                .replaceAll(match -> Matcher.quoteReplacement(unescape(match, position(context))));
    }

    private static String unescape(java.util.regex.MatchResult match, int position) {
        if (match.group().equals("''")) {
            return "'";
        }
        String other = match.group(5);
        if (other != null && !other.equalsIgnoreCase("u")) {
            return "bfnrtv".contains(other) ? String.valueOf("\b\f\n\r\t\013".charAt("bfnrtv".indexOf(other))) : other;
        }
        boolean unicode = match.group(3) != null || match.group(4) != null;
        long code = other != null
                ? 0
                : match.group(1) != null
                        ? Long.parseLong(match.group(1), 8)
                        : Long.parseLong(match.group().substring(2), 16);
        if (code == 0
                || code > (unicode ? Character.MAX_CODE_POINT : 127)
                || (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE)) {
            throw SqlState.INVALID_ESCAPE_SEQUENCE.error(
                    "an escape in this string is not one whole character", position);
        }
        return Character.toString((int) code);
    }

    static SqlType type(ConstantTypeContext context) {
        String name = context.name() != null
                ? name(context.name())
                : context.children.stream()
                        .map(ParseTree::getText)
                        .map(Identifiers::lowerCase)
                        .collect(Collectors.joining(" "));
        return baseType(name, context);
    }

    static SqlType type(TypeNameContext context) {
        String name = context.qualifiedName() != null
                ? builtInName(context.qualifiedName())
                : context.DOUBLE() != null ? "float8" : "varchar";
        if (context.ZONE() != null) {
            name += context.WITH() != null ? " with time zone" : " without time zone";
        }
        SqlType type = baseType(name, context);
        if (!context.NUMBER().isEmpty()) {
            type = constrain(type, name, context);
        }
        return context.array != null ? type.arrayOf() : type;
    }

    private static SqlType baseType(String name, ParserRuleContext context) {
        // Without quotes, char means the blank-padded type.
        boolean padded = name.equals("char") && context.getStart().getType() == SqlLexer.CHAR;
        if (padded || OTHER_TYPES.matcher(name).matches()) {
            throw SqlException.unsupported("the type " + name).at(position(context));
        }
        return SqlType.named(name)
                .filter(type -> !type.is(Kind.UNKNOWN) && !type.is(Kind.RECORD))
                .orElseThrow(() -> SqlState.UNDEFINED_OBJECT.error(
                        "type \"" + name + "\" does not exist" + NearestName.hint(name, SqlType.names()),
                        position(context)));
    }

    private static SqlType constrain(SqlType type, String name, TypeNameContext context) {
        int[] limits = context.NUMBER().stream()
                .map(ParseTree::getText)
                .mapToInt(text -> text.matches("\\d{1,8}") ? Integer.parseInt(text) : -1)
                .toArray();
        int precision = limits[0];
        if (name.equals("float") && limits.length == 1 && precision >= 1 && precision <= 53) {
            return precision <= 24 ? SqlType.FLOAT4 : SqlType.FLOAT8;
        }
        int scale = limits.length > 1 ? limits[1] : 0;
        boolean valid = switch (type.kind()) {
            case NUMERIC -> precision >= 1 && precision <= 1000 && scale >= 0 && scale <= 1000;
            case VARCHAR -> limits.length == 1 && precision >= 1 && precision <= 10 << 20;
            case TIME, TIMESTAMP, TIMESTAMPTZ -> limits.length == 1 && precision >= 0 && precision <= 6;
            default -> false;
        };
        if (!valid) {
            throw SqlState.INVALID_PARAMETER_VALUE.error(
                    "invalid precision for type " + type.sqlName(), position(context));
        }
        return new SqlType(type.kind(), false, precision, scale);
    }
}
