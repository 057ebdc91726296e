package io.millrace.sql.backend;

import io.millrace.sql.catalog.Cancellation;
import io.millrace.sql.catalog.Cursor;
import io.millrace.sql.catalog.Execution;
import io.millrace.sql.format.RecordField;
import io.millrace.sql.job.ViewJob;
import io.millrace.sql.metastore.CatalogEntry;
import io.millrace.sql.operator.BadRow;
import io.millrace.sql.plan.Exprs;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Permissions;
import io.millrace.sql.state.State;
import io.millrace.sql.system.SystemRelations;
import io.millrace.sql.type.Bytes;
import io.millrace.sql.type.Column;
import io.millrace.sql.type.Values;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.record.internal.Record;

/** The system table of bad rows. It reads them from the changelogs, so any node can answer. */
record BadRowListing(Resources resources, Permissions permissions) {

    /** A bad row is a row of the input, so the caller must be allowed to read all inputs. */
    Cursor scan(List<Column> columns, Execution execution) {
        List<Object[]> rows = new ArrayList<>();
        for (CatalogEntry view : resources.catalog.read().all()) {
            if (view.dataflow() != null
                    && Listings.mayRead(permissions, view)
                    && Listings.seesInput(permissions, view)
                    && ObjectStatus.rows(resources, view).badRows() > 0) {
                for (BadRow bad : list(view, execution)) {
                    Object[] all = {view.name().toString(), bad.code(), bad.error(), bad.row(), bad.copies()};
                    execution.reserve(Values.size(all));
                    rows.add(Exprs.map(
                                    columns,
                                    column -> all[
                                            SystemRelations.BAD_ROWS.columns().indexOf(column)])
                            .toArray());
                }
            }
        }
        return Cursor.of(rows);
    }

    private List<BadRow> list(CatalogEntry view, Execution execution) {
        List<BadRow> rows = new ArrayList<>();
        for (int stage = 0; stage < view.dataflow().stages(); stage++) {
            for (int task = 0; task < view.dataflow().tasks(stage); task++) {
                rows.addAll(list(
                        resources.epochs().reader(ViewJob.changelog(view.jobName(), stage), task),
                        execution.cancellation()));
            }
        }
        return rows;
    }

    private static Collection<BadRow> list(PartitionReader changelog, Cancellation cancellation) {
        Map<Bytes, BadRow> rows = new LinkedHashMap<>();
        long end = changelog.highWatermark();
        for (Record record = changelog.next(end, cancellation);
                record != null;
                record = changelog.next(end, cancellation)) {
            if (State.isInGroup(record.key(), BadRow.GROUP)) {
                BadRow row = record.hasValue() ? BadRow.decode(RecordField.bytes(record.value())) : null;
                rows.compute(new Bytes(RecordField.bytes(record.key())), (_, _) -> row);
            }
        }
        return rows.values();
    }
}
