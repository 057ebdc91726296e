package io.millrace.sql.source;

import io.millrace.sql.type.RelationName;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The database of a source, over one connection. Its methods throw {@link SqlException}. Thread-safe. */
public interface SourceServer extends AutoCloseable {

    /** Reads all tables of the database at one moment. */
    List<TableLayout> tables();

    /** Returns something that changes when one of the tables does, or another takes one of their names. It is cheap. */
    String fingerprint(Collection<SourceTable> tables);

    /** Whether one of the table's new partitions had rows when it was attached. */
    default boolean hasAttachedRows(TableLayout before, TableLayout now) {
        return false;
    }

    /** Whether the table or partition has REPLICA IDENTITY USING INDEX. */
    default boolean hasIndexIdentity(long relation) {
        return false;
    }

    /** Describes a lock on one of the tables for which the source's user has waited for some seconds. */
    default Optional<String> blockingLock(Collection<SourceTable> tables) {
        return Optional.empty();
    }

    /** Returns a position in the log after all earlier commits, which the connector will reach without further writes. */
    long mark();

    /** Returns where the log ends, and writes nothing. The connector may pass that only with the next commit. */
    default long end() {
        return mark();
    }

    /** From now on, a call that finds the catalog locked soon throws {@code CaptureOwner.BusyException}. */
    void limitLockWaits();

    /** Returns the topic of a table that was never renamed. */
    String topic(String prefix, RelationName table);

    /** Returns the settings of a new connector that depend on the kind of server. */
    Map<String, String> connectorConfig();

    /** Returns the connector's settings that capture these tables. @param tables by topic */
    Map<String, String> selection(String prefix, Map<String, RelationName> tables);

    @Override
    void close();
}
