package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.plan.TablePlan;
import io.millrace.cdc.copy.plan.TargetTable.Step;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;

/**
 * Adds the defaults, constraints and indexes that a table could not get because something that they use was missing,
 * such as a function that itself depends on a table.
 */
final class FailedSteps {

    private FailedSteps() {}

    /** @param warnings of each table's jobs, by table id */
    static void retry(DdlSession session, String copyId, List<TablePlan> plans, Map<String, List<String>> warnings)
            throws SQLException {
        ObjectStore store = new ObjectStore(session.target, copyId, "steps");
        Map<String, Entry> entries = store.entries();
        // Each attempt locks the table, so it waits for new objects.
        String objects = session.sql.text("SELECT max(oid) FROM pg_proc");
        for (TablePlan plan : plans) {
            String table = "table " + plan.target().name();
            for (Step step : plan.target().steps()) {
                Entry attempt = new Entry(
                        "attempt at " + step.description() + " of " + table,
                        table,
                        State.COPIED,
                        objects,
                        step.sql(),
                        null,
                        null);
                boolean failed = warnings.getOrDefault(plan.source().id(), List.of()).stream()
                        .anyMatch(warning -> warning.startsWith(step.description() + " is not copied: "));
                if (failed && !attempt.equals(entries.get(attempt.object()))) {
                    // After another failure, the table's warning still applies.
                    session.attempt(
                            step.description() + " of " + table,
                            () -> session.sql.execute("SET LOCAL search_path TO DEFAULT; " + step.sql()));
                    store.put(attempt);
                }
            }
        }
        session.commit();
    }
}
