package io.millrace.schemas.store;

import io.millrace.schemas.registry.Change;
import java.util.List;
import java.util.Map;

/**
 * The ordered log of changes that all nodes share. Only the node that last called {@link #fenceOtherWriters} can append.
 * One thread may read while another writes. Methods block, and throw a {@link RegistryException} if the log is
 * unavailable.
 */
public interface SchemaLog extends AutoCloseable {

    /** Receives the log's contents in order. */
    interface Reader {

        void apply(List<Change> changes);

        /** The log was replaced, and will be read again from its start. */
        void reset();
    }

    /** Passes on the changes since the last call, at least up to every append that returned before this call. */
    void readToEnd(Reader reader);

    /** Whether another log has replaced the one that was last read, as far as this node knows. Does not block. */
    default boolean isReplaced() {
        return false;
    }

    /**
     * Creates the log if necessary, and makes this node its only writer. An earlier writer's append is then either
     * readable or will never be.
     *
     * @param isForBulkWrite whether the next append may take long; readers wait as long if this node dies in it
     * @return by context, the highest id that earlier writers assigned, even if the log has lost their records since
     */
    Map<String, Integer> fenceOtherWriters(boolean isForBulkWrite);

    /**
     * Appends all changes or none, durably.
     *
     * @return false if this node is not the writer, or the outcome is unknown; it must then fence and read again
     * @throws RegistryException if the log has a record that cannot be read, on which the changes might depend
     */
    boolean append(List<Change> changes);

    @Override
    void close();
}
