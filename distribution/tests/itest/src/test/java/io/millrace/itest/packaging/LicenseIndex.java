package io.millrace.itest.packaging;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A distribution's list of third-party libraries. The header of that file describes its format. */
record LicenseIndex(List<Entry> entries) {

    static final String FILE = "licenses/THIRD-PARTY.txt";

    /**
     * One library. A field that the file omits is empty.
     *
     * @param contents patterns for the names in {@link ShippedSoftware#components()}
     * @param texts the licence texts and notices, relative to the distribution
     */
    record Entry(String library, String license, String source, List<String> contents, List<String> texts) {

        boolean covers(String component) {
            return contents.stream().anyMatch(pattern -> matches(pattern, component));
        }
    }

    static LicenseIndex read(Path home) throws IOException {
        return new LicenseIndex(
                Arrays.stream(Files.readString(home.resolve(FILE)).split("\n\n+"))
                        .filter(paragraph -> paragraph.startsWith("Library:"))
                        .map(LicenseIndex::parse)
                        .toList());
    }

    /** Returns the relative paths of the files that every form of the distribution must include. */
    static List<String> licenseFiles(Path home) throws IOException {
        List<String> names = new ArrayList<>(List.of("LICENSE", "NOTICE"));
        try (Stream<Path> files = Files.list(home.resolve("licenses"))) {
            files.map(file -> home.relativize(file).toString()).sorted().forEach(names::add);
        }
        return names;
    }

    static boolean matches(String pattern, String component) {
        return component.matches(Pattern.quote(pattern).replace("*", "\\E.*\\Q"));
    }

    private static Entry parse(String paragraph) {
        Map<String, String> fields = paragraph
                .replaceAll("\n +", " ")
                .lines()
                .map(line -> line.split(":", 2))
                .collect(Collectors.toMap(field -> field[0], field -> field[1].strip()));
        List<String> texts = words(fields.getOrDefault("Texts", "")).stream()
                .map(text -> Path.of(FILE).resolveSibling(text).normalize().toString())
                .toList();
        return new Entry(
                fields.get("Library"),
                fields.getOrDefault("License", ""),
                fields.getOrDefault("Source", ""),
                words(fields.getOrDefault("Contents", "")),
                texts);
    }

    private static List<String> words(String value) {
        return value.isEmpty() ? List.of() : List.of(value.split(" +"));
    }
}
