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
        int at = 1;
        while (at < text.length() - 1) {
            StringBuilder element = new StringBuilder();
            boolean quoted = text.charAt(at) == '"';
            if (quoted) {
                for (at++; text.charAt(at) != '"'; at++) {
                    if (text.charAt(at) == '\\') {
                        at++;
                    }
                    element.append(text.charAt(at));
                }
                at++;
            } else {
                for (; text.charAt(at) != ',' && at < text.length() - 1; at++) {
                    element.append(text.charAt(at));
                }
            }
            elements.add(!quoted && element.toString().equals("NULL") ? null : element.toString());
            // The comma.
            at++;
        }
        return elements;
    }

    /** Converts an {@code hstore} to JSON. Both quote and escape alike, but JSON also escapes control characters. */
    static String json(String hstore) {
        StringBuilder json = new StringBuilder("{");
        boolean quoted = false;
        for (int i = 0; i < hstore.length(); i++) {
            char letter = hstore.charAt(i);
            if (letter == '\\') {
                json.append(letter).append(hstore.charAt(++i));
            } else if (letter == '"') {
                quoted = !quoted;
                json.append(letter);
            } else if (quoted) {
                json.append(letter < ' ' ? "\\u%04x".formatted((int) letter) : Character.toString(letter));
            } else if (letter == '=') {
                json.append(':');
                i++;
            } else if (letter == 'N') {
                json.append("null");
                i += "NULL".length() - 1;
            } else if (letter == ',') {
                json.append(letter);
            }
        }
        return json.append('}').toString();
    }
}
