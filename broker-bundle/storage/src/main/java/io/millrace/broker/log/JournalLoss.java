package io.millrace.broker.log;

import io.millrace.broker.log.file.DurableFile;
import io.millrace.broker.log.journal.JournalReplay;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports that a start found a log directory's journal incomplete. Recovery deletes the evidence, and the start may
 * still fail, so a flag file keeps the finding until the operator deletes it. The file is empty to fit on a full disk.
 */
final class JournalLoss {

    private static final Logger LOG = LoggerFactory.getLogger(JournalLoss.class);

    private final Path flag;
    /** Null if there is nothing to report. */
    private volatile String cause;

    private volatile boolean isNew;

    JournalLoss(Path logDirectory) {
        this.flag = logDirectory.resolve("journal.incomplete");
    }

    /** Called at startup, before the journal is deleted. */
    void check(JournalReplay journal, LogDirFiles.Found found) throws IOException {
        if (!journal.defects().isEmpty() && !allLogsWereClosed(found)) {
            DurableFile.replace(flag, "");
            cause = String.join(" and ", journal.defects());
            isNew = true;
        } else if (Files.exists(flag)) {
            cause = "an earlier start found a journal file missing or damaged";
        }
        finding().ifPresent(LOG::error);
    }

    /** Returns whether this start found the loss, so that any log in the directory may lack records. */
    boolean isNew() {
        return isNew;
    }

    Optional<String> finding() {
        if (cause == null || Files.notExists(flag)) {
            return Optional.empty();
        }
        return Optional.of(cause + " after an unclean shutdown. If the machine crashed or lost power, acknowledged"
                + " records may be lost unless another replica has them; compare the topics with what was produced,"
                + " then delete " + flag);
    }

    /** Such logs need no journal. Apache Kafka leaves no list of them, and closes all or none. */
    private static boolean allLogsWereClosed(LogDirFiles.Found found) {
        int logs = found.partitions().size();
        return found.clean()
                && found.closed().map(closed -> closed.size() >= logs).orElse(true);
    }
}
