package io.millrace.cli;

import io.millrace.api.text.TextFile;
import io.millrace.launcher.Instance;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The running platform that a command calls over REST. */
final class RestTarget {

    /** Where one runs that somebody else started, as a service or in a container. */
    private static final String DEFAULT = "localhost:8083";

    @Mixin
    private Target target;

    @Option(names = "--url", paramLabel = "URL",
            description = "REST address of the running node, instead of its data directory (default: $$MILLRACE_URL, or " + DEFAULT + " if you have not started a node).")
    private String url;

    @Option(names = "--user", paramLabel = "NAME:PASSWORD", description = "Credentials for a node or broker that is specified by its address "
            + "(default: $$MILLRACE_USER).")
    private String user;

    @Option(names = "--ca", paramLabel = "FILE", description = "CA certificate to trust, in PEM format (default: $$MILLRACE_CA).")
    private String authority;

    /** For a command that declares the options itself. Each is null if it is not given. */
    static RestTarget of(Path data, String url, String user, String authority) {
        RestTarget named = new RestTarget();
        named.target = Target.of(data);
        named.url = url;
        named.user = user;
        named.authority = authority;
        return named;
    }

    Target target() {
        return target;
    }

    /** Whether the command line says which, rather than the environment. */
    boolean isNamed() {
        return url != null || target.isNamed();
    }

    /** @return the address that is named, by {@code --url} or else the environment; empty where a data folder tells it */
    Optional<String> url() {
        String variable = System.getenv("MILLRACE_URL");
        return Optional.ofNullable(url != null ? url : target.isNamed() || variable == null || variable.isBlank() ? null : variable.strip());
    }

    Rest rest() throws IOException {
        Optional<String> named = url();
        if (named.isPresent()) {
            return new Rest(named.get(), RestCredentials.of(userAndPassword(), given(authority, "MILLRACE_CA")));
        }
        Optional<Instance> started = target.find();
        if (started.isPresent()) {
            String http = started.get().http();
            String scheme = http.startsWith("https://") ? "https://" : "";
            return new Rest(scheme + Address.parse(http, 0).replaceWildcard("localhost"), RestCredentials.fromDataDirectory(target.data()));
        }
        if (!Address.parse(DEFAULT, 0).isReachable()) {
            throw new IOException(Target.nothingOn(target.data(), List.of()));
        }
        return new Rest(DEFAULT, RestCredentials.of(userAndPassword(), given(authority, "MILLRACE_CA")));
    }

    boolean namesUser() {
        return user != null;
    }

    /** @param withEnvironment whether variables stand in for missing options */
    KafkaCredentials kafkaLogin(boolean withEnvironment) throws IOException {
        return withEnvironment ? new KafkaCredentials(userAndPassword(), given(authority, "MILLRACE_CA")) : new KafkaCredentials(user, authority);
    }

    /** Whether the option or the environment gives a user. */
    boolean hasUser() {
        return given(user, "MILLRACE_USER") != null;
    }

    /** In a node's container, a name alone is enough: the password is in the node's {@code users.directory}. */
    private String userAndPassword() throws IOException {
        String name = given(user, "MILLRACE_USER");
        String directory = given(null, "MILLRACE_USERS_DIRECTORY");
        if (name == null || name.contains(":") || directory == null) {
            return name;
        }
        Path file = Path.of(directory, name);
        if (!Files.isReadable(file)) {
            throw new IOException("user " + name + " has no password, and " + file + " is not readable; use NAME:PASSWORD");
        }
        return name + ":" + TextFile.readUnicode(file).replaceFirst("\\R\\z", "");
    }

    private static String given(String option, String variable) {
        String value = option != null ? option : System.getenv(variable);
        return value == null || value.isBlank() ? null : value;
    }
}
