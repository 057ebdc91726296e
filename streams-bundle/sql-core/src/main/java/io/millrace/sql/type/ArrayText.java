package io.millrace.sql.type;

import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.Function;

/** Reads and writes array literals such as <code>{1,"a b",NULL}</code>. */
final class ArrayText {

    private final String text;
    private int at = 1;

    private ArrayText(String text) {
        this.text = text;
    }

    static List<Object> parse(String text, Function<String, Object> parser) {
        ArrayText reader = new ArrayText(Whitespace.trim(text));
        if (reader.text.startsWith("[")) {
            throw SqlException.unsupported("an array with explicit bounds");
        }
        if (!reader.text.startsWith("{")) {
            throw reader.malformed();
        }
        List<Object> elements = new ArrayList<>();
        reader.skipSpace();
        if (reader.peek() == '}') {
            reader.at++;
        } else {
            do {
                String element = reader.element();
                Values.checkLength(16L * elements.size());
                elements.add(element == null ? null : parser.apply(element));
            } while (reader.text.charAt(reader.at++) == ',');
        }
        if (reader.at != reader.text.length()) {
            throw reader.malformed();
        }
        return elements;
    }

    /** Reads up to the comma or brace that ends an element. */
    private String element() {
        skipSpace();
        if (peek() == '{') {
            throw SqlException.unsupported("an array with more than one dimension");
        }
        boolean quoted = peek() == '"';
        boolean escaped = false;
        at += quoted ? 1 : 0;
        StringBuilder out = new StringBuilder();
        int length = 0;
        while (quoted ? peek() != '"' : ",}{\"".indexOf(peek()) < 0) {
            boolean escape = peek() == '\\';
            escaped |= escape;
            at += escape ? 1 : 0;
            out.append(peek());
            if (quoted || escape || !Whitespace.isSpace(peek())) {
                length = out.length();
            }
            at++;
        }
        at += quoted ? 1 : 0;
        skipSpace();
        if ((peek() != ',' && peek() != '}') || (length == 0 && !quoted)) {
            throw malformed();
        }
        String element = out.substring(0, length);
        return !quoted && !escaped && element.equalsIgnoreCase("null") ? null : element;
    }

    private char peek() {
        if (at >= text.length()) {
            throw malformed();
        }
        return text.charAt(at);
    }

    private void skipSpace() {
        while (Whitespace.isSpace(peek())) {
            at++;
        }
    }

    private SqlException malformed() {
        return SqlState.INVALID_TEXT_REPRESENTATION.error("malformed array literal: \"" + text + "\"");
    }

    static String format(List<?> elements, Function<Object, String> formatter) {
        StringJoiner out = new StringJoiner(",", "{", "}");
        for (Object element : elements) {
            out.add(element == null ? "NULL" : quote(formatter.apply(element)));
            Values.checkLength(out.length());
        }
        return out.toString();
    }

    private static String quote(String element) {
        boolean plain = !element.isEmpty()
                && !element.equalsIgnoreCase("null")
                && element.chars().noneMatch(c -> Whitespace.isSpace(c) || "{},\"\\".indexOf(c) >= 0);
        return plain ? element : '"' + element.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
