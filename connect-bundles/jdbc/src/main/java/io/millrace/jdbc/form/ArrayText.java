package io.millrace.jdbc.form;

import java.util.ArrayList;
import java.util.List;

/** Parses PostgreSQL's text format for arrays and {@code hstore}. */
final class ArrayText {

    private ArrayText() {}

    /** @return the elements, null for NULL; null if a list cannot represent the array (nested, or not 1-based) */
    static List<String> elements(String text) {
        if (text.startsWith("{{") || text.startsWith("[")) {
            return null;
        }
        List<String> elements = new ArrayList<>();
        int position = 1;
        while (position < text.length() - 1) {
            StringBuilder element = new StringBuilder();
            boolean quoted = text.charAt(position) == '"';
            if (quoted) {
                for (position++; text.charAt(position) != '"'; position++) {
                    if (text.charAt(position) == '\\') {
                        position++;
                    }
                    element.append(text.charAt(position));
                }
                position++;
            } else {
                for (; text.charAt(position) != ',' && position < text.length() - 1; position++) {
                    element.append(text.charAt(position));
                }
            }
            elements.add(!quoted && element.toString().equals("NULL") ? null : element.toString());
            // The comma.
            position++;
        }
        return elements;
    }

    /** Converts an {@code hstore} to JSON. Both quote and escape alike, but JSON also escapes control characters. */
    static String json(String hstore) {
        StringBuilder json = new StringBuilder("{");
        boolean quoted = false;
        for (int i = 0; i < hstore.length(); i++) {
            char c = hstore.charAt(i);
            if (c == '\\') {
                json.append(c).append(hstore.charAt(++i));
            } else if (c == '"') {
                quoted = !quoted;
                json.append(c);
            } else if (quoted) {
                json.append(c < ' ' ? "\\u%04x".formatted((int) c) : Character.toString(c));
            } else if (c == '=') {
                json.append(':');
                i++;
            } else if (c == 'N') {
                json.append("null");
                i += "NULL".length() - 1;
            } else if (c == ',') {
                json.append(c);
            }
        }
        return json.append('}').toString();
    }
}
