package io.millrace.hosted;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A part of Kafka Streams that a job uses: a kind of processor, store, source or sink, or a setting.
 *
 * @param name  the name in {@code supported-features.txt}
 * @param usage how the job uses it, as a clause for the job's plan
 */
record Feature(String name, String usage) {

    /** The features of Millrace's engine. {@code SupportedFeaturesTest} compares each of them with Kafka Streams. */
    static final Set<String> SUPPORTED = readList();

    boolean isSupported() {
        return SUPPORTED.contains(name);
    }

    private static Set<String> readList() {
        try (InputStream list = Feature.class.getResourceAsStream("supported-features.txt")) {
            return new String(list.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> !line.isBlank() && !line.startsWith("#"))
                    .collect(Collectors.toUnmodifiableSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
