package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.database.sql.Digest;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Refreshes a materialized view of the target when it is new, and when the source has refreshed its own. */
final class MaterializedViews {

    static final String SECTION = "refreshes";

    private static final Duration CUTOVER_BUDGET = Duration.ofMillis(500);
    private static final String CANCELED = "57014";
    /** Its query must give the result that an application's session gets. */
    private static final String USUAL_SETTINGS = Stream.of(
                    "search_path", "row_security", "IntervalStyle", "lc_monetary", "bytea_output")
            .map(name -> "SET LOCAL " + name + " TO DEFAULT; ")
            .collect(Collectors.joining());

    /** A concurrent refresh keeps the file. */
    private static final String STATE = "SELECT CASE WHEN relispopulated THEN concat_ws(' ', relfilenode,"
            + " pg_stat_get_tuples_inserted(oid), pg_stat_get_tuples_deleted(oid)) END FROM pg_class WHERE oid = ?::oid";

    private final DdlSession session;
    private final ObjectStore store;
    private final Sql source;

    MaterializedViews(DdlSession session, String copyId, Sql source) {
        this.session = session;
        this.store = new ObjectStore(session.target, copyId, SECTION);
        this.source = source;
    }

    /** @param counterparts each view after those that it reads */
    void follow(Map<CatalogObject, CatalogObject> counterparts, boolean repair) throws SQLException {
        Map<String, Entry> entries = store.entries();
        String settings = Digest.of(session.sql.text("SHOW TimeZone") + new DatabaseSettings(session.sql).settings());
        long deadline = System.nanoTime() + CUTOVER_BUDGET.toNanos();
        for (CatalogObject view : counterparts.keySet().stream()
                .filter(object -> object.is("materialized view"))
                .toList()) {
            String state = source.text(STATE, view.oid());
            Entry entry = new Entry(
                    "contents of " + view.name(),
                    null,
                    State.COPIED,
                    counterparts.get(view).id() + " " + settings,
                    state,
                    null,
                    null);
            String refresh = USUAL_SETTINGS + "REFRESH " + view.reference() + (state == null ? " WITH NO DATA" : "");
            if (!entry.equals(entries.remove(entry.object())) || repair) {
                String refusal = session.attempt(entry.object(), () -> session.sql.execute(refresh));
                if (refusal != null && refusal.endsWith("does not exist")) {
                    refusal +=
                            "; if a function of the view uses that name, give it a path with ALTER FUNCTION ... SET search_path";
                }
                store.put(refusal == null ? entry : entry.with(State.REFUSED, refusal));
            } else if (session.mode == DdlSession.Mode.CUTOVER) {
                refreshIfQuick(
                        entry.object(),
                        refresh,
                        Duration.ofNanos(deadline - System.nanoTime()).toMillis());
            }
        }
        for (String dropped : entries.keySet()) {
            store.remove(dropped);
        }
        session.commit();
    }

    /** The last refresh may have lacked the changes that were still on their way. */
    private void refreshIfQuick(String object, String refresh, long millis) throws SQLException {
        try {
            if (millis > 0) {
                session.attempt(
                        object,
                        () -> session.sql.execute("SET LOCAL statement_timeout = " + millis + "; " + refresh
                                + "; SET LOCAL statement_timeout = 0"));
            }
        } catch (SQLException e) {
            if (!CANCELED.equals(e.getSQLState())) {
                throw e;
            }
        }
    }
}
