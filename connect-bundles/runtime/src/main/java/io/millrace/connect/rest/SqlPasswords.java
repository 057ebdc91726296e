package io.millrace.connect.rest;

import io.millrace.api.text.SecretSettings;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Hides the passwords of the connectors that SQL statements create. The users of other connectors can keep a password
 * out of the configuration with a variable, and Kafka Connect's clients expect to read back what they wrote.
 */
final class SqlPasswords {

    private static final Pattern NAME = Pattern.compile("sql-\\w+-[0-9a-f]{8}");
    private static final Pattern IN_LOGIN = Pattern.compile("(://[^/:@]*+:)[^/]+(?=@)");
    private static final Pattern IN_QUERY = Pattern.compile("(?i)(password=)[^&]+");

    private SqlPasswords() {}

    static boolean applyTo(String connector) {
        return connector != null && NAME.matcher(connector).matches();
    }

    static Map<String, String> hide(String connector, Map<String, String> settings) {
        Map<String, String> shown = new LinkedHashMap<>(settings);
        shown.replaceAll((key, value) -> hide(connector, key, value));
        return shown;
    }

    static String hide(String connector, String key, String value) {
        if (value == null || value.isEmpty() || !applyTo(connector)) {
            return value;
        }
        String hidden = "$1" + SecretSettings.HIDDEN;
        return SecretSettings.isSecretKey(key)
                ? SecretSettings.HIDDEN
                : IN_QUERY.matcher(IN_LOGIN.matcher(value).replaceAll(hidden)).replaceAll(hidden);
    }

    /** Puts back the stored value of each setting that a client sends as it was shown. */
    static Map<String, String> restore(String connector, Map<String, String> sent, Map<String, String> stored) {
        Map<String, String> restored = new LinkedHashMap<>(sent);
        restored.replaceAll((key, value) ->
                value != null && value.equals(hide(connector, key, stored.get(key))) ? stored.get(key) : value);
        return restored;
    }
}
