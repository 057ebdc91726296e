package io.millrace.broker.log;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file that says how many entries a {@code .txnindex} has. Without it, a missing or short index looks like that of
 * a segment with fewer aborted transactions.
 *
 * <p>It is written after the index is durable, and is not synced. After a power failure, a count that is too high only
 * causes a rebuild, and one that is too low is corrected when the index is first read.
 */
final class TransactionIndexCount {

    static final String SUFFIX = ".txn-count";

    private static final Logger LOG = LoggerFactory.getLogger(TransactionIndexCount.class);
    private static final String HEADER = "version: 0\nentries: ";
    private static final Pattern CONTENT = Pattern.compile(HEADER + "(\\d{1,9})\n");

    private TransactionIndexCount() {}

    /** Returns 0 if the count is unknown, as for segments of Kafka and of earlier releases. */
    static int read(Path index) throws IOException {
        try {
            Matcher content = CONTENT.matcher(Files.readString(fileOf(index), StandardCharsets.ISO_8859_1));
            return content.matches() ? Integer.parseInt(content.group(1)) : 0;
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** Leaves the count unknown if it cannot be written, so that recovery and compaction work on a full disk. */
    static void write(Path index, int entries) throws IOException {
        Path file = fileOf(index);
        if (entries > 0) {
            try {
                Files.writeString(file, HEADER + entries + "\n");
                return;
            } catch (IOException e) {
                LOG.warn(
                        "cannot write {}, so a loss of the transaction index would go unnoticed: {}",
                        file,
                        e.toString());
            }
        }
        Files.deleteIfExists(file);
    }

    private static Path fileOf(Path index) {
        String name = index.getFileName().toString();
        return index.resolveSibling(name.substring(0, name.lastIndexOf('.')) + SUFFIX);
    }
}
