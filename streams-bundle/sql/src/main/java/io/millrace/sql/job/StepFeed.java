package io.millrace.sql.job;

import io.millrace.sql.epoch.Snapshot;
import java.util.Map;

/** Feeds a stage of a transactional view in steps. A step goes from one epoch to a later one, and steps count from 1. */
interface StepFeed {

    enum Outcome {
        WAITING,
        PROGRESS,
        STEP_COMPLETE
    }

    /**
     * The names of the components are stored.
     *
     * @param snapshot where the step ends, or the last one did
     * @param open whether the first stage is within a step
     * @param completed in a later stage, the last step that each sender has completed
     * @param buffered the number of messages that a later stage has ever buffered
     */
    record Saved(Snapshot snapshot, boolean open, Map<Integer, Long> completed, long buffered) {
        static final Saved NEW = new Saved(Snapshot.NONE, false, Map.of(), 0);
    }

    /** Processes at most one record. */
    Outcome advance(long step, long now);

    /** Where the completed step ends. Only the first and the last stage know it. */
    Snapshot snapshot();

    /** Called before each commit. */
    Saved save();
}
