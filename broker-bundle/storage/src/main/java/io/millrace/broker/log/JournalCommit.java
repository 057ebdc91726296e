package io.millrace.broker.log;

import io.millrace.broker.log.journal.Journal;
import java.io.IOException;

/**
 * One log's part in a group commit.
 *
 * @param staged the end of what the journal already has
 * @param end what the commit makes durable, in the same segment
 */
record JournalCommit(LogFlush log, LogPosition staged, LogPosition end) {

    int unstagedBytes() {
        return end.position() - staged.position();
    }

    /** Copies the unstaged batches from the segment. Returns false if the journal's frame is too full. */
    boolean addTo(Journal journal) throws IOException {
        if (unstagedBytes() == 0) {
            return true;
        }
        boolean added = false;
        try {
            added = journal.add(
                    log,
                    staged.offset(),
                    end.offset(),
                    unstagedBytes(),
                    buffer -> end.segment().readInto(buffer, staged.position()));
            return added;
        } finally {
            log.endCopy(end, added);
        }
    }
}
