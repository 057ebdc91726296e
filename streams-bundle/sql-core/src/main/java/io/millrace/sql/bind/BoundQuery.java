package io.millrace.sql.bind;

import io.millrace.sql.plan.Exprs;
import io.millrace.sql.plan.Plan;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.stream.IntStream;

/** A plan with the names of its columns. */
public record BoundQuery(Plan plan, List<String> names) {

    public List<Column> columns() {
        List<SqlType> types = plan.types();
        return IntStream.range(0, names.size())
                .mapToObj(i -> new Column(names.get(i), types.get(i)))
                .toList();
    }

    /** Renames the first columns. */
    BoundQuery rename(List<String> aliases) {
        if (aliases.size() > names.size()) {
            throw SqlState.INVALID_COLUMN_REFERENCE.error(
                    names.size() + " columns are available but " + aliases.size() + " column names are specified");
        }
        return new BoundQuery(plan, Exprs.concat(aliases, names.subList(aliases.size(), names.size())));
    }
}
