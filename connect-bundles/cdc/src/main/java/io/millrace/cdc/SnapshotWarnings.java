package io.millrace.cdc;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports, in a task's status, the snapshots that the user did not request and that can make a copy differ. */
public record SnapshotWarnings(String connector, Warnings warnings) {

    /** The start of each of these warnings. */
    public static final String PREFIX = "the snapshot was repeated";

    private static final Logger LOG = LoggerFactory.getLogger(SnapshotWarnings.class);

    /** All rows are sent again, followed by all changes since the first attempt. */
    public void interrupted() {
        warnings.add(PREFIX + " after an interruption, so some rows are in their topic twice; remove the duplicates"
                + " from downstream copies that have no key or only append");
    }

    /** All rows are sent again, without the changes since the stored offset. */
    public void changesLost(String reason) {
        LOG.warn(SnapshotMode.resnapshotWarning(connector, reason));
        warnings.add(PREFIX + ", and rows that were deleted meanwhile remain in downstream copies; compare them with"
                + " the source, or rebuild them. Cause: " + reason);
    }
}
