package io.millrace.broker.replica.simulation;

import java.util.EnumSet;
import java.util.Set;

/** Bugs that are injected on purpose, to prove that the simulation finds them. */
enum Defect {
    NONE,
    /** Replicas report records as on stable storage when they have only been written. */
    JOURNALED_TOO_EARLY,
    /** The leader acknowledges as soon as its own disk has the record. */
    LEADER_COMMITS_ALONE,
    /** A leader that proposed an ISR expansion commits without the new member until the change is confirmed. */
    PROPOSED_ISR_NOT_COUNTED,
    /** The controller accepts an ISR change that is based on an older partition epoch. */
    ANY_PARTITION_EPOCH,
    /** A fetch from before a node lost its disk counts for its new registration (KIP-903). */
    ANY_NODE_EPOCH,
    /** A node does not report that its disk was replaced. */
    LOSS_NOT_REPORTED,
    /** Any replica is elected when no complete one is live. */
    UNCLEAN_ELECTION,
    /** The leader commits with fewer replicas than the controller relies on. */
    MIN_ISR_IGNORED,
    /** A follower truncates its log to its high watermark (KIP-101). */
    TRUNCATE_TO_HIGH_WATERMARK,
    /** A leader records its leader epoch only with the first record (KAFKA-7415). */
    EPOCH_WITH_FIRST_RECORD,
    /** Truncated records reappear after a power loss, after the records that were written since. */
    TRUNCATION_NOT_JOURNALED,
    /** A waiting producer is acknowledged when another leader's record at its offset is committed. */
    WAITERS_OUTLIVE_LEADERSHIP,
    /** A node keeps leading without a lease. */
    LEASE_IGNORED,
    /** A controller grants leases after another one has taken over. */
    FORMER_CONTROLLER_GRANTS,
    /** A node gets a new lease before it has learned that it lost its partitions. */
    LEASE_BEFORE_METADATA,
    /** A new leader returns its stale high watermark as the latest offset. */
    LATEST_OFFSET_TOO_EARLY,
    /** The ELR stays when {@code min.insync.replicas} is lowered. */
    ELR_OUTLIVES_MIN_ISR,
    /** A replica is removed without a new leader epoch, so its late progress report counts when it is added again. */
    REPLICA_REMOVED_IN_SAME_EPOCH,
    /** Cancelling a reassignment removes the new replicas, even if only they have the records. */
    CANCEL_DROPS_NEW_REPLICAS,
    /** A replica stays eligible after a crash, although its log may be an older snapshot or cut short. */
    CRASHED_LOG_TRUSTED,
    /** A copy of a cleanly stopped node counts as that node, however old it is. */
    RESTORE_NOT_NOTICED,
    /** After an unclean shutdown the first running replica leads, not the longest. */
    LOGS_NOT_COMPARED,
    /** No leader is elected when all eligible replicas have crashed. */
    NO_UNCLEAN_RECOVERY,
    /** A log with a hole or a corrupt record is never repaired. */
    DAMAGE_IGNORED,
    /** A follower truncates its damaged log without leaving the ISR first. */
    REPAIRED_WHILE_IN_SYNC,
    /** The metadata version rises as soon as one node supports it. */
    VERSION_RAISED_EARLY,
    /** Unregistering a node lowers the replication factor. */
    UNREGISTER_DROPS_REPLICA;

    /** Defects that do harm only when several faults occur in a particular order. */
    static final Set<Defect> RARE =
            EnumSet.of(ANY_PARTITION_EPOCH, ANY_NODE_EPOCH, FORMER_CONTROLLER_GRANTS, LEASE_BEFORE_METADATA);
}
