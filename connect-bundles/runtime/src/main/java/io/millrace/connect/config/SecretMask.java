package io.millrace.connect.config;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Replaces secrets in a string in one pass, longest first. Immutable.
 *
 * @param replacements keyed by the secret, which is never empty
 */
record SecretMask(Map<String, String> replacements) {

    /** Shorter secrets occur inside words by chance, so they are replaced only as whole words. */
    static final int MIN_SUBSTRING_LENGTH = 6;

    SecretMask {
        replacements = Map.copyOf(replacements);
    }

    /** @param text may be null */
    String apply(String text) {
        List<String> found = text == null
                ? List.of()
                : replacements.keySet().stream()
                        .filter(text::contains)
                        .sorted(Comparator.comparingInt(String::length).reversed())
                        .toList();
        if (found.isEmpty()) {
            return text;
        }
        return Pattern.compile(found.stream().map(SecretMask::pattern).collect(Collectors.joining("|")))
                .matcher(text)
                .replaceAll(match -> Matcher.quoteReplacement(replacements.get(match.group())));
    }

    private static String pattern(String secret) {
        String quoted = Pattern.quote(secret);
        return secret.length() >= MIN_SUBSTRING_LENGTH ? quoted : "(?<!\\p{Alnum})" + quoted + "(?!\\p{Alnum})";
    }
}
