package io.millrace.streams.flow;

import java.util.Map;

/** Defines jobs whose code is part of the platform, and not of a plugin. An OSGi service. Thread-safe. */
public interface FlowHost {

    /** The prefix of every {@link #kind}. */
    String PREFIX = "millrace:";

    /** Returns what its jobs have in place of a job class, such as {@code millrace:sql}. */
    String kind();

    /**
     * Defines a job's program. Does not block.
     *
     * @throws IllegalArgumentException if the config is invalid
     */
    FlowProgram define(String job, Map<String, String> config);
}
