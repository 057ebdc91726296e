package io.millrace.launcher;

import io.millrace.api.text.TextFile;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Reads settings from environment variables: {@code MILLRACE_LOG_RETENTION_MS} sets {@code log.retention.ms}, and
 * {@code MILLRACE_SSL_KEY_PASSWORD_FILE} names a file that contains {@code ssl.key.password}.
 */
public final class EnvironmentSettings {

    private static final String PREFIX = "MILLRACE_";
    private static final String FILE_SUFFIX = "_FILE";
    private static final String SERVICE_HOST = "_SERVICE_HOST";
    /** The variables that Kubernetes adds for each Service, after the Service's name. */
    private static final String SERVICE_LINK =
            "_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT(_\\d+_(TCP|UDP|SCTP)(_(PROTO|PORT|ADDR))?)?)";
    /** The variables of the start script and of the other commands. */
    private static final Set<String> NOT_SETTINGS = Set.of(
            "MILLRACE_CA",
            "MILLRACE_CLIENT_CONFIG",
            "MILLRACE_DATA",
            "MILLRACE_HOME",
            "MILLRACE_OPTS",
            "MILLRACE_SOURCE_USER",
            "MILLRACE_URL",
            "MILLRACE_USER");
    /** Common in users' own scripts. They also spell settings of Kafka that a file must not have. */
    private static final Set<String> SCRIPT_VARIABLES = Set.of(
            "MILLRACE_HOST_NAME", "MILLRACE_LOG_DIR", "MILLRACE_PLUGIN_PATH", "MILLRACE_PORT", "MILLRACE_REST_PORT");

    private EnvironmentSettings() {}

    /** Returns the options with the two settings that select the bundles, which must be known before all others. */
    public static Options withMode(Options options, Map<String, String> environment) {
        Options result = options;
        for (String key : List.of(Options.KAFKA, Options.WORKER)) {
            String value = environment.getOrDefault(variable(key), "");
            if (!value.isEmpty() && !options.overrides().containsKey(key)) {
                result = key.equals(Options.KAFKA) ? result.kafka(value) : result.worker(Path.of(value));
            }
        }
        return result;
    }

    /**
     * Applies the variables. An empty one counts as unset, because templates leave optional variables empty. An
     * unknown one only causes a warning, because it may be meant for a connector or another program.
     *
     * @param declared the names of all declared settings
     * @throws StartFailure with a line for each variable that names a setting and cannot be applied
     */
    static void apply(Map<String, String> environment, Set<String> declared, Configuration configuration)
            throws StartFailure {
        Map<String, String> variables = new TreeMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(PREFIX)
                    && !value.isEmpty()
                    && !NOT_SETTINGS.contains(name)
                    && !isServiceLink(name, environment)) {
                variables.put(name, value);
            }
        });
        if (variables.isEmpty()) {
            return;
        }
        Map<String, String> keys = new HashMap<>();
        declared.stream().filter(key -> !key.endsWith("*")).forEach(key -> keys.put(variable(key), key));
        List<String> problems = new ArrayList<>();
        for (Map.Entry<String, String> variable : variables.entrySet()) {
            String name = variable.getKey();
            boolean isFile = !keys.containsKey(name) && name.endsWith(FILE_SUFFIX) && !name.equals("MILLRACE_FILE");
            String plain = isFile ? name.substring(0, name.length() - FILE_SUFFIX.length()) : name;
            String key = keys.getOrDefault(plain, key(plain));
            String source = "environment variable " + name;
            try {
                if (!configuration.recognizes(key)) {
                    // Without the value, which may be a secret.
                    configuration.warn(source + " is not a setting and is ignored; the closest setting is "
                            + NearestName.of(plain, keys.keySet()));
                } else if (isFile && variables.containsKey(plain)) {
                    problems.add(source + " conflicts with " + plain + "; set only one of them");
                } else {
                    String value = isFile ? TextFile.readUnicode(Path.of(variable.getValue())) : variable.getValue();
                    configuration.apply(source, Map.of(key, value));
                }
            } catch (IOException | InvalidPathException e) {
                problems.add(source + ": cannot read " + variable.getValue() + " (" + e + ")");
            } catch (StartFailure e) {
                if (SCRIPT_VARIABLES.contains(plain) && !keys.containsKey(plain)) {
                    configuration.warn(e.getMessage() + "; the variable is ignored");
                } else {
                    problems.add(e.getMessage());
                }
            }
        }
        if (!problems.isEmpty()) {
            throw new StartFailure(String.join("\n", problems));
        }
    }

    /** The name alone proves nothing: without a Service, {@code MILLRACE_PORT} may be a mistake, and gets a warning. */
    private static boolean isServiceLink(String name, Map<String, String> environment) {
        return environment.keySet().stream()
                .filter(other -> other.endsWith(SERVICE_HOST))
                .map(host -> host.substring(0, host.length() - SERVICE_HOST.length()))
                .anyMatch(service -> name.startsWith(service)
                        && name.substring(service.length()).matches(SERVICE_LINK));
    }

    private static String variable(String key) {
        return PREFIX + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
    }

    /** For keys that are not declared one by one. Underscores are read as in Kafka's container image. */
    private static String key(String variable) {
        return variable.substring(PREFIX.length())
                .toLowerCase(Locale.ROOT)
                .replace("___", "-")
                .replace('_', '.')
                .replace("..", "_");
    }
}
