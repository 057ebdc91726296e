/**
 * Cluster membership: connects this node to the metadata quorum, and runs the controller while this node is the quorum
 * leader.
 *
 * <ul>
 *   <li>Entry point: {@link Cluster}; {@link ClusterNode} wires up a cluster member.
 *   <li>Metadata: {@link ReplicatedMetadata} is the quorum's state machine; {@link Voters} chooses the voters.
 *   <li>Broker lifecycle: {@link ClusterJoin}, {@link RegistrationRequest}, {@link Lease} (heartbeats and self-fencing)
 *       and {@link Discovery}.
 *   <li>Controller: {@link ActiveController} (broker fencing, controlled shutdown) and {@link OfflinePartitions}
 *       (unclean recovery, unclean leader election). The decisions are in {@link io.millrace.broker.control}.
 *   <li>Data loss detection: {@link StorageEvidence}, {@link StartHistory} and {@link UnreportedLoss}.
 *   <li>Disaster recovery: {@link Recovery} and {@link Rejoin}; {@link Lineage} and {@link Exclusion} prevent a split
 *       brain.
 * </ul>
 */
package io.millrace.broker.cluster;
