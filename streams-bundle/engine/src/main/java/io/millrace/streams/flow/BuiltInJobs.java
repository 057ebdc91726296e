package io.millrace.streams.flow;

import java.io.IOException;
import java.util.Map;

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
}
