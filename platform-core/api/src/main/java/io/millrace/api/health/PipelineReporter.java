package io.millrace.api.health;

import java.util.List;

/**
 * Reports what users have created in one part of the platform, for {@code GET /pipeline}. An OSGi service.
 *
 * <p>The kernel calls it every few seconds, from one thread at a time, and merges the reports of all nodes. A call may
 * block briefly. While there is nothing to report it must cost next to nothing, and must not load the feature.
 */
public interface PipelineReporter {

    /**
     * Returns the objects that this node reports. Each describes the whole cluster's work on it. One node, such as the
     * leader of a role, is enough; if several report the same object, the newest report counts.
     *
     * @throws RuntimeException if the objects are unknown. The kernel keeps the last report and marks it as outdated
     */
    List<PipelineObject> objects();
}
