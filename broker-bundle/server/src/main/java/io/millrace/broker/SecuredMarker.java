package io.millrace.broker;

import io.millrace.broker.log.file.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records in the data directory that it was secured. The settings that secure a node are in the configuration
 * directory, and a start with a fresh configuration must not serve the data without authentication.
 */
final class SecuredMarker {

    static final String OVERRIDE = "allow.security.downgrade";

    private static final Logger LOG = LoggerFactory.getLogger(SecuredMarker.class);
    private static final String FILE = "secured";
    /** Files that also show a secured node: one is left by an earlier release, one by {@code millrace secure}. */
    private static final String REST_SECRET = "run/rest.secret";

    private static final String FIRST_USERS = "first-users.properties";

    private SecuredMarker() {}

    /**
     * Creates the marker atomically and with content, because an empty one has a meaning.
     *
     * @param data the broker's data directory
     */
    static void write(Path data) throws IOException {
        Files.createDirectories(data);
        DurableFile.replace(data.resolve(FILE), "version=1\n");
    }

    /** Only the release that exempted SASL listeners from plain {@code ssl.client.auth} left an empty marker. */
    static boolean exemptsSaslListeners(Path data) {
        try {
            return Files.size(data.resolve(FILE)) == 0;
        } catch (IOException _) {
            return false;
        }
    }

    /**
     * @param isSecured whether the node is about to start with authentication or ACLs
     * @param keepsExemption whether a listener depends on {@link #exemptsSaslListeners}; if none does, it ends for good
     * @throws IllegalStateException if only the directory is secured, and {@link #OVERRIDE} is not set
     */
    static void reconcile(BrokerConfig config, boolean isSecured, boolean keepsExemption) {
        Path data = config.data().toAbsolutePath();
        Path marker = data.resolve(FILE);
        if (isSecured) {
            if (!Files.exists(marker) || !keepsExemption && exemptsSaslListeners(data)) {
                create(marker);
            }
            return;
        }
        if (Stream.of(marker, data.resolveSibling(REST_SECRET), data.resolveSibling(FIRST_USERS))
                .noneMatch(Files::exists)) {
            return;
        }
        if (!config.getBoolean(OVERRIDE)) {
            throw new IllegalStateException("data directory " + data.getParent() + " was secured, but these settings"
                    + " allow access without"
                    + " authentication; start with its"
                    + " previous settings (--etc DIR),"
                    + " secure it again (--secure), or"
                    + " run it unsecured on purpose with"
                    + " --set " + OVERRIDE + "=true");
        }
        try {
            Files.deleteIfExists(marker);
        } catch (IOException e) {
            throw new IllegalStateException("cannot delete " + marker + " (" + e + "); make its directory writable", e);
        }
        LOG.warn(
                "data directory {} was secured and now runs without authentication ({}=true)",
                data.getParent(),
                OVERRIDE);
    }

    private static void create(Path marker) {
        try {
            write(marker.getParent());
        } catch (IOException e) {
            // A node on a full disk still starts and serves what it has.
            LOG.warn("cannot create {}, which prevents a later start without authentication: {}", marker, e.toString());
        }
    }
}
