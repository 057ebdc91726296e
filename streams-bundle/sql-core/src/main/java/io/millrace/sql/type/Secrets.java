package io.millrace.sql.type;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Hides the passwords in text that is about to be shown, logged or stored. */
public final class Secrets {

    private static final String MASK = "****";
    /** Reaches to the last at sign of the string constant, because users leave those in passwords unescaped. */
    private static final Pattern URL =
            Pattern.compile("(://[^:/\\s']{0,256}+:)(?:[^']{0,4096}+''){0,16}[^']{0,4096}(?=@)");

    private static final Pattern SETTING = Pattern.compile(
            "(?i)((?:password|secret|token|jaas\\.config)[\\w.]{0,40}+[\"']?\\s*+=\\s*+)(?:e?'(?:[^']++|''){0,512}+'?|[^\\s&;',)]++)");

    private Secrets() {}

    public static boolean isSecretName(String setting) {
        return io.millrace.api.text.SecretSettings.isSecretKey(setting);
    }

    /** Masks a text that is one URL, whose password may hold any character. */
    public static String maskUrl(String url) {
        int colon = url.indexOf(':', url.indexOf("//") + 1);
        int at = url.lastIndexOf('@');
        return mask(colon >= 0 && colon < at ? url.substring(0, colon + 1) + MASK + url.substring(at) : url);
    }

    /** Replaces the password of each URL, and the value of each setting whose name suggests a secret. */
    public static String mask(String text) {
        String masked = URL.matcher(text).replaceAll("$1" + MASK);
        return SETTING.matcher(masked)
                .replaceAll(match -> Matcher.quoteReplacement(match.group(1))
                        + (match.group().endsWith("'") ? "'" + MASK + "'" : MASK));
    }
}
