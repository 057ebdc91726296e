package io.millrace.kernel.http;

import io.millrace.api.plugin.PluginScope;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import javax.security.auth.login.LoginContext;
import javax.security.auth.login.LoginException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks HTTP Basic credentials with the login modules of the JAAS entry {@code KafkaConnect}, as Kafka Connect's
 * {@code BasicAuthSecurityRestExtension} does (KIP-285). Thread-safe.
 */
final class JaasLogin {

    static final String EXTENSION = "org.apache.kafka.connect.rest.basic.auth.extension.BasicAuthSecurityRestExtension";

    private static final Logger LOG = LoggerFactory.getLogger(JaasLogin.class);
    private static final String ENTRY = "KafkaConnect";
    private static final String BASIC = "basic ";

    /** Captured at startup, because a connector can replace the JVM's configuration later. */
    private final Configuration configuration;

    private final ClassLoader modules;

    /** @throws IOException if the configuration has no usable entry */
    JaasLogin(Configuration configuration, ClassLoader modules) throws IOException {
        this.configuration = configuration;
        this.modules = modules;
        AppConfigurationEntry[] entries = configuration.getAppConfigurationEntry(ENTRY);
        if (entries == null || entries.length == 0) {
            throw new IOException("rest.extension.classes needs a JAAS file with the entry " + ENTRY
                    + "; name the worker's file with KAFKA_OPTS=-Djava.security.auth.login.config=FILE");
        }
        for (AppConfigurationEntry entry : entries) {
            if (entry.getLoginModuleName().endsWith(".PropertyFileLoginModule")) {
                requirePasswordFile(entry.getOptions().get("file"));
            }
        }
    }

    /** Uses the JVM's JAAS configuration. */
    static JaasLogin installed(ClassLoader modules) throws IOException {
        try {
            return new JaasLogin(Configuration.getConfiguration(), modules);
        } catch (SecurityException e) {
            throw new IOException("rest.extension.classes: the JAAS file cannot be read: " + e.getMessage(), e);
        }
    }

    private static void requirePasswordFile(Object file) throws IOException {
        if (file == null
                || !Files.isRegularFile(Path.of(file.toString()))
                || !Files.isReadable(Path.of(file.toString()))) {
            throw new IOException("rest.extension.classes: the JAAS entry " + ENTRY + " has file=" + file
                    + ", which is not a readable file; set it to the file of NAME=PASSWORD lines");
        }
    }

    /** @param authorization the request's header */
    boolean accepts(String authorization) {
        String[] credentials = credentials(authorization);
        if (credentials.length < 2) {
            return false;
        }
        try (var _ = PluginScope.of(modules)) {
            new LoginContext(ENTRY, null, callbacks -> handleCallbacks(callbacks, credentials), configuration).login();
            return true;
        } catch (LoginException | RuntimeException e) {
            LOG.debug("REST login failed", e);
            return false;
        }
    }

    private static String[] credentials(String authorization) {
        if (!authorization.regionMatches(true, 0, BASIC, 0, BASIC.length())) {
            return new String[0];
        }
        try {
            byte[] decoded = Base64.getDecoder()
                    .decode(authorization.substring(BASIC.length()).strip());
            return new String(decoded, StandardCharsets.UTF_8).split(":", 2);
        } catch (IllegalArgumentException _) {
            return new String[0];
        }
    }

    private static void handleCallbacks(Callback[] callbacks, String[] credentials)
            throws UnsupportedCallbackException {
        for (Callback callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(credentials[0]);
                case PasswordCallback password -> password.setPassword(credentials[1].toCharArray());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }
}
