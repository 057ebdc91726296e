package io.millrace.cli.sql;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * SQL text, split at the semicolons that are outside of strings, quoted names and comments.
 *
 * @param complete whether the last statement has its semicolon, and no string or comment is open
 */
public record Script(List<Statement> statements, boolean complete) {

    private static final Pattern DOLLAR_QUOTE = Pattern.compile("\\$(?:[A-Za-z_]\\w*+)?\\$");
    private static final Pattern LINE_END = Pattern.compile("[\r\n]");
    private static final Pattern SECRET =
            Pattern.compile("(?is)://.*@|(?:password|secret|token|jaas\\.config)[\\w.]*+[\"']?\\s*+=");

    /** @param line the line of the script on which it starts, counted from 1 */
    public record Statement(String text, int line) {}

    public static Script of(String text) {
        return of(text, 1);
    }

    static Script of(String text, int firstLine) {
        List<Statement> statements = new ArrayList<>();
        char[] sql = text.toCharArray();
        int line = firstLine;
        int start = -1;
        int startLine = 0;
        int at = 0;
        while (at < text.length()) {
            int end = tokenEnd(text, at);
            // Between tokens, a byte order mark comes from concatenated files.
            sql[at] = sql[at] == '\ufeff' ? ' ' : sql[at];
            boolean blank = Character.isWhitespace(sql[at])
                    || text.startsWith("--", at)
                    || (text.startsWith("/*", at) && end <= text.length());
            if (text.charAt(at) == ';') {
                if (start >= 0) {
                    statements.add(new Statement(new String(sql, start, at - start), startLine));
                }
                start = -1;
            } else if (start < 0 && !blank) {
                start = at;
                startLine = line;
            }
            for (; at < Math.min(end, text.length()); at++) {
                line += sql[at] == '\n' || sql[at] == '\r' && !text.startsWith("\n", at + 1) ? 1 : 0;
            }
        }
        if (start >= 0) {
            statements.add(new Statement(new String(sql, start, at - start), startLine));
        }
        return new Script(statements, start < 0);
    }

    /** Whether the text may hold a password, so that it must be neither saved nor echoed. */
    public static boolean mayHoldSecret(String text) {
        return SECRET.matcher(text).find();
    }

    /** Returns an index beyond the text if the token is not terminated. */
    private static int tokenEnd(String text, int start) {
        char first = text.charAt(start);
        if (text.startsWith("--", start)) {
            Matcher end = LINE_END.matcher(text);
            return end.find(start) ? end.end() : text.length() + 1;
        }
        if (text.startsWith("/*", start)) {
            return commentEnd(text, start);
        }
        if (first == '\'' || first == '"') {
            return after(text, String.valueOf(first), start + 1);
        }
        if (text.regionMatches(true, start, "e'", 0, 2)) {
            return escapeStringEnd(text, start + 2);
        }
        Matcher dollar = first == '$' ? DOLLAR_QUOTE.matcher(text).region(start, text.length()) : null;
        if (dollar != null && dollar.lookingAt()) {
            return after(text, dollar.group(), dollar.end());
        }
        int end = start + 1;
        while (Character.isJavaIdentifierStart(first)
                && end < text.length()
                && Character.isJavaIdentifierPart(text.charAt(end))) {
            end++;
        }
        return end;
    }

    private static int after(String text, String delimiter, int from) {
        int index = text.indexOf(delimiter, from);
        return index < 0 ? text.length() + 1 : index + delimiter.length();
    }

    private static int escapeStringEnd(String text, int from) {
        int at = from;
        while (at < text.length() && (text.charAt(at) != '\'' || text.startsWith("''", at))) {
            at += text.charAt(at) == '\\' || text.charAt(at) == '\'' ? 2 : 1;
        }
        return at + 1;
    }

    private static int commentEnd(String text, int start) {
        int depth = 1;
        int at = start + 2;
        while (depth > 0 && at <= text.length()) {
            int change = text.startsWith("/*", at) ? 1 : text.startsWith("*/", at) ? -1 : 0;
            depth += change;
            at += change == 0 ? 1 : 2;
        }
        return at;
    }
}
