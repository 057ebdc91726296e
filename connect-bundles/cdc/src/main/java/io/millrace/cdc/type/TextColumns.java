package io.millrace.cdc.type;

import io.debezium.connector.postgresql.connection.PostgresConnection;
import io.debezium.spi.converter.RelationalColumn;
import io.millrace.database.sql.Sql;
import io.millrace.database.type.Schemas;
import java.sql.SQLException;
import java.sql.Types;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.connect.errors.RetriableException;

/**
 * Which columns have a type that Debezium has no form for, by the server's catalogue. The type is the one that the log names: by the time that a change is read, its
 * column may be gone, or have another name or type.
 */
final class TextColumns {

    /** Types that Debezium knows, in arrays likewise. */
    private static final String[] KNOWN = Stream.concat(Schemas.LIST_ELEMENT_TYPES.stream(), Stream.of("geometry", "geography")).toArray(String[]::new);

    /** Types that Debezium knows, but not in arrays. {@code varbit} is none: it would lose its zeros in front. */
    private static final String[] KNOWN_ALONE = {"money", "interval", "bit", "xml", "point", "tsvector", "hstore", "isbn", "vector", "halfvec", "sparsevec"};

    private static final String WITH_A_FORM = """
            SELECT t.oid FROM pg_type t LEFT JOIN pg_type element ON element.typarray = t.oid
            WHERE CASE WHEN element.oid IS NULL THEN t.typtype = 'e' OR t.typname = ANY(?) OR t.typname = ANY(?) ELSE element.typtype = 'e' OR element.typname = ANY(?) END""";
    /** Every table, with its columns that are declared with several dimensions, which no type tells. What counts of a domain is the type below it. */
    private static final String NESTED = """
            WITH RECURSIVE typed(relation, name, dimensions, type) AS (
                SELECT attrelid, attname, attndims::int, atttypid FROM pg_attribute JOIN pg_class ON pg_class.oid = attrelid
                WHERE relkind IN ('r', 'p') AND attnum > 0 AND NOT attisdropped AND relnamespace <> 'pg_catalog'::regnamespace
                UNION ALL SELECT relation, name, typndims, typbasetype FROM typed JOIN pg_type ON oid = type AND typtype = 'd')
            SELECT nspname || '.' || relname, array_agg(name::text) FILTER (WHERE dimensions > 1)
            FROM typed JOIN pg_type t ON t.oid = type AND t.typtype <> 'd'
            JOIN pg_class ON pg_class.oid = relation JOIN pg_namespace ON pg_namespace.oid = relnamespace GROUP BY 1""";

    private final PostgresConnection database;
    private final Map<String, Set<String>> asked = new HashMap<>();
    private Map<String, Set<String>> nested = Map.of();
    private Set<Integer> withAForm = Set.of();

    TextColumns(PostgresConnection database) {
        this.database = database;
    }

    /** Debezium asks once for each column, and for all of a table's again when the table was changed: then the catalogue is read again, too. */
    boolean contain(RelationalColumn column) {
        String table = column.dataCollection();
        if (!nested.containsKey(table) || !asked.computeIfAbsent(table, _ -> new HashSet<>()).add(column.name())) {
            try {
                Sql sql = new Sql(MetadataConnection.orElse(database).connection());
                // An OID has no sign; Debezium keeps its 32 bits in an int.
                withAForm = Set.copyOf(sql.list(WITH_A_FORM, row -> (int) row.getLong(1), KNOWN, KNOWN_ALONE, KNOWN));
                nested = new HashMap<>();
                sql.each(NESTED, row -> nested.put(row.getString(1), Set.copyOf(Sql.array(row, 2))));
            } catch (SQLException e) {
                throw new RetriableException("cannot read the column types of table " + table + ": " + e.getMessage(), e);
            }
            asked.put(table, new HashSet<>(Set.of(column.name())));
        }
        return !withAForm.contains(column.nativeType()) || column.jdbcType() == Types.ARRAY && nested.getOrDefault(table, Set.of()).contains(column.name());
    }
}
