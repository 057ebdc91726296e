package io.millrace.cdc.copy.postgres.schema;

import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reads the facts of one database, under the names that they have in the target. */
final class CatalogFacts {

    private static final int VALUES_PER_QUERY = 100;

    /**
     * @param relation    that it is or belongs to, under this database's name; null if there is none
     * @param description as the warnings about a table call it; null unless a plan creates it
     */
    record Subject(
            String name, String type, TableName relation, boolean inTable, String description, String parentAddress) {}

    /**
     * Components that do not apply are null.
     *
     * @param aspect empty for the definition of the object or the column
     * @param form   see {@link Reparser}
     * @param other  the table that the value names
     */
    record Fact(
            String name,
            String parent,
            Subject subject,
            String column,
            String aspect,
            String value,
            String form,
            String text,
            Subject other) {

        String definition() {
            return Stream.of(value, text, other == null ? null : other.name())
                    .filter(part -> part != null && !part.isEmpty())
                    .collect(Collectors.joining(" "));
        }
    }

    private final Map<String, Subject> subjects = new HashMap<>();
    private final Map<String, Fact> facts = new TreeMap<>();
    private final boolean sameVersion;

    private CatalogFacts(boolean sameVersion) {
        this.sameVersion = sameVersion;
    }

    /** @param sameVersion whether both servers have the same major version */
    static Map<String, Fact> read(Sql sql, TargetNames names, boolean sameVersion) throws SQLException {
        CatalogFacts catalog = new CatalogFacts(sameVersion);
        String compression = DdlSession.majorVersion(sql) >= 14 ? "attcompression" : "''";
        DdlSession.read(sql, () -> {
            sql.each(FactQuery.OBJECTS, row -> catalog.addSubject(row, names));
            catalog.subjects.values().forEach(subject -> catalog.add(subject, null, "", "", null, null, null));
            sql.each(FactQuery.FACTS.replace("{compression}", compression), catalog::addFact);
            return null;
        });
        catalog.addContents(sql);
        return catalog.facts;
    }

    private void addSubject(ResultSet row, TargetNames names) throws SQLException {
        String type = row.getString("type");
        String kind = row.getString("kind");
        TableName relation = row.getString("relname") == null
                ? null
                : new TableName(row.getString("nspname"), row.getString("relname"));
        String name = kind != null
                ? names.part(kind, row.getString("name"), row.getBoolean("indexed"), relation)
                : type.equals("table")
                        ? names.tableObject(relation)
                        : TargetNames.object(type, row.getString("identity"));
        subjects.put(
                row.getString("address"),
                new Subject(
                        name,
                        type,
                        relation,
                        row.getBoolean("in_table"),
                        kind == null ? null : kind + " " + row.getString("name"),
                        row.getString("parent")));
    }

    private void addFact(ResultSet row) throws SQLException {
        Subject subject = subjects.get(row.getString("address"));
        if (subject == null) {
            return;
        }
        String value = Objects.requireNonNullElse(row.getString("value"), "");
        String form = row.getString("form");
        if ("NAMES".equals(form)) {
            // Whether a name needs quotes depends on the server's keywords.
            value = value.replaceAll("\"([a-z_][a-z0-9_]*)\"", "$1");
        } else if ("LOCALE".equals(form) && !sameVersion && value.startsWith("i ")) {
            // PostgreSQL 16 and later rewrite the name of an ICU locale, so only the language remains comparable.
            value = value.replaceFirst("[-_@].*", "").replaceFirst(" und$", " ");
        }
        add(
                subject,
                row.getString("col"),
                Objects.requireNonNullElse(row.getString("aspect"), ""),
                value,
                form,
                Keywords.quote(row.getString("text")),
                subjects.get(row.getString("other")));
    }

    private void add(
            Subject subject, String column, String aspect, String value, String form, String text, Subject other) {
        String owner = column == null ? subject.name() : "column " + column + " of " + subject.name();
        Subject container = subjects.get(subject.parentAddress());
        String name = aspect.isEmpty() ? owner : aspect + " of " + owner;
        String parent = !aspect.isEmpty()
                ? owner
                : column != null ? subject.name() : container == null ? null : container.name();
        if (aspect.equals("parent") && other != null) {
            name = "attachment of " + subject.name() + (subject.inTable() ? " to " + other.name() : "");
            parent = other.name();
        } else if (column != null && !subject.inTable() && !subject.type().equals("foreign table")) {
            parent = subject.name();
        }
        facts.put(name, new Fact(name, parent, subject, column, aspect, value, form, text, other));
    }

    private void addContents(Sql sql) throws SQLException {
        record Content(Subject subject, String name, String query) {}
        List<Content> contents = DdlSession.read(
                sql,
                () -> sql.list(
                        FactQuery.CONTENTS,
                        row -> new Content(subjects.get(row.getString(1)), row.getString(2), row.getString(3))));
        contents.removeIf(content -> content.subject() == null);
        for (int from = 0; from < contents.size(); from += VALUES_PER_QUERY) {
            String query = IntStream.range(from, Math.min(contents.size(), from + VALUES_PER_QUERY))
                    .mapToObj(i -> "SELECT " + i + ", (" + contents.get(i).query() + ")")
                    .collect(Collectors.joining(" UNION ALL "));
            DdlSession.read(
                    sql,
                    () -> sql.list(query, row -> {
                        Content content = contents.get(row.getInt(1));
                        String name = content.name() == null
                                ? "value of " + content.subject().name()
                                : content.name();
                        return facts.put(
                                name,
                                new Fact(
                                        name,
                                        content.subject().name(),
                                        content.subject(),
                                        null,
                                        content.name() == null ? "value" : "rows",
                                        row.getString(2),
                                        null,
                                        null,
                                        null));
                    }));
        }
    }
}
