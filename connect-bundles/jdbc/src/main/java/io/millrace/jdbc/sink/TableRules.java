package io.millrace.jdbc.sink;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * What a table does with its rows besides storing them, as far as it decides which of them may go into one statement.
 *
 * @param filled    columns that get a value where none is given: from a default, or from a sequence
 * @param numbered  those of them whose value is the next one of a sequence, so that it depends on the rows' order
 * @param fixed     columns whose value from a sequence nobody may change later
 * @param computed  columns that the table computes from others, and that nobody may write
 * @param required  columns that refuse null and have no default
 * @param exact     columns whose values are equal if and only if they are equal as Java has them
 * @param unique    columns of each unique index; null stands for an expression, a condition or an exclusion
 * @param watched   whether triggers see each row, or the rows go to a view or a foreign table, whose rules are not known
 * @param conflicts whether the indexes are known that {@code ON CONFLICT} may name
 * @param rewritten whether PostgreSQL has rules for its inserts or updates
 */
record TableRules(Set<String> filled, Set<String> numbered, Set<String> fixed, Set<String> computed, Set<String> required, Set<String> exact,
        List<Set<String>> unique, boolean watched, boolean conflicts, boolean rewritten) {

    /** Without any rule yet. */
    static TableRules empty(boolean watched, boolean conflicts) {
        return empty(watched, conflicts, false);
    }

    static TableRules empty(boolean watched, boolean conflicts, boolean rewritten) {
        return new TableRules(new HashSet<>(), new HashSet<>(), new HashSet<>(), new HashSet<>(), new HashSet<>(), new HashSet<>(), new ArrayList<>(), watched, conflicts, rewritten);
    }

    static void add(Set<String> names, String name, boolean belongs) {
        if (belongs) {
            names.add(name);
        }
    }

    /** Whether two rows of different keys never have to do with each other, and nobody sees what a later record of the same key writes over. */
    boolean onlyKeyMatters(List<String> key) {
        return !watched && isOnlyUnique(key);
    }

    /** Whether a row can clash with another one in nothing but the key. */
    boolean isOnlyUnique(List<String> key) {
        return unique.stream().allMatch(columns -> columns != null && columns.size() == key.size() && columns.containsAll(key));
    }

    /** Whether {@code ON CONFLICT} may name the key. */
    boolean isUnique(List<String> key) {
        return !conflicts || unique.stream().anyMatch(columns -> columns != null && columns.size() == key.size() && columns.containsAll(key));
    }
}
