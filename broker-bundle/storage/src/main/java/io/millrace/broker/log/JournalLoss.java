package io.millrace.broker.log;

import io.millrace.broker.log.journal.JournalReplay;
import java.util.Optional;

/** Decides whether a start must report that its journal is incomplete. What the journal held is then unknown. */
final class JournalLoss {

    private JournalLoss() {}

    static Optional<String> find(JournalReplay journal, LogDirFiles.Found found) {
        if (journal.defects().isEmpty() || allLogsWereClosed(found)) {
            return Optional.empty();
        }
        return Optional.of(String.join(" and ", journal.defects())
                + " after an unclean shutdown. If the machine crashed or lost power, the latest acknowledged records are"
                + " lost unless another replica has them; compare the topics with what was produced. A restart clears"
                + " this finding");
    }

    /** Such logs need no journal. Apache Kafka leaves no list of them, and closes all or none. */
    private static boolean allLogsWereClosed(LogDirFiles.Found found) {
        return found.clean()
                && found.closed()
                        .map(closed -> closed.size() >= found.partitions().size())
                        .orElse(true);
    }
}
