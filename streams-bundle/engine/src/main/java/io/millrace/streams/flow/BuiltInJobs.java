package io.millrace.streams.flow;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/** Creates and deletes the jobs of a {@link FlowHost} on all nodes. An OSGi service. Thread-safe. */
public interface BuiltInJobs {

    /**
     * Creates a job. It is durable when this method returns.
     *
     * @return false if a job of that name exists
     * @throws io.millrace.api.http.HttpError if a node is too old to run it
     */
    boolean create(String name, String kind, Map<String, String> config) throws IOException;

    /** Deletes the job if it exists. It has stopped on this node when this method returns, and stops on others soon. */
    void delete(String name) throws IOException;

    /** Returns the config of a job; empty if this node does not know the job. */
    default Optional<Map<String, String>> config(String name) {
        return Optional.empty();
    }

    /** False during a rolling upgrade from a release without transactional SQL views. */
    default boolean allNodesSupportEpochs() {
        return true;
    }

    /** False during a rolling upgrade from a release without SQL indexes, or views that can be replaced. */
    default boolean allNodesSupportIndexes() {
        return true;
    }
}
