/**
 * Decides which replicas move where. It has no threads, clocks or I/O: it maps a metadata image and observations of the
 * nodes to metadata records, which the caller commits.
 *
 * <ul>
 *   <li>The controller's entry point: {@link Balancer}, with {@link NodeHistory} for everything that depends on time.
 *   <li>The planners, which work on a {@link Layout}: {@link ReplicaPlanner} and {@link LeaderPlanner}.
 *   <li>An operator's requests and their progress: {@link ClusterOperations} and {@link ClusterReport}.
 * </ul>
 */
package io.millrace.broker.balance;
