package io.millrace.sql.system;

import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Collects the rows of one system catalog, and discards those of the others. */
final class Rows {

    /** Values by column name. Several catalogs can share a row, since each takes only its own columns. */
    final class Row {
        private final Map<String, Object> values = new HashMap<>();

        /**
         * @param columns names separated by spaces; a slash separates names that get the same value
         * @param given   a {@link Supplier} is asked only if its column is read
         */
        Row set(String columns, Object... given) {
            String[] names = columns.split(" ");
            if (names.length != given.length) {
                throw new IllegalArgumentException(given.length + " values for " + columns);
            }
            for (int i = 0; i < names.length; i++) {
                for (String name : names[i].split("/")) {
                    values.put(name, given[i]);
                }
            }
            return this;
        }

        Row copy() {
            Row copy = new Row();
            copy.values.putAll(values);
            return copy;
        }

        void addTo(String... catalogs) {
            if (wants(catalogs)) {
                rows.add(this);
            }
        }
    }

    private final Plan.Scan scan;
    private final List<Row> rows = new ArrayList<>();

    Rows(Plan.Scan scan) {
        this.scan = scan;
    }

    boolean wants(String... catalogs) {
        return List.of(catalogs).contains(scan.relation().name());
    }

    Row row(String columns, Object... values) {
        return new Row().set(columns, values);
    }

    Cursor cursor() {
        Map<String, Object> defaults = SystemRelations.defaults(scan.relation().name());
        return Cursor.of(Exprs.map(
                rows,
                row -> scan.columns().stream()
                        .map(column -> row.values.getOrDefault(column.name(), defaults.get(column.name())))
                        .map(value -> value instanceof Supplier<?> lazy ? lazy.get() : value)
                        .map(value -> value instanceof Integer number ? (Object) number.longValue() : value)
                        .toArray()));
    }
}
