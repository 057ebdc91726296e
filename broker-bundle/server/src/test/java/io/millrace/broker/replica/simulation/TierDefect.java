package io.millrace.broker.replica.simulation;

/** A defect around the real uploader, which the invariants of tiered storage must find. */
enum TierDefect {
    NONE,
    /** The store ignores the condition of a write, so a former leader replaces the manifest. */
    UNCONDITIONAL_WRITES,
    /** The store acknowledges an index object that it does not keep. */
    LOST_OBJECT,
    /** The store loses the last batch of a segment. */
    SHORT_OBJECT,
    /** The store acknowledges deletions and keeps the objects. */
    IGNORED_DELETIONS,
    /** The leader deletes its closed segments without waiting for the manifest. */
    EARLY_LOCAL_DELETION,
    BOOTSTRAP_WITHOUT_PRODUCERS,
    BOOTSTRAP_WITHOUT_EPOCHS
}
