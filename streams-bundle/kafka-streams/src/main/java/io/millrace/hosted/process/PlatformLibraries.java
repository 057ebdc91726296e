package io.millrace.hosted.process;

import java.util.List;
import java.util.function.Predicate;

/**
 * Decides which classes a program gets from the platform's Jackson and Kafka Connect API if it lacks them. The
 * platform's classes link to each other, so none is provided that would meet the program's copy of the same library.
 * Pure.
 */
final class PlatformLibraries {

    /** @param conflicts class files that show that the program has this library, or one that it is built on */
    private record Library(String prefix, List<String> conflicts) {}

    private static final String ANNOTATIONS = "com/fasterxml/jackson/annotation/JsonProperty.class";
    private static final String CORE = "com/fasterxml/jackson/core/JsonParser.class";
    private static final String DATABIND = "com/fasterxml/jackson/databind/ObjectMapper.class";

    /** The first match counts. */
    private static final List<Library> LIBRARIES = List.of(
            new Library("com.fasterxml.jackson.annotation.", List.of(ANNOTATIONS)),
            new Library("com.fasterxml.jackson.core.", List.of(CORE)),
            new Library("com.fasterxml.jackson.", List.of(CORE, DATABIND)),
            new Library("org.apache.kafka.connect.", List.of("org/apache/kafka/connect/data/Schema.class")));

    private PlatformLibraries() {}

    /** @param programHas tests whether the program's jars have a class file */
    static boolean provides(String className, Predicate<String> programHas) {
        return LIBRARIES.stream()
                .filter(library -> className.startsWith(library.prefix()))
                .findFirst()
                .filter(library -> library.conflicts().stream().noneMatch(programHas))
                .isPresent();
    }
}
