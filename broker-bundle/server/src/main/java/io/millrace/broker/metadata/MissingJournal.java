package io.millrace.broker.metadata;

import io.millrace.broker.log.LogStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Keeps a standalone node that has lost its metadata journal from starting without its topics, users and ACLs. */
final class MissingJournal {

    private MissingJournal() {}

    /** @throws IllegalStateException if there are logs but no metadata, which no crash can cause */
    static void check(Path journal, LogStore store) throws IOException {
        boolean isMissing = Files.notExists(journal);
        if ((isMissing || Files.size(journal) == 0) && !store.logs().isEmpty()) {
            throw new IllegalStateException("the metadata journal " + journal.toAbsolutePath() + " is "
                    + (isMissing ? "missing" : "empty") + ", but there are partitions in " + store.folders()
                    + "; put the file back or restore a backup. To start without any topics, users and ACLs, move"
                    + " the partitions' directories away");
        }
    }
}
