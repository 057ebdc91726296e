package io.millrace.sql.backend;

import io.millrace.sql.metastore.Catalog;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import io.millrace.sql.type.SqlType;
import java.util.List;
import java.util.Optional;

/** The columns of a running subscription, whose types the client knows, beside those that its relation has now. */
record SubscribedColumns(TopicScan.Target target, Catalog catalog) {

    /**
     * Returns the columns with their present precision, so that no value is rounded.
     *
     * @throws SqlException if a value could be rounded to the type that the client expects
     */
    List<Column> widened() {
        return Exprs.map(target.columns(), column -> {
            Column now = present(column);
            SqlType old = column.type().element();
            if (old.kind() == now.type().element().kind() || old.isString()) {
                return now;
            } else if (old.isInteger() && now.type().element().isInteger()) {
                // The first value that is out of range fails.
                return column;
            }
            throw changed(now);
        });
    }

    /** Returns the error for a value that cannot be read, if a change of a type explains it. */
    Optional<SqlException> change() {
        return target.columns().stream()
                .filter(column ->
                        !present(column).type().sqlName().equals(column.type().sqlName()))
                .findFirst()
                .map(column -> changed(present(column)));
    }

    private Column present(Column column) {
        String topic = target.format().topic();
        return catalog.topicOwner(topic).stream()
                .flatMap(owner -> owner.members().stream())
                .filter(member -> member.format().topic().equals(topic))
                .flatMap(member -> member.relation().columns().stream())
                .filter(other -> other.name().equals(column.name()))
                .findFirst()
                .orElse(column);
    }

    private SqlException changed(Column now) {
        return SqlState.DATATYPE_MISMATCH.error("column " + now.name() + " of " + target.name() + " is now "
                + now.type().sqlName() + "; subscribe again");
    }
}
