package io.millrace.broker;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a data directory remember that it was secured. The settings that secure a node are in the configuration
 * directory, and a start with a fresh one must not serve the data to everybody.
 */
final class SecuredMarker {

    static final String OVERRIDE = "allow.security.downgrade";

    private static final Logger LOG = LoggerFactory.getLogger(SecuredMarker.class);
    private static final String FILE = "secured";
    /** What a secured node of an earlier release leaves behind, and what {@code millrace secure} leaves for the next start. */
    private static final String REST_SECRET = "run/rest.secret";
    private static final String FIRST_USERS = "first-users.properties";

    private SecuredMarker() {
    }

    /**
     * @param isSecured whether the node is about to start with logins or ACLs
     * @throws IllegalStateException if it is not, the directory was secured, and the configuration does not allow that
     */
    static void reconcile(BrokerConfig config, boolean isSecured) {
        Path data = config.data().toAbsolutePath();
        Path marker = data.resolve(FILE);
        if (isSecured) {
            create(marker);
            return;
        }
        if (Stream.of(marker, data.resolveSibling(REST_SECRET), data.resolveSibling(FIRST_USERS)).noneMatch(Files::exists)) {
            return;
        }
        if (!config.getBoolean(OVERRIDE)) {
            throw new IllegalStateException("data directory " + data.getParent() + " was secured, but these settings"
                    + " let everybody in without a login; start with the settings it had (--etc DIR), secure it again"
                    + " (--secure), or open it on purpose with --set " + OVERRIDE + "=true");
        }
        try {
            Files.deleteIfExists(marker);
        } catch (IOException failed) {
            throw new IllegalStateException("cannot delete " + marker + " (" + failed + "); make its directory writable", failed);
        }
        LOG.warn("data directory {} was secured and is now open to everybody ({}=true)", data.getParent(), OVERRIDE);
    }

    private static void create(Path marker) {
        try {
            if (!Files.exists(marker)) {
                Files.createDirectories(marker.getParent());
                Files.createFile(marker);
            }
        } catch (IOException failed) {
            // A node on a full disk still starts and serves what it has.
            LOG.warn("cannot create {}, which keeps the node from starting without logins: {}", marker, failed.toString());
        }
    }
}
