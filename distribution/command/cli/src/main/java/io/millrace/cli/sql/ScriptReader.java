package io.millrace.cli.sql;

import io.millrace.api.text.Line;
import io.millrace.api.text.LineReader;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Streams a SQL script in parts of about a megabyte. A part is read whole before any of its statements is returned. */
public final class ScriptReader {

    private static final int PART_CHARS = 1 << 20;

    private final LineReader lines;
    private final String name;
    private Script.Statement unfinished;

    /** @param name the input's name in error messages */
    public ScriptReader(InputStream input, String name) throws IOException {
        this.lines = new LineReader(input);
        this.name = name;
    }

    /** Returns the next statements, which may be none; null at the end. */
    public List<Script.Statement> next() throws IOException {
        StringBuilder text = new StringBuilder(unfinished == null ? "" : unfinished.text());
        long firstLine = unfinished == null ? 0 : unfinished.line();
        // Doubling keeps the time linear for a long statement.
        long size = Math.max(PART_CHARS, 2L * text.length());
        try {
            Line line;
            while ((line = lines.next()) != null) {
                firstLine = firstLine == 0 ? line.number() : firstLine;
                if (text.append(line.marks())
                                .append(line.text())
                                .append(line.end())
                                .length()
                        > size) {
                    break;
                }
            }
            Script script = Script.of(text.toString(), (int) firstLine);
            unfinished = line == null || script.complete()
                    ? null
                    : script.statements().removeLast();
            return text.isEmpty() ? null : script.statements();
        } catch (IllegalArgumentException e) {
            throw new IOException(name + ": " + e.getMessage(), e);
        }
    }
}
