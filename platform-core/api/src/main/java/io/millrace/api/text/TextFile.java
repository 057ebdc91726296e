package io.millrace.api.text;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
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
 * Windows-1252 with Latin-1 in it. No bytes are refused. Line ends stay as they are. {@link #readUnicode} refuses instead of guessing.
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
        StringBuilder content = new StringBuilder(bytes.length);
        boolean isUnicode = true;
        try {
            LineReader lines = new LineReader(new ByteArrayInputStream(bytes));
            // By line, since one that was pasted from elsewhere must not spoil the others.
            for (Line line = lines.next(); line != null; line = lines.next()) {
                isUnicode &= line.isUtf8();
                content.append(line.lenientText()).append(line.end());
            }
            return new TextFile(content.toString(), isUnicode);
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        } catch (IllegalArgumentException malformed) {
            return new TextFile(new String(bytes, Encoding.detect(bytes, bytes.length)).replace("\uFEFF", ""), false);
        }
    }

    /**
     * Returns the content of a file in UTF-8, UTF-16 or UTF-32. Blocks.
     *
     * @throws IOException with the file, the line and the fix, if it has another encoding
     */
    public static String readUnicode(Path file) throws IOException {
        try (InputStream input = Files.newInputStream(file)) {
            StringBuilder content = new StringBuilder();
            LineReader lines = new LineReader(input);
            for (Line line = lines.next(); line != null; line = lines.next()) {
                content.append(line.text()).append(line.end());
            }
            return content.toString();
        } catch (IllegalArgumentException e) {
            throw new IOException(file + ": " + e.getMessage(), e);
        }
    }

    /**
     * The entries of a properties file as {@link Properties} reads it, escapes with backslashes included.
     *
     * @return in the file's order; of a key that is there twice the last value
     * @throws IllegalArgumentException for an escape that is none, or a key in UTF-16 within another encoding, naming the line and the mend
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
        if (entries.keySet().stream().anyMatch(key -> key.indexOf(0) >= 0)) {
            throw new IllegalArgumentException("line " + content.substring(0, content.indexOf(0) + 1).lines().count()
                    + " has NUL characters, as if UTF-16 had been appended; save the whole file as UTF-8");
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
