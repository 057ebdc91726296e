package io.millrace.broker.log;

import io.millrace.broker.log.LogRecovery.Known;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Finds segments that may have lost their {@code .txnindex} together with its {@link TransactionIndexCount}, as when an
 * operator deletes all index files. Such a segment would pass for one without aborted transactions.
 */
final class LostIndexes {

    private LostIndexes() {}

    /** Checks the segments that recovery does not read. As in Kafka, a missing offset index is the evidence. */
    static void check(PartitionFolder directory, PartitionFolder.Content content, Known known) throws IOException {
        List<Long> bases = content.logs();
        for (int i = 0; i < bases.size(); i++) {
            long base = bases.get(i);
            boolean isTrusted = known.clean() || (i + 1 < bases.size() && bases.get(i + 1) < known.trustedUntil());
            if (isTrusted && !content.indexed().contains(base) && Files.size(directory.log(base)) > 0) {
                requestRebuild(directory, base);
            }
        }
    }

    /** Whether the segment has a transaction index, or is known to need one. */
    static boolean hasTransactionIndex(PartitionFolder directory, long base) throws IOException {
        Path index = transactionIndex(directory, base);
        return Files.exists(index) || TransactionIndexCount.read(index) > 0;
    }

    /** The index is rebuilt when it is first read, even if that is after another restart. */
    static void requestRebuild(PartitionFolder directory, long base) throws IOException {
        if (!hasTransactionIndex(directory, base)) {
            TransactionIndexCount.write(transactionIndex(directory, base), 1);
            if (!hasTransactionIndex(directory, base)) {
                throw new IOException(transactionIndex(directory, base)
                        + " may be lost, and no file can be created to rebuild it; free disk space and restart");
            }
        }
    }

    private static Path transactionIndex(PartitionFolder directory, long base) {
        return directory.path().resolve(PartitionFolder.name(base) + ".txnindex");
    }
}
