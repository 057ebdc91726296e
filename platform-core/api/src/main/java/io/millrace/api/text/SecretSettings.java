package io.millrace.api.text;

import java.util.List;
import java.util.regex.Pattern;

/** Recognizes secrets in the settings of connectors and jobs. */
public final class SecretSettings {

    /** What is shown in place of a secret. */
    public static final String HIDDEN = "[hidden]";

    private static final Pattern SECRET_KEY = Pattern.compile("(?i)(?:password|passwd|pwd|passphrase|secret|token"
            + "|jaas\\.config|user\\.info|(?:api|secret|access|private|keystore)[._-]?key)$");

    /** A URL parameter or JAAS option; the credentials in a URL; the credentials in an Oracle URL. */
    private static final List<Pattern> EMBEDDED = List.of(
            Pattern.compile("(?i)(?:password|pwd|secret)\\s{0,9}=\\s{0,9}[\"'{]?([^\"'}&;\\s]+)"),
            Pattern.compile("://[^/:@\\s]*:([^/\\s]+)@"),
            Pattern.compile("^jdbc:oracle:\\w+:[^/@]*/\"?(.+?)\"?@[^@]*$"));

    private static final Pattern COMMON = Pattern.compile("(?s).{0,5}|\\p{Alpha}{0,11}|\\d{0,7}");

    /** Bounds the time that the patterns take. */
    private static final int MAX_LENGTH = 16_384;

    private SecretSettings() {}

    /** Returns whether a setting is named like a password, so that its whole value is a secret. */
    public static boolean isSecretKey(String key) {
        return SECRET_KEY.matcher(key).find();
    }

    /** Returns the passwords within a value, such as that in a URL. */
    public static List<String> embeddedIn(String value) {
        return value.length() > MAX_LENGTH
                ? List.of()
                : EMBEDDED.stream()
                        .flatMap(pattern -> pattern.matcher(value).results())
                        .map(match -> match.group(1))
                        .toList();
    }

    /**
     * Returns whether a secret can be masked wherever it occurs. Masking a word or a small number would garble unrelated
     * text, and the gaps would give it away.
     */
    public static boolean isDistinctive(String secret) {
        return secret.length() <= MAX_LENGTH && !COMMON.matcher(secret).matches();
    }
}
