package io.millrace.api.text;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A file that people write: configuration, a secret, the JSON of a connector or job. Immutable.
 *
 * <p>Whatever an editor, a shell or another system saved is read: UTF-8, UTF-16 and UTF-32, each with a byte-order mark or without, and
 * Windows-1252 with Latin-1 in it. No bytes are refused. Line ends stay as they are.
 *
 * @param content without byte-order marks
 * @param isUnicode false if some line is in none of Unicode's encodings. It was taken for Windows-1252 then, so letters of other code pages are
 *        wrong in it: whoever depends on them should tell the user to save the file as UTF-8
 */
public record TextFile(String content, boolean isUnicode) {

    private static final Pattern BROKEN_ESCAPE = Pattern.compile("(?<!\\\\)(?:\\\\\\\\)*(\\\\u(?![0-9A-Fa-f]{4})\\S{0,8})");
    private static final Pattern LINE_END = Pattern.compile("\r\n|\r|\n");

    /** Blocks. */
    public static TextFile read(Path file) throws IOException {
        return of(Files.readAllBytes(file));
    }

    /** @param bytes of a whole file */
    public static TextFile of(byte[] bytes) {
        return Encoding.decode(bytes);
    }

    /**
     * The entries of a properties file as {@link Properties} reads it, escapes with backslashes included.
     *
     * @return in the file's order; of a key that is there twice the last value
     * @throws IllegalArgumentException for an escape that is none, naming the line and the mend
     */
    public Map<String, String> properties() {
        Map<String, String> entries = new LinkedHashMap<>();
        Properties parser = new Properties() {
            @Override
            public synchronized Object put(Object key, Object value) {
                return entries.put((String) key, (String) value);
            }
        };
        try {
            parser.load(new StringReader(content));
        } catch (IOException impossible) {
            throw new IllegalStateException(impossible);
        } catch (IllegalArgumentException broken) {
            throw new IllegalArgumentException(brokenEscape(), broken);
        }
        return entries;
    }

    private String brokenEscape() {
        String[] lines = LINE_END.split(content, -1);
        for (int i = 0; i < lines.length; i++) {
            Matcher escape = BROKEN_ESCAPE.matcher(lines[i]);
            if (!lines[i].stripLeading().matches("[#!].*") && escape.find()) {
                return "line " + (i + 1) + ": " + escape.group(1) + " is not a valid escape; write a backslash as \\\\";
            }
        }
        return "a \\u is not followed by four hexadecimal digits; write a backslash as \\\\";
    }
}
