package io.millrace.broker.login;

import io.millrace.api.text.TextFile;
import io.millrace.broker.metadata.ClusterImage;
import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.MetadataRecord.ValueSet;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.security.scram.ScramCredential;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Imports the initial users at startup from a file in the data directory. Without them, no one could authenticate to
 * add other users. Each line has the form MECHANISM USER=CREDENTIAL, as written by {@code millrace secure}. The file is
 * deleted once the users are in the cluster metadata.
 *
 * <p>Users can also come from a directory with one password file per user, as a container's mounted secret has them.
 */
public final class InitialUsers {

    /** The setting for the directory of password files. */
    public static final String DIRECTORY = "users.directory";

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
            commit(metadata, _ -> users);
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

    /**
     * Reads the password files. Names that start with a dot are skipped, because Kubernetes keeps its own links there.
     *
     * @param directory the value of {@link #DIRECTORY}; empty for none
     * @return passwords by user name
     * @throws IllegalStateException if the directory cannot be used
     */
    public static Map<String, String> readDirectory(String directory, boolean isSecured) {
        if (directory.isBlank()) {
            return Map.of();
        }
        String setting = DIRECTORY + "=" + directory;
        if (!isSecured) {
            throw new IllegalStateException(setting
                    + " has no effect, because no listener authenticates its clients; set listen.protocol=SASL_SSL");
        }
        Map<String, String> passwords = new TreeMap<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(directory), "[!.]*")) {
            for (Path file : files) {
                String password = TextFile.readUnicode(file).replaceFirst("\\R\\z", "");
                if (password.isEmpty()) {
                    throw new IllegalStateException(
                            setting + ": " + file + " is empty; write the user's password into it");
                }
                passwords.put(file.getFileName().toString(), password);
            }
        } catch (IOException e) {
            throw new IllegalStateException(
                    setting + " cannot be read (" + e + "); it must contain only readable files, one per user", e);
        }
        return passwords;
    }

    /** Creates the users that do not exist. An existing user keeps its password, which may have been changed since. */
    public static void createMissing(Map<String, String> passwords, ClusterMetadata metadata) {
        if (passwords.isEmpty() || credentials(passwords, metadata.image()).isEmpty()) {
            return;
        }
        commit(metadata, image -> credentials(passwords, image));
        LOG.info("created the missing users of {}", DIRECTORY);
    }

    private static List<ValueSet> credentials(Map<String, String> passwords, ClusterImage image) {
        List<ValueSet> records = new ArrayList<>();
        Set<String> existing = Users.all(image).keySet();
        passwords.forEach((user, password) -> {
            if (!existing.contains(user)) {
                for (ScramMechanism mechanism : ScramMechanism.values()) {
                    records.add(Users.record(mechanism, user, credential(mechanism, password)));
                }
            }
        });
        return records;
    }

    private static ScramCredential credential(ScramMechanism mechanism, String password) {
        try {
            return new ScramFormatter(mechanism).generateCredential(password, Users.ITERATIONS);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Retries, because a cluster node that has just started cannot change metadata until it has a lease. */
    private static void commit(ClusterMetadata metadata, Function<ClusterImage, List<ValueSet>> users) {
        long start = System.nanoTime();
        while (true) {
            try {
                metadata.decide(users::apply);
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
