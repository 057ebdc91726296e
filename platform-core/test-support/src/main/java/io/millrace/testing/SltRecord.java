package io.millrace.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One record of a file in the format of sqllogictest.
 *
 * @param header the words of its first line, such as {@code query}, {@code II} and {@code rowsort}
 * @param expected the lines after {@code ----}
 */
public record SltRecord(List<String> header, String sql, List<String> expected) {

    /** Returns the records that the conditions {@code skipif} and {@code onlyif} leave for a kind of database. */
    public static List<SltRecord> parse(String text, String database) {
        List<SltRecord> records = new ArrayList<>();
        List<String> block = new ArrayList<>();
        boolean skipped = false;
        for (String line : Stream.concat(text.lines(), Stream.of("")).toList()) {
            if (line.isBlank() && !block.isEmpty()) {
                if (!skipped) {
                    records.add(of(block));
                }
                block.clear();
                skipped = false;
            } else if (block.isEmpty() && (line.startsWith("skipif ") || line.startsWith("onlyif "))) {
                skipped |= line.startsWith("skipif") == words(line).get(1).equals(database);
            } else if (block.isEmpty() && line.startsWith("include ")) {
                records.add(of(List.of(line)));
            } else if (!line.isBlank() && !line.startsWith("#")) {
                block.add(line);
            }
        }
        return records;
    }

    private static SltRecord of(List<String> lines) {
        int separator = lines.contains("----") ? lines.indexOf("----") : lines.size();
        return new SltRecord(
                words(lines.getFirst()),
                String.join("\n", lines.subList(1, separator)),
                List.copyOf(lines.subList(Math.min(separator + 1, lines.size()), lines.size())));
    }

    public static List<String> words(String line) {
        return List.of(line.strip().split("\\s+"));
    }

    public boolean is(String kind) {
        return header.getFirst().equals(kind);
    }

    public boolean expectsError() {
        return header.size() > 1 && header.get(1).equals("error");
    }
}
