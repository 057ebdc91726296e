package io.millrace.benchmarks;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A query of {@code nexmark/queries.sql}.
 *
 * @param key       the columns that identify a row of the result; empty if rows are only added
 * @param eventTime whether its inputs need a watermark
 */
record NexmarkQuery(String name, List<String> key, boolean eventTime, String text) {

    private static final Pattern QUERY =
            Pattern.compile("(?m)^-- (q\\d+)(?: key\\((.*?)\\))?( event-time)?:.*\\n(?:--.*\\n)*([^;]*);");
    private static final Pattern DIALECTS = Pattern.compile("\\[\\[(.*?) ~ (.*?)]]");

    static List<NexmarkQuery> all() throws IOException {
        try (InputStream in = NexmarkQuery.class.getResourceAsStream("/nexmark/queries.sql")) {
            return QUERY.matcher(new String(in.readAllBytes(), UTF_8))
                    .results()
                    .map(match -> new NexmarkQuery(
                            match.group(1),
                            match.group(2) == null
                                    ? List.of()
                                    : List.of(match.group(2).split(", ")),
                            match.group(3) != null,
                            match.group(4).replaceAll("\\s+", " ")))
                    .toList();
        }
    }

    String forMillrace() {
        return DIALECTS.matcher(text).replaceAll("$1");
    }

    String forFlink() {
        return DIALECTS.matcher(text).replaceAll("$2");
    }

    List<NexmarkEvents.Kind> inputs() {
        return Stream.of(NexmarkEvents.Kind.values())
                .filter(kind -> mentions("(FROM|JOIN|TABLE) " + kind.table()))
                .toList();
    }

    boolean mentions(String words) {
        return Pattern.compile("\\b" + words + "\\b").matcher(text).find();
    }
}
