package io.millrace.cdc.copy.mysql;

import io.millrace.cdc.copy.database.ObjectStore.Entry;
import io.millrace.cdc.copy.database.ObjectStore.State;
import io.millrace.cdc.copy.database.Target;
import java.sql.SQLException;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/** The triggers and events that the source has dropped during a copy. A prepared target must not get them back. */
final class DroppedObjects {
    private final SchemaState seen;

    DroppedObjects(Target target, String copyId) throws SQLException {
        seen = new SchemaState(target, copyId, "seen");
    }

    /** @param present the source's objects */
    void update(Collection<StoredObject> present, Set<String> hiddenKinds) throws SQLException {
        Set<String> labels = new HashSet<>();
        for (StoredObject object : present) {
            if (object.acts()) {
                labels.add(object.label());
                seen.put(object.label(), State.COPIED, object.kind());
            }
        }
        for (Entry entry : seen.entries()) {
            if (!labels.contains(entry.object()) && !hiddenKinds.contains(entry.stamp())) {
                seen.put(entry.with(State.LEFT_OUT, null));
            }
        }
    }

    Set<String> labels() {
        return seen.entries().stream()
                .filter(entry -> entry.state() == State.LEFT_OUT)
                .map(Entry::object)
                .collect(Collectors.toSet());
    }
}
