package io.millrace.sql.type;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Quotes names and strings for use in SQL text. */
public final class Identifiers {

    private static final Pattern PLAIN = Pattern.compile("[a-z_][a-z0-9_]*");
    /** The keywords that PostgreSQL restricts in any way. */
    private static final Set<String> KEYWORDS = Set.of("""
        all analyse analyze and any array as asc asymmetric authorization between bigint binary bit boolean both case cast
        char character check coalesce collate collation column concurrently constraint create cross current_catalog
        current_date current_role current_schema current_time current_timestamp current_user dec decimal default
        deferrable desc distinct do else end except exists extract false fetch float for foreign freeze from full grant
        greatest group grouping having ilike in initially inner inout int integer intersect interval into is isnull join
        json lateral leading least left like limit localtime localtimestamp national natural nchar none normalize not
        notnull null nullif numeric offset on only or order out outer overlaps overlay placing position precision primary
        real references returning right row select session_user setof similar smallint some substring symmetric
        system_user table tablesample then time timestamp to trailing treat trim true union unique user using values
        varchar variadic verbose when where window with\
        """.split("\\s"));

    private Identifiers() {}

    /** Returns the name, in double quotes if it needs them. */
    public static String quote(String name) {
        return PLAIN.matcher(name).matches() && !KEYWORDS.contains(name)
                ? name
                : '"' + name.replace("\"", "\"\"") + '"';
    }

    public static List<String> keywords() {
        return KEYWORDS.stream().sorted().toList();
    }

    public static String quoteLiteral(String text) {
        return (text.contains("\\") ? "E'" : "'") + text.replace("\\", "\\\\").replace("'", "''") + "'";
    }

    /** Splits a qualified name at its dots, removes quotes, and folds unquoted parts to lower case. */
    public static List<String> split(String qualified) {
        List<String> parts = new ArrayList<>();
        Matcher part = Pattern.compile("\\s*+(?:\"((?:[^\"]++|\"\")++)\"|([^\\s.\"\\d][^\\s.\"]*+))\\s*+(?:\\.(?!$)|$)")
                .matcher(qualified);
        int at = 0;
        do {
            if (qualified.length() > 1024
                    || !part.region(at, qualified.length()).lookingAt()) {
                throw SqlState.INVALID_PARAMETER_VALUE.error("string is not a valid identifier: \"" + qualified + "\"");
            }
            parts.add(part.group(1) != null ? part.group(1).replace("\"\"", "\"") : lowerCase(part.group(2)));
            at = part.end();
        } while (at < qualified.length());
        return parts;
    }

    /** Escapes the control characters of a name, with which it could forge a line of a log. */
    public static String printable(String name) {
        StringBuilder text = new StringBuilder();
        name.chars()
                .forEach(unit -> text.append(
                        Character.isISOControl(unit) ? "\\x%02x".formatted(unit) : Character.toString(unit)));
        return text.toString();
    }

    /** Folds only the ASCII letters, as the C locale does. */
    public static String lowerCase(String text) {
        return shift(text, 'A', 'a');
    }

    public static String upperCase(String text) {
        return shift(text, 'a', 'A');
    }

    private static String shift(String text, char from, char to) {
        char[] chars = text.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] >= from && chars[i] < from + 26) {
                chars[i] = (char) (chars[i] - from + to);
            }
        }
        return new String(chars);
    }
}
