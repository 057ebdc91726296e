package io.millrace.sql.function;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Identifiers;
import io.millrace.sql.type.Numbers;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType.Kind;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** String functions. They count code points, and follow the C locale. */
final class TextFunctions {

    private TextFunctions() {}

    static void declare(Routines routines) {
        routines.binary("||(text,text) text", TextFunctions::concat);
        routines.unary("length,char_length,character_length(text) int4", (String a) -> length(a));
        routines.unary("octet_length(text) int4", (String a) -> (long) a.getBytes(UTF_8).length);
        routines.unary("bit_length(text) int4", (String a) -> 8L * a.getBytes(UTF_8).length);
        routines.unary("lower(text) text", Identifiers::lowerCase);
        routines.unary("upper(text) text", Identifiers::upperCase);
        routines.unary("initcap(text) text", TextFunctions::capitalize);
        routines.unary(
                "reverse(text) text",
                (String a) -> new StringBuilder(a).reverse().toString());
        routines.unary("ascii(text) int4", (String a) -> a.isEmpty() ? 0L : (long) a.codePointAt(0));
        routines.unary("chr(int4) text", TextFunctions::character);
        routines.binary("left(text,int4) text", (String a, Long n) -> left(a, n < 0 ? length(a) + n : n));
        routines.binary(
                "right(text,int4) text", (String a, Long n) -> a.substring(offset(a, n < 0 ? -n : length(a) - n)));
        routines.binary("substr,substring(text,int4) text", (String a, Long from) -> a.substring(offset(a, from - 1)));
        routines.strict(
                "substr,substring(text,int4,int4) text", in -> substring(in.text(0), in.integer(1), in.integer(2)));
        routines.strict("overlay(text,text,int4) text", in -> overlay(in, length(in.text(1))));
        routines.strict("overlay(text,text,int4,int4) text", in -> overlay(in, in.integer(3)));
        routines.binary("strpos,position(text,text) int4", TextFunctions::position);
        routines.binary("starts_with,^@(text,text) bool", (String a, String b) -> a.startsWith(b));
        routines.binary("repeat(text,int4) text", TextFunctions::repeat);
        routines.strict("replace(text,text,text) text", in -> replace(in.text(0), in.text(1), in.text(2)));
        routines.strict("translate(text,text,text) text", in -> translate(in.text(0), in.text(1), in.text(2)));
        routines.strict("split_part(text,text,int4) text", in -> splitPart(in.text(0), in.text(1), in.integer(2)));
        for (String optional : List.of(") ", ",text) ")) {
            routines.strict("btrim(text" + optional + "text", in -> trim(in, true, true));
            routines.strict("ltrim(text" + optional + "text", in -> trim(in, true, false));
            routines.strict("rtrim(text" + optional + "text", in -> trim(in, false, true));
            routines.strict(
                    "lpad(text,int4" + optional + "text", in -> concat(padding(in), left(in.text(0), in.integer(1))));
            routines.strict(
                    "rpad(text,int4" + optional + "text", in -> concat(left(in.text(0), in.integer(1)), padding(in)));
            routines.lenient("string_to_array(text,text" + optional + "text[]", TextFunctions::toArray);
            routines.lenient("string_to_table(text,text" + optional + "setof text", TextFunctions::toArray);
        }
        routines.lenient("concat(any...,zone) text", in -> join(in, "", 0));
        routines.lenient("concat_ws(text,any...,zone) text", in -> in.get(0) == null ? null : join(in, in.text(0), 1));
        routines.lenient("format(text,zone) text", TextFunctions::format);
        routines.lenient("format(text,any...,zone) text", TextFunctions::format);
        routines.unary("quote_ident(text) text", Identifiers::quote);
        routines.unary("quote_literal(text) text", Identifiers::quoteLiteral);
        routines.lenient(
                "quote_nullable(text) text", in -> in.get(0) == null ? "NULL" : Identifiers.quoteLiteral(in.text(0)));
        routines.unary("parse_ident(text) text[]", Identifiers::split);
    }

    static String concat(String left, String right) {
        Values.checkLength((long) left.length() + right.length());
        return left + right;
    }

    private static long length(String text) {
        return text.codePointCount(0, text.length());
    }

    private static long position(String text, String part) {
        int at = Checkpoint.indexOf(text, part, 0);
        return at < 0 ? 0 : text.codePointCount(0, at) + 1;
    }

    /** Returns the index after a number of code points, limited to the text. */
    private static int offset(String text, long count) {
        return text.offsetByCodePoints(0, (int) Math.clamp(count, 0L, length(text)));
    }

    static String left(String text, long count) {
        return text.substring(0, offset(text, count));
    }

    private static String substring(String text, long from, long count) {
        if (count < 0) {
            throw negativeLength();
        }
        return text.substring(offset(text, from - 1), offset(text, from - 1 + count));
    }

    static SqlException negativeLength() {
        return SqlState.SUBSTRING_ERROR.error("negative substring length not allowed");
    }

    private static String overlay(Arguments in, long count) {
        String before = substring(in.text(0), 1, in.integer(2) - 1);
        long end = Numbers.checkRange(in.integer(2) + count, Kind.INT4);
        return concat(before + in.text(1), in.text(0).substring(offset(in.text(0), end - 1)));
    }

    private static String capitalize(String text) {
        StringBuilder out = new StringBuilder(Identifiers.lowerCase(text));
        boolean inWord = false;
        for (int i = 0; i < out.length(); i++) {
            char c = out.charAt(i);
            if (!inWord && c < 128) {
                out.setCharAt(i, Character.toUpperCase(c));
            }
            inWord = c < 128 && Character.isLetterOrDigit(c);
        }
        return out.toString();
    }

    private static String character(Long code) {
        if (code < 0) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("character number must be positive");
        }
        if (code == 0
                || code > Character.MAX_CODE_POINT
                || (code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE)) {
            throw SqlState.PROGRAM_LIMIT_EXCEEDED.error("requested character not valid for encoding: " + code);
        }
        return Character.toString(code.intValue());
    }

    private static String repeat(String text, Long count) {
        Values.checkLength(text.length() * count);
        return text.repeat(Math.max(0, count.intValue()));
    }

    /** Splits at each delimiter. An empty delimiter does not split. */
    private static List<String> split(String text, String delimiter) {
        List<String> parts = new ArrayList<>();
        int start = 0;
        for (int at = Checkpoint.indexOf(text, delimiter, 0);
                at >= 0 && !delimiter.isEmpty();
                at = Checkpoint.indexOf(text, delimiter, start)) {
            parts.add(text.substring(start, at));
            ArrayFunctions.checkSize(parts.size());
            start = at + delimiter.length();
        }
        parts.add(text.substring(start));
        return parts;
    }

    private static String replace(String text, String from, String to) {
        List<String> parts = split(text, from);
        Values.checkLength(text.length() + (parts.size() - 1L) * (to.length() - from.length()));
        return String.join(to, parts);
    }

    private static String splitPart(String text, String delimiter, long position) {
        if (position == 0) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("field position must not be zero");
        }
        if (position > 0 && !delimiter.isEmpty()) {
            return partFromStart(text, delimiter, position);
        }
        List<String> parts = split(text, delimiter);
        long index = position > 0 ? position - 1 : parts.size() + position;
        return index >= 0 && index < parts.size() ? parts.get((int) index) : "";
    }

    private static String partFromStart(String text, String delimiter, long position) {
        int start = 0;
        int end = Checkpoint.indexOf(text, delimiter, 0);
        for (long part = 1; part < position; part++) {
            if (end < 0) {
                return "";
            }
            start = end + delimiter.length();
            end = Checkpoint.indexOf(text, delimiter, start);
        }
        return text.substring(start, end < 0 ? text.length() : end);
    }

    private static Object toArray(Arguments in) {
        if (in.get(0) == null || in.text(0).isEmpty()) {
            return in.get(0) == null ? null : List.of();
        }
        if (in.get(1) == null) {
            ArrayFunctions.checkSize(in.text(0).length());
        }
        List<String> parts = in.get(1) == null
                ? in.text(0).codePoints().mapToObj(Character::toString).toList()
                : split(in.text(0), in.text(1));
        return Exprs.map(parts, part -> part.equals(in.text(2, null)) ? null : part);
    }

    private static String translate(String text, String from, String to) {
        int[] sources = from.codePoints().toArray();
        int[] targets = to.codePoints().toArray();
        Map<Integer, String> replacements = new HashMap<>();
        for (int i = 0; i < sources.length; i++) {
            replacements.putIfAbsent(sources[i], i < targets.length ? Character.toString(targets[i]) : "");
        }
        StringBuilder out = new StringBuilder();
        text.codePoints().forEach(c -> out.append(replacements.getOrDefault(c, Character.toString(c))));
        return out.toString();
    }

    private static String trim(Arguments in, boolean leading, boolean trailing) {
        String text = in.text(0);
        String characters = in.text(1, " ");
        int start = 0;
        int end = text.length();
        while (leading && start < end && has(characters, text.codePointAt(start))) {
            start = text.offsetByCodePoints(start, 1);
        }
        while (trailing && start < end && has(characters, text.codePointBefore(end))) {
            end = text.offsetByCodePoints(end, -1);
        }
        return text.substring(start, end);
    }

    private static boolean has(String characters, int codePoint) {
        int index = characters.indexOf(codePoint);
        if (index > 0) {
            Checkpoint.pass();
        }
        return index >= 0;
    }

    private static String padding(Arguments in) {
        String fill = in.text(2, " ");
        long missing = in.integer(1) - length(in.text(0));
        Values.checkLength(missing);
        return missing <= 0 || fill.isEmpty() ? "" : left(repeat(fill, Math.ceilDiv(missing, length(fill))), missing);
    }

    private static String join(Arguments in, String separator, int first) {
        StringJoiner out = new StringJoiner(separator);
        for (int i = first; i < in.count(); i++) {
            if (in.get(i) != null) {
                Values.checkLength(out.add(in.format(i)).length());
            }
        }
        return out.toString();
    }

    private static String format(Arguments in) {
        String template = in.text(0);
        if (template == null) {
            return null;
        }
        StringBuilder out = new StringBuilder();
        int argument = 1;
        int at = 0;
        while (at < template.length()) {
            char c = template.charAt(at++);
            if (c != '%' || template.startsWith("%", at)) {
                out.append(c);
                at += c == '%' ? 1 : 0;
            } else {
                Values.checkLength(
                        out.append(formatArgument(in, argument++, at < template.length() ? template.charAt(at++) : ' '))
                                .length());
            }
        }
        return out.toString();
    }

    private static String formatArgument(Arguments in, int index, char specifier) {
        if (Character.isDigit(specifier) || specifier == '-' || specifier == '*') {
            throw SqlException.unsupported("a position or width in format()");
        }
        if ("sIL".indexOf(specifier) < 0) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("unrecognized format() type specifier \"" + specifier + "\"");
        }
        if (index >= in.count()) {
            throw SqlState.INVALID_PARAMETER_VALUE.error("too few arguments for format()");
        }
        if (in.get(index) == null && specifier == 'I') {
            throw SqlState.NULL_VALUE_NOT_ALLOWED.error("null values cannot be formatted as an SQL identifier");
        }
        if (in.get(index) == null) {
            return specifier == 'L' ? "NULL" : "";
        }
        return switch (specifier) {
            case 'I' -> Identifiers.quote(in.format(index));
            case 'L' -> Identifiers.quoteLiteral(in.format(index));
            default -> in.format(index);
        };
    }
}
