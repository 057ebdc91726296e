package io.millrace.database.statement;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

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

    private static final Set<String> DDL = Set.of("CREATE", "ALTER", "DROP", "RENAME", "TRUNCATE");
    private static final Set<String> HARMLESS = Set.of(
            "",
            "SET",
            "GRANT",
            "REVOKE",
            "FLUSH",
            "ANALYZE",
            "OPTIMIZE",
            "REPAIR",
            "SAVEPOINT",
            "RELEASE",
            "INSTALL",
            "UNINSTALL");
    private static final Set<String> MODIFIERS =
            Set.of("OR", "REPLACE", "TEMPORARY", "ONLINE", "OFFLINE", "IGNORE", "UNIQUE", "FULLTEXT", "SPATIAL");
    static final Set<String> NOT_COLUMNS = Set.of(
            "INDEX", "KEY", "UNIQUE", "CONSTRAINT", "FOREIGN", "FULLTEXT", "SPATIAL", "CHECK", "PARTITION", "PRIMARY");
    private static final Pattern BEFORE_NAMES = Pattern.compile(
            "TABLE|EXISTS|COLUMN|ADD|MODIFY|CHANGE|DROP|AFTER|KEY|INDEX|TO|AS|LIKE|CONSTRAINT|REFERENCES|ON|ALTER"
                    + "|RENAME|UNIQUE");

    private final String sql;
    private final String database;
    private final Tokens tokens;
    private final List<Name> tables = new ArrayList<>();
    private final List<Name> filled = new ArrayList<>();
    private final List<Name> redefined = new ArrayList<>();
    private final List<Name> emptied = new ArrayList<>();
    private final Set<String> modifiers = new HashSet<>();
    private final List<Tokens> clauses = new ArrayList<>();
    private final String verb;
    private String object = "";
    private String droppedDatabase;

    /** @param database the session's default database, for unqualified names */
    public SqlStatement(String sql, String database) {
        this.sql = sql;
        this.database = database;
        this.tokens = new Tokens(sql);
        if (tokens.accept("SET", "STATEMENT")) {
            tokens.until("FOR");
        }
        verb = tokens.nextWord();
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

    /** Whether it deletes the rows that would violate a new key. */
    public boolean ignoresDuplicates() {
        return modifiers.contains("IGNORE");
    }

    public boolean truncates() {
        return verb.equals("TRUNCATE");
    }

    /** Whether it is DML, which is logged as a statement only if the session's binlog format is not {@code ROW}. */
    public boolean changesRows() {
        return Set.of("INSERT", "UPDATE", "DELETE", "REPLACE", "LOAD").contains(verb);
    }

    /** Whether it may change tables of a database that {@link #tables} does not list, as DML can through triggers. */
    public boolean mayChangeAnyTableOf(Predicate<String> databases) {
        if (droppedDatabase != null) {
            return databases.test(droppedDatabase);
        }
        // A name in another character set than UTF-8 cannot be recognized.
        boolean unknown = DDL.contains(verb) ? tables.toString().contains("\uFFFD") : !HARMLESS.contains(verb);
        return unknown && mentioned().stream().map(Name::database).anyMatch(databases);
    }

    /** Whether a table that existed before keeps its rows and columns. */
    public boolean keepsRows() {
        return object.equals("INDEX")
                || (verb.equals("CREATE") && emptied.isEmpty() && tokens.contains("TABLE", "IF", "NOT", "EXISTS"));
    }

    /** @return empty for other statements, and if it may remove rows or adds a cascade */
    public Optional<AlterTable> alterTable() {
        return clauses.isEmpty() || modifiers.contains("IGNORE") || cascades()
                ? Optional.empty()
                : AlterTable.parse(clauses);
    }

    /** Returns every identifier that could be a table name. */
    public Set<Name> mentioned() {
        return IntStream.range(0, tokens.all.size())
                .filter(i -> !tokens.name(i).isEmpty())
                .mapToObj(i -> new Name(tokens.matches(i - 1, ".") ? tokens.name(i - 2) : database, tokens.name(i)))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Whether it declares a foreign key that changes rows: InnoDB does not log those changes. */
    public boolean cascades() {
        return Stream.of("DELETE", "UPDATE")
                .anyMatch(event -> tokens.contains("ON", event, "CASCADE") || tokens.contains("ON", event, "SET"));
    }

    /**
     * Replaces the types {@code INET4} and {@code INET6}, which Debezium does not know, with {@code TINYTEXT(n)}, where
     * n is their size in bytes. No server accepts that type, so it cannot be confused with a real one.
     */
    public String withInetAsText() {
        StringBuilder rewritten = new StringBuilder(sql);
        for (int i = tokens.all.size() - 1; i > 0; i--) {
            if (tokens.word(i).matches("INET[46]")
                    && !tokens.name(i - 1).isEmpty()
                    && !BEFORE_NAMES.matcher(tokens.word(i - 1)).matches()
                    && !tokens.matches(i - 2, "CHANGE")
                    && !tokens.matches(i - 3, "CHANGE", "COLUMN")) {
                Tokens.Token type = tokens.all.get(i);
                rewritten.replace(type.start(), type.end(), type.text().endsWith("4") ? "TINYTEXT(4)" : "TINYTEXT(16)");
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
            tokens.accept("TABLE");
            table(tokens);
            return;
        } else if (!DDL.contains(verb)) {
            return;
        }
        while (MODIFIERS.contains(tokens.peek())) {
            modifiers.add(tokens.nextWord());
        }
        object = tokens.nextWord();
        boolean drops = verb.equals("DROP") || modifiers.contains("REPLACE");
        if (object.equals("INDEX")) {
            tokens.until("ON");
            table(tokens);
        } else if (object.matches("DATABASE|SCHEMA") && drops) {
            tokens.accept("IF", "EXISTS");
            droppedDatabase = tokens.nextName();
        } else if (object.matches("TABLES?") && !modifiers.contains("TEMPORARY")) {
            if (verb.equals("ALTER")) {
                alter(table(tokens));
            } else if (verb.equals("RENAME")) {
                rename();
            } else if (drops) {
                do {
                    emptied.add(table(tokens));
                } while (tokens.accept(","));
            } else {
                table(tokens);
            }
        }
    }

    private void rename() {
        List<Name> sources = new ArrayList<>();
        do {
            sources.add(table(tokens));
            tokens.until("TO");
            Name target = table(tokens);
            filled.add(target);
            if (sources.contains(target)) {
                emptied.add(target);
            }
        } while (tokens.accept(","));
    }

    private void alter(Name table) {
        if (tokens.accept("WAIT")) {
            tokens.nextWord();
        }
        tokens.accept("NOWAIT");
        while (tokens.hasNext()) {
            Tokens clause = tokens.until(",");
            clauses.add(clause);
            switch (clause.nextWord()) {
                case "ADD" -> {
                    if (!NOT_COLUMNS.contains(clause.peek()) && fillsExistingRows(clause)) {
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
                    if (clause.accept("PARTITION")) {
                        emptied.add(table);
                    }
                }
                case "RENAME" -> {
                    if (clause.accept("COLUMN")) {
                        filled.add(table);
                    } else if (clause.accept("TO") || clause.accept("AS") || !NOT_COLUMNS.contains(clause.peek())) {
                        filled.add(table(clause));
                    }
                }
                default -> {}
            }
            // A partition is exchanged with, or converted to or from, another table.
            clause.until("TABLE");
            if (clause.hasNext()) {
                table(clause);
            }
        }
    }

    private static boolean fillsExistingRows(Tokens column) {
        return IntStream.range(0, column.all.size()).anyMatch(i -> switch (column.word(i)) {
            case "NOT" -> column.matches(i + 1, "NULL");
            case "DEFAULT" -> !column.matches(i + 1, "NULL");
            case "AS", "AUTO_INCREMENT", "SERIAL", "PRIMARY" -> true;
            default -> false;
        });
    }

    private Name table(Tokens from) {
        from.accept("IF", "NOT", "EXISTS");
        from.accept("IF", "EXISTS");
        String first = from.nextName();
        Name name = from.accept(".") ? new Name(first, from.nextName()) : new Name(database, first);
        tables.add(name);
        return name;
    }
}
