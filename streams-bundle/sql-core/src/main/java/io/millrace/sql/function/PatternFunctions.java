package io.millrace.sql.function;

import com.google.re2j.Matcher;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** LIKE, SIMILAR TO and regular expressions. */
final class PatternFunctions {

    private PatternFunctions() {}

    static void declare(Routines routines) {
        test(routines, "~~", in -> like(in, UnaryOperator.identity()));
        test(routines, "~~*", in -> like(in, Identifiers::lowerCase));
        test(routines, "~", in -> regex(in, "", false).isFoundIn(in.text(0)));
        test(routines, "~*", in -> regex(in, "i", false).isFoundIn(in.text(0)));
        routines.binary("like_escape(text,text) text", PatternFunctions::withBackslashEscapes);
        routines.lenient(
                "like_any(text,text[],text) bool",
                in -> in.get(1) == null ? null : likeAny(in.text(0), in.list(1), in.text(2, "~~")));
        routines.strict(
                "substring(text,text) text",
                in -> firstMatch(in, "") instanceof List<?> groups ? groups.getFirst() : null);
        // Declared so that untyped constants choose this overload, as in PostgreSQL.
        routines.strict("substring(text,text,text) text", _ -> {
            throw SqlException.unsupported("substring with a SIMILAR TO pattern");
        });
        for (String flags : List.of(") ", ",text) ")) {
            routines.strict(
                    "similar_to_escape(text" + flags + "text", in -> similarToRegex(in.text(0), in.text(1, "\\")));
            routines.strict(
                    "regexp_like(text,text" + flags + "bool",
                    in -> regex(in, in.text(2, ""), false).isFoundIn(in.text(0)));
            routines.strict("regexp_match(text,text" + flags + "text[]", in -> firstMatch(in, in.text(2, "")));
            routines.strict("regexp_matches(text,text" + flags + "setof text[]", in -> matches(in, in.text(2, "")));
            routines.strict("regexp_replace(text,text,text" + flags + "text", in -> replace(in, in.text(3, "")));
            routines.strict("regexp_split_to_array(text,text" + flags + "text[]", PatternFunctions::split);
            routines.strict("regexp_split_to_table(text,text" + flags + "setof text", PatternFunctions::split);
        }
        routines.strict(
                "regexp_count(text,text) int4", in -> (long) matches(in, "g").size());
    }

    private static void test(Routines routines, String name, Predicate<Arguments> test) {
        routines.strict(name + "(text,text) bool", test::test);
        routines.strict("!" + name + "(text,text) bool", in -> !test.test(in));
    }

    private static boolean like(Arguments in, UnaryOperator<String> fold) {
        return in.cached(LikePattern.class, List.of(in.text(1)), () -> new LikePattern(fold.apply(in.text(1))))
                .matches(fold.apply(in.text(0)));
    }

    /** @param operator one of the four LIKE operators */
    private static Object likeAny(String text, List<?> patterns, String operator) {
        if (operator == null) {
            return null;
        }
        UnaryOperator<String> fold = operator.endsWith("*") ? Identifiers::lowerCase : UnaryOperator.identity();
        Object result = false;
        for (Object pattern : patterns) {
            Checkpoint.pass();
            if (text == null || pattern == null) {
                result = null;
            } else if (new LikePattern(fold.apply((String) pattern)).matches(fold.apply(text))
                    != operator.startsWith("!")) {
                return true;
            }
        }
        return result;
    }

    private static int escapeCharacter(String escape) {
        if (escape.codePointCount(0, escape.length()) > 1) {
            throw SqlState.INVALID_ESCAPE_SEQUENCE.error("invalid escape string: it must be empty or one character");
        }
        return escape.isEmpty() ? -1 : escape.codePointAt(0);
    }

    private static String withBackslashEscapes(String pattern, String escape) {
        int marker = escapeCharacter(escape);
        StringBuilder out = new StringBuilder();
        boolean escaped = false;
        for (int c : pattern.codePoints().toArray()) {
            boolean isMarker = c == marker && !escaped;
            if (isMarker || (c == '\\' && !escaped)) {
                out.append('\\');
            }
            if (!isMarker) {
                out.appendCodePoint(c);
            }
            escaped = isMarker;
        }
        return out.toString();
    }

    private static String similarToRegex(String pattern, String escape) {
        int marker = escapeCharacter(escape);
        StringBuilder out = new StringBuilder("^(?:");
        boolean escaped = false;
        boolean inBrackets = false;
        for (int c : pattern.codePoints().toArray()) {
            if ((escaped && c == '"') || (inBrackets && c == '[')) {
                throw SqlException.unsupported("this SIMILAR TO pattern");
            }
            if (escaped) {
                out.append('\\').appendCodePoint(c);
            } else if (c != marker) {
                out.append(
                        switch (inBrackets && c != '\\' ? 0 : c) {
                            case '%' -> ".*";
                            case '_' -> ".";
                            case '(' -> "(?:";
                            case '\\', '.', '^', '$' -> "\\" + (char) c;
                            default -> Character.toString(c);
                        });
                inBrackets = inBrackets ? c != ']' : c == '[';
            }
            escaped = !escaped && c == marker;
        }
        return out.append(")$").toString();
    }

    private static RegularExpression regex(Arguments in, String flags, boolean allowsGlobal) {
        return in.cached(RegularExpression.class, List.of(in.text(1), flags), () -> {
            if (!flags.matches("[gic]*")) {
                throw SqlException.unsupported("a regular expression flag other than g, i and c");
            }
            if (flags.contains("g") && !allowsGlobal) {
                throw SqlState.INVALID_PARAMETER_VALUE.error("this function does not support the \"global\" option");
            }
            return new RegularExpression(in.text(1), flags.lastIndexOf('i') > flags.lastIndexOf('c'));
        });
    }

    private static Object firstMatch(Arguments in, String flags) {
        return regex(in, flags, false).firstMatch(in.text(0));
    }

    /** Finds the next match. After an empty one, the search skips a whole code point. */
    private static boolean findNext(Matcher match, String text) {
        if (match.start() < match.end()) {
            return match.find(match.end());
        }
        return match.end() < text.length() && match.find(text.offsetByCodePoints(match.end(), 1));
    }

    private static List<Object> matches(Arguments in, String flags) {
        Matcher match = regex(in, flags, true).matcher(in.text(0));
        List<Object> matches = new ArrayList<>();
        for (boolean found = match.find(); found; found = flags.contains("g") && findNext(match, in.text(0))) {
            matches.add(RegularExpression.groups(match));
            ArrayFunctions.checkSize(matches.size());
        }
        return matches;
    }

    private static String replace(Arguments in, String flags) {
        String text = in.text(0);
        Matcher match = regex(in, flags, true).matcher(text);
        StringBuilder out = new StringBuilder();
        int copied = 0;
        for (boolean found = match.find(); found; found = flags.contains("g") && findNext(match, text)) {
            substitute(in.text(2), match, out.append(text, copied, match.start()));
            copied = match.end();
        }
        return out.append(text, copied, text.length()).toString();
    }

    private static void substitute(String template, Matcher match, StringBuilder out) {
        Checkpoint.pass();
        int at = 0;
        while (at < template.length()) {
            char c = template.charAt(at++);
            int group = c == '\\' && at < template.length() ? "&123456789\\".indexOf(template.charAt(at)) : -1;
            at += group < 0 ? 0 : 1;
            if (group < 0 || group > 9) {
                out.append(c);
            } else if (group <= match.groupCount() && match.group(group) != null) {
                out.append(match.group(group));
            }
            Values.checkLength(out.length());
        }
    }

    private static List<String> split(Arguments in) {
        String text = in.text(0);
        Matcher match = regex(in, in.text(2, ""), false).matcher(text);
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (boolean found = match.find(); found; found = findNext(match, text)) {
            // An empty match does not count at either end or directly after another match.
            if (match.start() < text.length() && match.end() > start) {
                parts.add(text.substring(start, match.start()));
                ArrayFunctions.checkSize(parts.size());
                start = match.end();
            }
        }
        parts.add(text.substring(start));
        return parts;
    }
}
