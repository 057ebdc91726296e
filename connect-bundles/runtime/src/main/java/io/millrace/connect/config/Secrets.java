package io.millrace.connect.config;

import io.millrace.api.text.SecretSettings;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * The secrets that connectors were configured with in this process: values of variables, settings that are named like
 * passwords, and passwords in URLs. Plugins and drivers repeat their settings in errors and log lines, so every such
 * text passes through {@link #mask} before it is shown. Thread-safe.
 */
public final class Secrets {

    private static final int MAX_ENTRIES = 2_000;

    /** Settings whose values are names that appear throughout the log. They are not masked, even from a variable. */
    private static final Pattern PUBLIC_KEY = Pattern.compile("(?i)(?:^|\\.)(?:topics?|prefix|name|class|converter"
            + "|tables?|host|hostname|port|user|username|dbname|servers|mode)$");

    /** Least recently used first. Guarded by the class's monitor. */
    private static final LinkedHashMap<String, String> KNOWN = new LinkedHashMap<>(16, 0.75f, true);

    private static volatile SecretMask currentMask = new SecretMask(Map.of());

    private Secrets() {}

    /** @return the text with variables, or {@code [hidden]}, in place of secrets; null for null */
    public static String mask(String text) {
        return currentMask.apply(text);
    }

    static void remember(Variables.Resolved config) {
        Map<String, String> found = new HashMap<>();
        config.values().forEach((key, value) -> {
            if (value != null && !PUBLIC_KEY.matcher(key).find()) {
                found.putAll(of(config, key));
            }
        });
        found.keySet().removeIf(secret -> !SecretSettings.isDistinctive(secret));
        if (!found.isEmpty()) {
            add(found);
        }
    }

    private static synchronized void add(Map<String, String> found) {
        boolean isNew = !KNOWN.keySet().containsAll(found.keySet());
        KNOWN.putAll(found);
        while (KNOWN.size() > MAX_ENTRIES) {
            KNOWN.pollFirstEntry();
        }
        if (isNew) {
            currentMask = new SecretMask(KNOWN);
        }
    }

    /** Returns the secrets in one setting, however short, each with its replacement. */
    static Map<String, String> of(Variables.Resolved config, String key) {
        Map<String, String> found = new HashMap<>();
        String value = config.values().get(key);
        if (value == null) {
            return found;
        }
        if (SecretSettings.isSecretKey(key)) {
            found.put(value.strip(), SecretSettings.HIDDEN);
        }
        SecretSettings.embeddedIn(value).forEach(secret -> found.put(secret, SecretSettings.HIDDEN));
        config.secrets().forEach((secret, variable) -> {
            if (value.contains(secret) && !value.equals(config.raw().get(key))) {
                found.put(secret.strip(), variable);
            }
        });
        found.remove("");
        return found;
    }
}
