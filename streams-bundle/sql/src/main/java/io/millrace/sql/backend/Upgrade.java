package io.millrace.sql.backend;

import io.millrace.sql.type.SqlState;
import io.millrace.streams.flow.BuiltInJobs;

/** Keeps a rolling upgrade from storing what the nodes of the previous release cannot read. */
record Upgrade(Resources resources) {

    boolean isComplete() {
        return resources.node.require(BuiltInJobs.class).allNodesSupportIndexes();
    }

    /** @param feature such as "CREATE INDEX" */
    void require(String feature) {
        if (!isComplete()) {
            throw SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE.error(
                    feature + " needs this release on every node; finish the rolling upgrade first");
        }
    }
}
