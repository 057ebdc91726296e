package io.millrace.schemas.connect;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;

/** Turns Connect's names into those that Avro and Protobuf allow. */
final class Identifiers {

    private Identifiers() {}

    static String of(String name) {
        return name.replaceAll("\\W", "_").replaceFirst("^(?=\\d|$)", "_");
    }

    /** Keeps the dots. */
    static String qualified(String name) {
        return Stream.of(name.split("\\.", -1)).map(Identifiers::of).collect(Collectors.joining("."));
    }

    static List<String> ofFields(Schema struct) {
        // Valid names are taken first, so that adding a column never renames another.
        Set<String> used = struct.fields().stream()
                .map(Field::name)
                .filter(name -> of(name).equals(name))
                .collect(Collectors.toCollection(HashSet::new));
        return struct.fields().stream()
                .map(Field::name)
                .map(name -> of(name).equals(name) ? name : unique(of(name), used))
                .toList();
    }

    /** Appends a number if necessary, and adds the result to {@code used}. */
    static String unique(String name, Set<String> used) {
        String candidate = name;
        for (int suffix = 2; !used.add(candidate); suffix++) {
            candidate = name + suffix;
        }
        return candidate;
    }
}
