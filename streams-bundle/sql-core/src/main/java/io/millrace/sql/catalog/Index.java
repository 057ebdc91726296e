package io.millrace.sql.catalog;

import java.util.List;

/**
 * An order in which a relation's rows can be read from any point. The names of its components are stored.
 *
 * @param name unique in the relation's schema
 */
public record Index(String name, List<Key> keys) {

    public record Key(String column, boolean descending, boolean nullsFirst) {}

    /** Returns the index of a relation's primary key, under PostgreSQL's name for it. */
    public static Index primary(Relation relation) {
        return new Index(
                relation.name().name() + "_pkey",
                relation.primaryKey().stream()
                        .map(column -> new Key(column, false, false))
                        .toList());
    }

    public List<String> columns() {
        return keys.stream().map(Key::column).toList();
    }
}
