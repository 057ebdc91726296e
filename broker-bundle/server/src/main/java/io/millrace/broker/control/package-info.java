/**
 * The controller's decision logic. It has no threads, clocks or I/O: it maps a metadata image and a request to metadata
 * records, which the caller commits.
 *
 * <ul>
 *   <li>Broker registration, heartbeats and broker fencing: {@link Controller}, {@link Leases}, {@link RestartedNode}
 *       and {@link NodeRemoval}.
 *   <li>Leader election and the ELR: {@link LeaderElection}, {@link PreferredLeaders}, {@link UncleanRecovery},
 *       {@link UncleanLeaderElection} and {@link DiskFailure}.
 *   <li>ISR shrink, ISR expansion and leader fencing: {@link IsrChange}.
 *   <li>Replica assignment: {@link Reassignment}, {@link ReplicaExpansion} and {@link ReplicaReplacement}.
 *   <li>Rules that every change must preserve: {@link PartitionInvariants}.
 * </ul>
 */
package io.millrace.broker.control;
