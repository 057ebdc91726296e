package io.millrace.sql.catalog;

import io.millrace.sql.type.Column;
import io.millrace.sql.type.RelationName;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * The relations that one caller sees, and the execution of the statements that change them. It enforces the caller's
 * ACLs. One thread uses it at a time. Its methods may block, and report errors as {@link SqlException}.
 */
public interface Backend extends AutoCloseable {

    /** Opens a backend for each session. Thread-safe. */
    interface Factory {
        Backend open(Caller caller);
    }

    /** Runs the binding and the start of a query, whose calls may share one read of the catalog. */
    default <T> T startQuery(Supplier<T> start) {
        return start.get();
    }

    Optional<Relation> find(RelationName name);

    /** Returns a relation with the columns that it had when a view was created. */
    default Relation asSeenBy(RelationName view, Relation relation) {
        return relation;
    }

    /** Whether a column has got another type since the relation was found. */
    default boolean hasOtherTypes(Relation relation) {
        return false;
    }

    /** Called before the scans of a plan, so that they can read one snapshot. */
    default void beginScans(Set<RelationName> scanned, Execution execution) {}

    /** Whether there is a source, table, view or sink with this name that the caller may describe. */
    default boolean hasObject(RelationName name) {
        return find(name).isPresent();
    }

    /** @param privilege as PostgreSQL names it, such as {@code SELECT} */
    default boolean hasPrivilege(RelationName relation, String privilege) {
        return true;
    }

    /** Returns the relations that the caller may describe. */
    List<Relation> relations();

    /**
     * Reads the current rows of a relation that is not a plain view.
     *
     * @param columns the columns to return, in this order
     * @param bounds  conditions that all wanted rows meet; the cursor may return other rows, too
     */
    Cursor scan(Relation relation, List<Column> columns, List<ScanBound> bounds, Execution execution);

    /** Returns the indexes of a relation, that of its primary key first. */
    default List<Index> indexes(Relation relation) {
        return List.of();
    }

    /**
     * Builds one of the {@link #indexes} if necessary. Call it before {@link #beginScans}, or the snapshot would age
     * meanwhile. Empty if the index cannot be used now.
     */
    default Optional<IndexReader> index(Relation relation, List<Column> columns, Index index, Execution execution) {
        return Optional.empty();
    }

    /** Returns the columns of the command's result without executing it; none if it returns no rows. */
    List<Column> describe(Command command);

    Result execute(Command command, Execution execution);

    /** Starts a transaction block. Its changes of rows are visible to this backend alone until {@link #commit}. */
    default void begin() {}

    /** Ends the block, also if it throws. */
    default void commit(Execution execution) {}

    /** Ends the block, and discards its changes of rows. */
    default void rollback() {}

    /** Returns a mark of the block's changes so far. */
    default int savepoint() {
        return 0;
    }

    /** Discards the changes of rows since a mark, which stays valid. */
    default void rollbackTo(int savepoint) {}

    /** Returns what tells an object from earlier and later ones of its name; null if there is none. */
    default String objectId(RelationName name) {
        return null;
    }

    /** Whether the caller may see and end the sessions of other users. */
    default boolean managesSessions() {
        return false;
    }

    @Override
    default void close() {}
}
