package io.millrace.cdc.copy.postgres.schema;

import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.Target;
import io.millrace.database.sql.Sql;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The keys, triggers and restrictions of a prepared target that the copy has turned off. The cutover replaces them with
 * the source's; a copy that is deleted earlier restores them.
 */
public final class SuspendedObjects {
    /** The table, column or trigger no longer exists, or the user has added the key again. */
    private static final Set<String> OBSOLETE = Set.of("3F000", "42P01", "42703", "42704", "42710", "42P07");
    /** For all keys together, because the request that deletes the copy is waiting. */
    private static final Duration VALIDATION_BUDGET = Duration.ofSeconds(5);

    private final Target target;
    private final ObjectStore store;

    public SuspendedObjects(Target target, String copyId) {
        this.target = target;
        this.store = new ObjectStore(target, copyId, "suspended");
    }

    /** Call in the transaction that turns it off. */
    void add(String object, String restore) throws SQLException {
        // Under a name of its own, because changes of a table update all entries of its objects.
        store.put(new Entry("suspended " + object, null, State.AT_CUTOVER, null, restore, null, null));
    }

    void forget(String object) throws SQLException {
        store.remove("suspended " + object);
    }

    void forgetAll() throws SQLException {
        for (String name : store.entries().keySet()) {
            store.remove(name);
        }
    }

    /** @throws SQLException with the statements that failed; the others are committed */
    public void restore() throws SQLException {
        long deadline = System.nanoTime() + VALIDATION_BUDGET.toNanos();
        List<String> failures = new ArrayList<>();
        // The keys come first, because restored restrictions would prevent their validation.
        for (Entry entry : store.entries().values().stream()
                .sorted(Comparator.comparing(each -> !isForeignKey(each)))
                .toList()) {
            boolean foreignKey = isForeignKey(entry);
            Optional<String> failure = run(
                    entry.definition(),
                    foreignKey ? Duration.ofNanos(deadline - System.nanoTime()) : VALIDATION_BUDGET);
            if (failure.isPresent() && foreignKey) {
                failure = run(entry.definition() + " NOT VALID", VALIDATION_BUDGET);
            }
            if (failure.isPresent()) {
                failures.add(entry.definition() + " (" + failure.get() + ")");
            } else {
                store.remove(entry.object());
            }
            target.commit();
        }
        if (!failures.isEmpty()) {
            throw new SQLException("to restore the prepared schema, run " + String.join("; ", failures));
        }
    }

    private static boolean isForeignKey(Entry entry) {
        return entry.object().startsWith("suspended foreign key ");
    }

    private Optional<String> run(String statement, Duration timeout) {
        try {
            target.run("SET LOCAL statement_timeout = " + Math.max(100, timeout.toMillis()) + "; " + statement
                    + "; SET LOCAL statement_timeout = 0");
            return Optional.empty();
        } catch (SQLException e) {
            return OBSOLETE.contains(String.valueOf(e.getSQLState())) ? Optional.empty() : Optional.of(Sql.reason(e));
        }
    }
}
