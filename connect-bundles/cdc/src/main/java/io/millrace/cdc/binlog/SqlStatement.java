package io.millrace.cdc.binlog;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * A statement from the binlog, parsed just enough to determine which tables it affects and what it does to their rows.
 * Accepts any text, because it is also used where Debezium's parser fails.
 */
public final class SqlStatement {

    public record Name(String database, String table) {

        @Override
        public String toString() {
            return database + "." + table;
        }
    }

    /** @param word in upper case; empty for a quoted name or a string */
    private record Token(String word, String text, int start, int end) {

        boolean isName() {
            return !text.isEmpty() && (word.isEmpty() || isWordPart(word.charAt(0)));
        }
    }

    private static final Set<String> MODIFIERS =
            Set.of("OR", "REPLACE", "TEMPORARY", "ONLINE", "IGNORE", "UNIQUE", "FULLTEXT", "SPATIAL");
    private static final Set<String> NOT_COLUMNS = Set.of(
            "INDEX", "KEY", "UNIQUE", "CONSTRAINT", "FOREIGN", "FULLTEXT", "SPATIAL", "CHECK", "PARTITION", "PRIMARY");
    private static final Set<String> BEFORE_NAMES = Set.of(
            "TABLE",
            "EXISTS",
            "COLUMN",
            "ADD",
            "MODIFY",
            "CHANGE",
            "DROP",
            "AFTER",
            "KEY",
            "INDEX",
            "TO",
            "AS",
            "LIKE",
            "CONSTRAINT",
            "REFERENCES",
            "ON",
            "ALTER",
            "RENAME",
            "UNIQUE");

    private final String sql;
    private final String database;
    private final List<Token> tokens;
    private final List<Name> tables = new ArrayList<>();
    private final List<Name> filled = new ArrayList<>();
    private final List<Name> redefined = new ArrayList<>();
    private final List<Name> emptied = new ArrayList<>();
    private final String verb;
    private int position;

    /** @param database the session's default database, for unqualified names */
    public SqlStatement(String sql, String database) {
        this.sql = sql;
        this.database = database;
        this.tokens = tokens(sql);
        if (word(0).equals("SET") && word(1).equals("STATEMENT")) {
            while (position < tokens.size() && !accept("FOR")) {
                position++;
            }
        }
        verb = word(position++);
        parse();
    }

    /** Returns the tables that it creates, alters, renames, truncates or drops. */
    public List<Name> tables() {
        return tables;
    }

    /** Returns the tables that get new values or rows without row events. */
    public List<Name> filled() {
        return filled;
    }

    /** Returns the tables with a redefined column, whose values may or may not change. */
    public List<Name> redefined() {
        return redefined;
    }

    /** Returns the tables that lose rows without row events, other than by {@code TRUNCATE TABLE}. */
    public List<Name> emptied() {
        return emptied;
    }

    public boolean truncates() {
        return verb.equals("TRUNCATE");
    }

    /** Whether it is DML, which is logged as a statement only if the session's binlog format is not {@code ROW}. */
    public boolean changesRows() {
        return Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD").contains(verb);
    }

    /** Returns every identifier that could be a table name. */
    public Set<Name> mentioned() {
        Set<Name> names = new LinkedHashSet<>();
        for (int i = 0; i < tokens.size(); i++) {
            if (tokens.get(i).isName()) {
                names.add(new Name(
                        i >= 2 && word(i - 1).equals(".") ? tokens.get(i - 2).text : database, tokens.get(i).text));
            }
        }
        return names;
    }

    /** Whether it declares a foreign key that changes rows: InnoDB does not log those changes. */
    public boolean cascades() {
        return IntStream.range(0, tokens.size())
                .anyMatch(i -> word(i).equals("ON")
                        && (word(i + 1).equals("DELETE") || word(i + 1).equals("UPDATE"))
                        && (word(i + 2).equals("CASCADE") || word(i + 2).equals("SET")));
    }

    /**
     * Replaces the types {@code INET4} and {@code INET6}, which Debezium does not know, with {@code TINYTEXT(n)}, where
     * n is their size in bytes. No server accepts that type, so it cannot be confused with a real one.
     */
    public String withInetAsText() {
        StringBuilder rewritten = new StringBuilder(sql);
        for (int i = tokens.size() - 1; i > 0; i--) {
            if ((word(i).equals("INET4") || word(i).equals("INET6"))
                    && tokens.get(i - 1).isName()
                    && !BEFORE_NAMES.contains(word(i - 1))
                    && !word(i - 2).equals("CHANGE")
                    && !(word(i - 3).equals("CHANGE") && word(i - 2).equals("COLUMN"))) {
                rewritten.replace(
                        tokens.get(i).start,
                        tokens.get(i).end,
                        word(i).equals("INET4") ? "TINYTEXT(4)" : "TINYTEXT(16)");
            }
        }
        return rewritten.toString();
    }

    /** Parses a table name such as {@code `shop`.`orders`}. */
    public static Name name(String quoted) {
        return new SqlStatement("TRUNCATE " + quoted, "").tables.getFirst();
    }

    private void parse() {
        if (truncates()) {
            accept("TABLE");
            table();
            return;
        }
        if (!Set.of("CREATE", "ALTER", "DROP", "RENAME").contains(verb)) {
            return;
        }
        Set<String> modifiers = new HashSet<>();
        while (MODIFIERS.contains(word(position))) {
            modifiers.add(word(position++));
        }
        if (accept("INDEX")) {
            while (position < tokens.size() && !accept("ON")) {
                position++;
            }
            table();
        } else if (!modifiers.contains("TEMPORARY") && (accept("TABLE") || accept("TABLES"))) {
            switch (verb) {
                case "ALTER" -> alter(table());
                case "RENAME" -> rename();
                case "DROP" -> {
                    do {
                        emptied.add(table());
                    } while (accept(","));
                }
                default -> {
                    Name created = table();
                    if (modifiers.contains("REPLACE")) {
                        emptied.add(created);
                    }
                }
            }
        }
    }

    private void rename() {
        List<Name> sources = new ArrayList<>();
        do {
            sources.add(table());
            while (position < tokens.size() && !accept("TO")) {
                position++;
            }
            Name target = table();
            filled.add(target);
            if (sources.contains(target)) {
                emptied.add(target);
            }
        } while (accept(","));
    }

    private void alter(Name table) {
        if (accept("WAIT")) {
            position++;
        }
        accept("NOWAIT");
        while (position < tokens.size()) {
            int end = endOfClause();
            List<String> words =
                    IntStream.range(position, end).mapToObj(this::word).toList();
            String second = word(position + 1);
            switch (word(position++)) {
                case "ADD" -> {
                    if (!NOT_COLUMNS.contains(second) && fillsExistingRows(words)) {
                        filled.add(table);
                    }
                }
                case "MODIFY", "CHANGE", "CONVERT" -> redefined.add(table);
                case "IMPORT" -> filled.add(table);
                case "EXCHANGE" -> {
                    filled.add(table);
                    emptied.add(table);
                }
                case "DROP", "TRUNCATE" -> {
                    if (second.equals("PARTITION")) {
                        emptied.add(table);
                    }
                }
                case "RENAME" -> {
                    if (second.equals("COLUMN")) {
                        filled.add(table);
                    } else if (!NOT_COLUMNS.contains(second)) {
                        position += second.equals("TO") || second.equals("AS") ? 1 : 0;
                        filled.add(table());
                    }
                }
                default -> {}
            }
            position = end + 1;
        }
    }

    private static boolean fillsExistingRows(List<String> column) {
        return IntStream.range(0, column.size()).anyMatch(i -> switch (column.get(i)) {
            case "NOT" -> i + 1 < column.size() && column.get(i + 1).equals("NULL");
            case "DEFAULT" -> i + 1 == column.size() || !column.get(i + 1).equals("NULL");
            case "AS", "AUTO_INCREMENT", "SERIAL", "PRIMARY" -> true;
            default -> false;
        });
    }

    private int endOfClause() {
        int depth = 0;
        int end = position;
        for (; end < tokens.size() && (depth > 0 || !word(end).equals(",")); end++) {
            depth += word(end).equals("(") ? 1 : word(end).equals(")") ? -1 : 0;
        }
        return end;
    }

    private Name table() {
        if (accept("IF")) {
            accept("NOT");
            accept("EXISTS");
        }
        String first = text(position++);
        Name name = accept(".") ? new Name(first, text(position++)) : new Name(database, first);
        tables.add(name);
        return name;
    }

    private boolean accept(String word) {
        boolean found = word(position).equals(word);
        position += found ? 1 : 0;
        return found;
    }

    private String word(int index) {
        return index >= 0 && index < tokens.size() ? tokens.get(index).word : "";
    }

    private String text(int index) {
        return index < tokens.size() ? tokens.get(index).text : "";
    }

    private static boolean isWordPart(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '$' || c > 127;
    }

    private static List<Token> tokens(String sql) {
        List<Token> tokens = new ArrayList<>();
        int start = 0;
        while (start < sql.length()) {
            char c = sql.charAt(start);
            int end = start + 1;
            if (sql.startsWith("/*!", start) || sql.startsWith("/*M!", start)) {
                // The server executes the contents of such a comment.
                end = sql.indexOf('!', start) + 1;
                while (end < sql.length() && Character.isDigit(sql.charAt(end))) {
                    end++;
                }
            } else if (sql.startsWith("*/", start)) {
                end++;
            } else if (sql.startsWith("/*", start)) {
                end = after(sql, "*/", start + 2);
            } else if (c == '#'
                    || sql.startsWith("--", start)
                            && (start + 2 == sql.length() || Character.isWhitespace(sql.charAt(start + 2)))) {
                end = after(sql, "\n", start);
            } else if (c == '`' || c == '"' || c == '\'') {
                end = afterQuote(sql, start);
                String quote = String.valueOf(c);
                tokens.add(new Token(
                        "",
                        c == '\''
                                ? ""
                                : sql.substring(start + 1, Math.max(start + 1, end - 1))
                                        .replace(quote + quote, quote),
                        start,
                        end));
            } else if (!Character.isWhitespace(c)) {
                while (isWordPart(c) && end < sql.length() && isWordPart(sql.charAt(end))) {
                    end++;
                }
                tokens.add(new Token(
                        sql.substring(start, end).toUpperCase(Locale.ROOT), sql.substring(start, end), start, end));
            }
            start = end;
        }
        return tokens;
    }

    private static int after(String sql, String end, int from) {
        int found = sql.indexOf(end, from);
        return found < 0 ? sql.length() : found + end.length();
    }

    private static int afterQuote(String sql, int start) {
        char quote = sql.charAt(start);
        int end = start + 1;
        while (end < sql.length()) {
            char c = sql.charAt(end++);
            if (c == '\\' && quote != '`' || c == quote && end < sql.length() && sql.charAt(end) == quote) {
                end++;
            } else if (c == quote) {
                return end;
            }
        }
        return sql.length();
    }
}
