package io.millrace.broker.replica.simulation;

import java.util.EnumSet;
import java.util.Set;

/** What can be wrong on purpose, so that it is known that the simulation would find it. */
enum Defect {
    NONE,
    /** Replicas tell that records are on stable storage when they have been written only. */
    JOURNALED_TOO_EARLY,
    /** The leader answers when its own disk has the record. */
    LEADER_COMMITS_ALONE,
    /** A leader that asked for another member of the ISR goes on without it until it is told that it was granted. */
    WISH_NOT_COUNTED,
    /** The controller grants a wish that was made of an older state of the partition. */
    ANY_PARTITION_EPOCH,
    /** Who fetched before it lost its disk counts as the one that it is after that (KIP-903). */
    ANY_NODE_EPOCH,
    /** A node does not say that it comes with another disk. */
    LOSS_NOT_TOLD,
    /** Where nobody that has everything is there, anybody leads. */
    UNCLEAN_ELECTION,
    /** The leader commits with fewer replicas than the controller relies on. */
    MIN_ISR_IGNORED,
    /** A follower cuts its log at the high watermark it knows (KIP-101). */
    CUT_AT_HIGH_WATERMARK,
    /** A leader notes its epoch with the first record only (KAFKA-7415). */
    EPOCH_WITH_FIRST_RECORD,
    /** What was cut comes back after a power loss, behind what was written since. */
    CUT_WITHOUT_MARK,
    /** Who waits for an offset is told that it is committed when another leader's record there is. */
    WAITERS_OUTLIVE_LEADERSHIP,
    /** A node leads on without a lease. */
    LEASE_IGNORED,
    /** A controller gives leases after another one has taken over. */
    FORMER_CONTROLLER_GRANTS,
    /** A node gets a lease again before it has heard that it lost its partitions. */
    LEASE_BEFORE_METADATA,
    /** A new leader tells consumers of the end that it happens to know. */
    LATEST_OFFSET_TOO_EARLY,
    /** The ELR stays when {@code min.insync.replicas} is lowered. */
    ELR_OUTLIVES_MIN_ISR,
    /** A replica is removed without a new leader epoch, so its late progress report counts when it is added again. */
    REPLICA_REMOVED_IN_SAME_EPOCH,
    /** Cancelling a reassignment removes the new replicas, whoever has the records. */
    CANCEL_DROPS_NEW_REPLICAS,
    /** A replica stays eligible after a crash, although its log may be an older snapshot or cut short. */
    CRASHED_LOG_TRUSTED,
    /** A copy of a cleanly stopped node counts as that node, however old it is. */
    RESTORE_NOT_NOTICED,
    /** After an unclean shutdown the first running replica leads, not the longest. */
    LOGS_NOT_COMPARED,
    /** Nobody is elected when all eligible replicas have crashed. */
    NO_UNCLEAN_RECOVERY,
    /** A log with a hole or a corrupt record is never repaired. */
    DAMAGE_IGNORED,
    /** A follower truncates its damaged log without leaving the ISR first. */
    REPAIRED_WHILE_IN_SYNC,
    /** The metadata version rises as soon as one node supports it. */
    VERSION_RAISED_EARLY,
    /** Unregistering a node lowers the replication factor. */
    UNREGISTER_DROPS_REPLICA;

    /** They do harm only when several things go wrong in one order. */
    static final Set<Defect> RARE = EnumSet.of(ANY_PARTITION_EPOCH, ANY_NODE_EPOCH, FORMER_CONTROLLER_GRANTS, LEASE_BEFORE_METADATA);
}
