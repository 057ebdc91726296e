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
 * Users that somebody who can write to the data folder wants to have from the next start on: without one, nobody could log in to add others. A line each, of the
 * form MECHANISM USER=CREDENTIAL, as {@code millrace secure} writes them. The file is gone once they are in the cluster's metadata.
 */
public final class FirstUsers {

    private static final Logger LOG = LoggerFactory.getLogger(FirstUsers.class);
    private static final String FILE = "first-users.properties";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Duration PAUSE = Duration.ofMillis(50);

    private FirstUsers() {
    }

    /** @param data the broker's own folder, beside which the file is */
    public static void enter(Path data, ClusterMetadata metadata) {
        Path file = data.resolveSibling(FILE);
        if (!Files.exists(file)) {
            return;
        }
        try {
            List<ValueSet> users = TextFile.read(file).properties().entrySet().stream().map(user -> Users.record(user.getKey(), user.getValue())).toList();
            agree(metadata, users);
            Files.delete(file);
            LOG.info("{} credentials of {} are in force", users.size(), file);
        } catch (RetriableException alone) {
            throw new IllegalStateException(file + " is not in force, since the other nodes have not agreed on it within " + PATIENCE.toSeconds()
                    + " s; start this node again when more than half of them are there", alone);
        } catch (IOException | RuntimeException unusable) {
            throw new IllegalStateException(file + " cannot be taken over: " + unusable.getMessage() + "; remove it, and run 'millrace secure' again", unusable);
        }
    }

    /** A node of several that has just started takes no part in decisions before it has a lease. */
    private static void agree(ClusterMetadata metadata, List<ValueSet> users) {
        long began = System.nanoTime();
        while (true) {
            try {
                metadata.decide(_ -> users);
                return;
            } catch (RetriableException notYet) {
                if (System.nanoTime() - began > PATIENCE.toNanos()) {
                    throw notYet;
                }
                LockSupport.parkNanos(PAUSE.toNanos());
            }
        }
    }
}
