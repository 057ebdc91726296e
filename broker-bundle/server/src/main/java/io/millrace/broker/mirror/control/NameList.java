package io.millrace.broker.mirror.control;

import com.google.re2j.Pattern;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Comma-separated names in which {@code *} and {@code .*} match any text. Immutable. */
final class NameList {

    private final Set<String> literals = new TreeSet<>();
    private final Pattern wildcards;

    NameList(String text) {
        List<String> entries = Arrays.stream(text.split(","))
                .map(String::strip)
                .filter(entry -> !entry.isEmpty())
                .toList();
        entries.stream().filter(entry -> !entry.contains("*")).forEach(literals::add);
        String regex = entries.stream()
                .filter(entry -> entry.contains("*"))
                .map(entry -> Arrays.stream(entry.split("\\.?\\*", -1))
                        .map(Pattern::quote)
                        .collect(Collectors.joining(".*")))
                .collect(Collectors.joining("|"));
        wildcards = regex.isEmpty() ? null : Pattern.compile(regex, Pattern.DOTALL);
    }

    /** Returns the entries without a wildcard. */
    Set<String> literals() {
        return literals;
    }

    boolean matches(String name) {
        return literals.contains(name) || (wildcards != null && wildcards.matches(name));
    }
}
