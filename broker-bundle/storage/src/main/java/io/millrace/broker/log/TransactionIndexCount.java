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

    /**
     * Returns 0 if there is no file, as for segments of Kafka and of earlier releases. A file without a valid count
     * means at least one entry, because none is written for an empty index.
     */
    static int read(Path index) throws IOException {
        try {
            Matcher content = CONTENT.matcher(Files.readString(fileOf(index), StandardCharsets.ISO_8859_1));
            return content.matches() ? Integer.parseInt(content.group(1)) : 1;
        } catch (NoSuchFileException _) {
            return 0;
        }
    }

    /** A failed write is only logged, so that recovery and compaction work on a full disk. It leaves an empty file. */
    static void write(Path index, int entries) throws IOException {
        Path file = fileOf(index);
        if (entries == 0) {
            Files.deleteIfExists(file);
            return;
        }
        try {
            Files.writeString(file, HEADER + entries + "\n");
        } catch (IOException e) {
            LOG.warn("cannot write {}, so a short transaction index could go unnoticed: {}", file, e.toString());
            // An older count may be too high.
            if (Files.exists(file) && Files.size(file) > 0) {
                Files.delete(file);
            }
        }
    }

    private static Path fileOf(Path index) {
        String name = index.getFileName().toString();
        return index.resolveSibling(name.substring(0, name.lastIndexOf('.')) + SUFFIX);
    }
}
