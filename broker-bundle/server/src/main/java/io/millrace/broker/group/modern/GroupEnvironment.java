package io.millrace.broker.group.modern;

import io.millrace.broker.config.NodeSettings;
import io.millrace.broker.metadata.ClusterImage;
import java.util.function.Supplier;

/**
 * What groups need to know of the cluster and the node.
 *
 * @param images returns the current metadata image without blocking
 * @param settings the node's settings; those of groups do not change while it runs
 */
public record GroupEnvironment(Supplier<ClusterImage> images, NodeSettings settings) {}
