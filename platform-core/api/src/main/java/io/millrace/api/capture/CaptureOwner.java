package io.millrace.api.capture;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Follows the tasks of the CDC connectors that SQL sources own. An OSGi service. Thread-safe. */
public interface CaptureOwner {

    /** The setting that keeps the topics of renamed tables, as a URL's query: {@code new-topic=old-topic}. */
    String ROUTES = "millrace.owner.routes";

    /** The setting that lists the topics of tables without a key, whose events must not be applied twice. */
    String KEYLESS = "millrace.owner.keyless";

    /** The header of an event that SQL skips, because other events have its effect at the right point. */
    String REDUNDANT = "millrace.redundant";

    /** The setting that says that the URL has variables. The stored task settings then have the URL, not its password. */
    String URL_HAS_VARIABLES = "millrace.owner.url.variables";

    /**
     * Called when a task begins to read, after it has fenced its predecessor and while it has no uncommitted record.
     *
     * @param config the connector's settings, with variables resolved
     * @param hasOffset false if the task is about to take its initial snapshot
     * @return empty if no source owns the connector
     */
    Optional<Session> open(Map<String, String> config, boolean hasOffset);

    /**
     * The end of a database transaction, at which the topics have exactly the database's state.
     *
     * @param position in the database's log
     * @param ends the end offset at that point of each topic that the session has written
     */
    record Boundary(long position, Map<String, Long> ends) {}

    /**
     * A Relation message of PostgreSQL, which describes a table or partition as it was at the change that follows.
     *
     * @param preceding the OID in the Relation message directly before, which for a partition is that of its table; or 0
     * @param replicaIdentity as in {@code pg_class}
     * @param commit where the commit record of its transaction begins
     */
    record RelationMessage(long oid, long preceding, char replicaIdentity, long commit) {}

    /**
     * A call has waited too long for a lock in the database, and can be repeated later. The task must go on reading,
     * because whoever wants that lock may be waiting for the task's own transaction.
     */
    final class BusyException extends RuntimeException {
        private static final long serialVersionUID = 1;

        public BusyException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /**
     * One run of a task. Any method may throw if the database or the broker does not answer, and
     * {@link BusyException} if the database's catalog is locked.
     */
    interface Session extends AutoCloseable {

        /** Returns the settings that override the connector's. */
        Map<String, String> settings();

        /** Returns the settings that capture only the tables of these topics. */
        Map<String, String> settings(Set<String> topics);

        /** Returns the topics whose tables need a snapshot before any further change. */
        Set<String> snapshots();

        /** Returns for each topic a position in the log that its table's last or coming snapshot follows. */
        Map<String, Long> snapshotPositions();

        /** Returns where the topics of the tables end before the task's first record. */
        default Map<String, Long> endOffsets() {
            return Map.of();
        }

        /** Returns a position after all earlier commits, which the stream will reach without further writes. */
        long mark();

        /** Called on the streaming thread, before the change is polled. Must not block. */
        default void received(RelationMessage message) {}

        /**
         * Called after each commit of the task, which writes nothing until this returns.
         *
         * @param fields by topic, the lists of field names that have appeared in rows since the last call
         * @param boundary the last one among the committed records; null if there is none
         * @return whether the task must open a new session
         */
        boolean committed(Map<String, Set<List<String>>> fields, Boundary boundary);

        @Override
        void close();
    }
}
