package io.millrace.cdc.copy.mysql;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.Target;
import io.millrace.database.sql.Sql;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Triggers and events of the target's user, which must not act on copied rows. No session can turn them off, so they
 * are saved and dropped until the copy ends. A trigger's owner is the name of its table, an event's the id of the copy.
 */
final class SuspendedObjects {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Target target;
    private final SchemaState state;

    SuspendedObjects(Target target) throws SQLException {
        this.target = target;
        this.state = new SchemaState(target, SchemaState.ANY_COPY, "suspended");
    }

    static Set<String> owners(Target target, String copyId, List<TableName> tables) {
        return Stream.concat(
                        Stream.of(copyId),
                        tables.stream().map(table -> target.canonical(table).name()))
                .collect(Collectors.toSet());
    }

    /** Returns them in the order in which they were suspended. */
    List<StoredObject> list(Set<String> owners) throws SQLException {
        List<StoredObject> objects = new ArrayList<>();
        for (Entry entry : state.entries().stream()
                .filter(each -> owners.contains(each.parent()))
                .sorted(Comparator.comparing(SuspendedObjects::position))
                .toList()) {
            try {
                objects.add(JSON.readValue(entry.definition(), StoredObject.class));
            } catch (JsonProcessingException e) {
                throw new SQLException("the saved " + entry.object() + " is corrupt: " + e.getOriginalMessage(), e);
            }
        }
        return objects;
    }

    private static int position(Entry entry) {
        return Integer.parseInt(entry.stamp());
    }

    void suspend(StoredObject object, String owner) throws SQLException {
        if (object.create() == null) {
            throw new SQLException(
                    "the target's " + object.label() + " would act on copied rows; drop it, or grant " + object.kind()
                            + " to the copy's user",
                    "42000");
        }
        int last = state.entries().stream()
                .mapToInt(SuspendedObjects::position)
                .max()
                .orElse(0);
        state.put(new Entry(
                object.label(),
                owner,
                ObjectStore.State.AT_CUTOVER,
                Integer.toString(last + 1),
                JSON.valueToTree(object).toString(),
                null,
                null));
        target.run(object.drop());
    }

    /** Records that the cutover has created it, so that it stays away if the user drops it afterwards. */
    void restored(String label) throws SQLException {
        if (state.get(label) != null) {
            state.put(state.get(label).with(ObjectStore.State.COPIED, null));
        }
    }

    void forget(Set<String> owners) throws SQLException {
        for (StoredObject object : list(owners)) {
            state.remove(object.label());
        }
    }

    /** Creates those whose names are still free, and forgets them all if that succeeds. */
    void restore(Set<String> owners, Set<String> droppedInSource) throws SQLException {
        StoredObjects objects = new StoredObjects(target.sql());
        for (StoredObject object : list(owners)) {
            if (state.get(object.label()).state() == ObjectStore.State.AT_CUTOVER
                    && !droppedInSource.contains(object.label())
                    && objects.show(object.kind(), object.name(), "").create() == null) {
                try {
                    objects.create(object);
                } catch (SQLException e) {
                    if (e.getErrorCode() != StoredObjects.PRIVILEGE_NEEDED) {
                        throw new SQLException(
                                "cannot restore " + object.label() + " from millrace_copy_objects: " + Sql.reason(e),
                                e.getSQLState(),
                                e);
                    }
                    objects.create(object.withoutDefiner());
                }
            }
        }
        forget(owners);
    }
}
