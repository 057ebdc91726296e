package io.millrace.broker.login;

import io.millrace.api.text.TextFile;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.common.errors.RetriableException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the initial users at startup from a file in the data directory. Without them, no one could authenticate to
 * add other users. Each line has the form MECHANISM USER=CREDENTIAL, as written by {@code millrace secure}. The file is
 * deleted once the users are in the cluster metadata.
 */
public final class InitialUsers {

    private static final Logger LOG = LoggerFactory.getLogger(InitialUsers.class);
    private static final String FILE = "first-users.properties";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(50);

    private InitialUsers() {}

    /** @param data the broker's data directory; the file is its sibling */
    public static void importFile(Path data, ClusterMetadata metadata) {
        Path file = data.resolveSibling(FILE);
        if (!Files.exists(file)) {
            return;
        }
        try {
            List<ValueSet> users = TextFile.read(file).properties().entrySet().stream()
                    .map(user -> Users.record(user.getKey(), user.getValue()))
                    .toList();
            commit(metadata, users);
            Files.delete(file);
            LOG.info("imported {} credentials from {}", users.size(), file);
        } catch (RetriableException e) {
            throw new IllegalStateException(
                    file + " was not imported: the metadata quorum did not commit it within " + TIMEOUT.toSeconds()
                            + " s; start this node again when a majority of the voters is running",
                    e);
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    file + " cannot be imported: " + e.getMessage() + "; remove it, and run 'millrace secure' again",
                    e);
        }
    }

    /** Retries, because a cluster node that has just started cannot change metadata until it has a lease. */
    private static void commit(ClusterMetadata metadata, List<ValueSet> users) {
        long start = System.nanoTime();
        while (true) {
            try {
                metadata.decide(_ -> users);
                return;
            } catch (RetriableException e) {
                if (System.nanoTime() - start > TIMEOUT.toNanos()) {
                    throw e;
                }
                LockSupport.parkNanos(RETRY_BACKOFF.toNanos());
            }
        }
    }
}
