package io.millrace.api.text;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A line of a stored format with named fields: {@code kind name=value ...}. In a value, spaces, line ends and the
 * percent sign are percent-encoded. The getters throw {@link IllegalArgumentException} for a missing or malformed field.
 */
public record FieldLine(String kind, Map<String, String> fields) {

    public FieldLine(String kind) {
        this(kind, new LinkedHashMap<>());
    }

    public static FieldLine parse(String text) {
        String[] words = text.split(" ", -1);
        FieldLine line = new FieldLine(words[0]);
        for (int i = 1; i < words.length; i++) {
            int equals = words[i].indexOf('=');
            if (equals > 0) {
                line.with(words[i].substring(0, equals), decode(words[i].substring(equals + 1)));
            }
        }
        return line;
    }

    /** Adds a field to this line, and returns it. */
    public FieldLine with(String name, Object value) {
        fields.put(name, value.toString());
        return this;
    }

    public String text(String name) {
        String value = fields.get(name);
        if (value == null) {
            throw new IllegalArgumentException("the field " + name + " is missing");
        }
        return value;
    }

    public long getLong(String name) {
        return Long.parseLong(text(name));
    }

    public int getInt(String name) {
        return Integer.parseInt(text(name));
    }

    /** Returns the line without its end. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder(kind);
        fields.forEach(
                (name, value) -> text.append(' ').append(name).append('=').append(encode(value)));
        return text.toString();
    }

    private static String encode(String value) {
        return value.replace("%", "%25")
                .replace(" ", "%20")
                .replace("\n", "%0A")
                .replace("\r", "%0D");
    }

    private static String decode(String value) {
        return value.replace("%0D", "\r")
                .replace("%0A", "\n")
                .replace("%20", " ")
                .replace("%25", "%");
    }
}
