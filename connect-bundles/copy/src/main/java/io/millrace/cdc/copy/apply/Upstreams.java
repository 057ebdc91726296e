package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.ObjectStore;
import io.millrace.cdc.copy.database.Source;
import io.millrace.cdc.copy.database.Target;
import io.millrace.database.sql.TableName;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The databases whose rows reach a target through one or more copies. Copies in a cycle drop each other's tables. */
final class Upstreams {
    private static final String SECTION = "upstreams";

    private Upstreams() {}

    /** Records the source and its upstreams in the target. */
    static void save(CopySettings settings, Connections connections) throws SQLException {
        Set<String> identities = new HashSet<>();
        ofSource(settings, connections).values().forEach(identities::addAll);
        try (Source source = settings.source().openSource(settings.id(), connections);
                Target target = settings.target().openTarget(connections)) {
            identities.add(source.identity());
            ObjectStore store = new ObjectStore(target, settings.id(), SECTION);
            store.create();
            identities.removeAll(store.entries().keySet());
            for (String identity : identities) {
                store.put(new ObjectStore.Entry(identity, null, ObjectStore.State.FOREIGN, null, null, null, null));
            }
            target.commit();
        }
    }

    /** Returns the upstreams of each table of the source that a copy writes, as far as the user may read them. */
    static Map<TableName, Set<String>> ofSource(CopySettings settings, Connections connections) throws SQLException {
        Map<TableName, Set<String>> upstreams = new HashMap<>();
        try (Target source = settings.source().openTarget(connections)) {
            for (Map.Entry<TableName, String> writer :
                    new StateStore(source, settings.id()).writers().entrySet()) {
                upstreams.put(
                        writer.getKey(),
                        new ObjectStore(source, writer.getValue(), SECTION)
                                .entries()
                                .keySet());
            }
        } catch (SQLException e) {
            if (!String.valueOf(e.getSQLState()).startsWith("42")) {
                throw e;
            }
        }
        return upstreams;
    }
}
