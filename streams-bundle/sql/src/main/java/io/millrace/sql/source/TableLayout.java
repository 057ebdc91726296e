package io.millrace.sql.source;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * A table as its database describes it. The names of the components are stored.
 *
 * @param id survives a rename
 * @param nameVersion changes with each rename, also with one that is undone
 * @param files by the id of each partition, a number that changes when it is rewritten, truncated or attached again.
 *     Also has the id of the primary key's constraint, because keys may have repeated while that was dropped
 * @param key the numbers of the primary key's fields
 * @param obstacle why it cannot be followed; null if it can
 */
public record TableLayout(
        long id,
        RelationName name,
        long nameVersion,
        Map<Long, Long> files,
        List<Field> fields,
        List<Integer> key,
        String obstacle) {

    /**
     * @param number survives a rename, and gives the order
     * @param type null if the column is left out
     * @param encoding null for plain JSON
     * @param version changes with any ALTER of the column
     * @param initial the text of its value in the rows that are older than the column; null for NULL
     * @param note how it is converted, or why it is left out; null if it is neither
     */
    public record Field(
            int number,
            String name,
            SqlType type,
            boolean nullable,
            String encoding,
            long version,
            String initial,
            String note) {
        public Column column(String as) {
            return new Column(as, type, nullable, false, null);
        }
    }

    public Optional<Field> field(Integer number) {
        return fields.stream()
                .filter(field -> Objects.equals(field.number, number))
                .findFirst();
    }

    /** Returns the names of the columns that are not left out. */
    public List<String> columnNames() {
        return fields.stream()
                .filter(field -> field.type != null)
                .map(Field::name)
                .toList();
    }
}
