package io.millrace.cdc.copy.apply;

import io.millrace.cdc.copy.database.Connections;
import io.millrace.cdc.copy.database.Database;
import io.millrace.cdc.copy.database.Target;
import io.millrace.cdc.copy.plan.Rules;
import java.sql.SQLException;

/**
 * The settings of a copy.
 *
 * @param id          the name of the objects that the copy creates on both servers
 * @param keepDropped whether the data of dropped tables and columns is archived in the target
 * @param replace     whether a target table that the copy did not create may be replaced
 */
public record CopySettings(
        String id,
        Database source,
        Database target,
        Rules rules,
        boolean keepDropped,
        boolean replace,
        int snapshotThreads) {

    /** For writing rows or definitions. */
    Target openTarget(Connections connections) throws SQLException {
        return target.openTargetOf(source, connections);
    }
}
