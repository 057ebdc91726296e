package io.millrace.jdbc.sink;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * A table's defaults, constraints and triggers, as far as they determine which rows may share a statement.
 *
 * @param defaulted       columns that get a default or a sequence value if none is given
 * @param sequenced       those defaulted from a sequence, so that their value depends on the row order
 * @param alwaysIdentity  identity columns that cannot be updated ({@code GENERATED ALWAYS})
 * @param computed        generated columns, which cannot be written
 * @param required        NOT NULL columns without a default
 * @param exact           columns whose values are equal in the database if and only if they are equal in Java
 * @param unique          the columns of each unique index; null for an expression, partial or exclusion index
 * @param mayHaveTriggers whether triggers see each row, or the target is a view or foreign table
 *                        whose behaviour is unknown
 * @param indexesKnown    whether the indexes that {@code ON CONFLICT} may name are known
 * @param hasRewriteRules whether PostgreSQL has rules for the table's inserts or updates
 */
record TableRules(
        Set<String> defaulted,
        Set<String> sequenced,
        Set<String> alwaysIdentity,
        Set<String> computed,
        Set<String> required,
        Set<String> exact,
        List<Set<String>> unique,
        boolean mayHaveTriggers,
        boolean indexesKnown,
        boolean hasRewriteRules) {

    /** Creates an instance with empty column sets, to be filled by the caller. */
    static TableRules empty(boolean mayHaveTriggers, boolean indexesKnown) {
        return empty(mayHaveTriggers, indexesKnown, false);
    }

    static TableRules empty(boolean mayHaveTriggers, boolean indexesKnown, boolean hasRewriteRules) {
        return new TableRules(
                new HashSet<>(),
                new HashSet<>(),
                new HashSet<>(),
                new HashSet<>(),
                new HashSet<>(),
                new HashSet<>(),
                new ArrayList<>(),
                mayHaveTriggers,
                indexesKnown,
                hasRewriteRules);
    }

    static void add(Set<String> names, String name, boolean condition) {
        if (condition) {
            names.add(name);
        }
    }

    /** Whether rows with different keys are independent, and no trigger sees a row that a later one overwrites. */
    boolean onlyKeyMatters(List<String> key) {
        return !mayHaveTriggers && isOnlyUnique(key);
    }

    /** Whether the key is the only unique constraint on which rows can conflict. */
    boolean isOnlyUnique(List<String> key) {
        return unique.stream()
                .allMatch(columns -> columns != null && columns.size() == key.size() && columns.containsAll(key));
    }

    /** Whether {@code ON CONFLICT} may name the key. */
    boolean isUnique(List<String> key) {
        return !indexesKnown
                || unique.stream()
                        .anyMatch(
                                columns -> columns != null && columns.size() == key.size() && columns.containsAll(key));
    }
}
