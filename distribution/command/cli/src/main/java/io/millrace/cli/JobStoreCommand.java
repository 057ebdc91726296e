package io.millrace.cli;

import io.millrace.cli.record.Printable;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "store",
        mixinStandardHelpOptions = true,
        description = "List a job's state stores, print a store's entries, or look up a key.")
final class JobStoreCommand implements Callable<Integer> {

    private static final int PAGE_SIZE = 1_000;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec;

    @Mixin
    private RestTarget target;

    @Mixin
    private Output output;

    @Parameters(index = "0", paramLabel = "NAME")
    private String name;

    @Parameters(index = "1", paramLabel = "STORE", arity = "0..1")
    private String store;

    @Parameters(index = "2", paramLabel = "KEY", arity = "0..1")
    private String key;

    @Option(names = "--from", paramLabel = "KEY", description = "The first key, in the order of the serialized keys.")
    private String from;

    @Option(names = "--to", paramLabel = "KEY", description = "The last key.")
    private String to;

    @Option(
            names = "--time-from",
            paramLabel = "TIME",
            description = "The earliest window start or session end, in ISO 8601 or epoch milliseconds.")
    private String timeFrom;

    @Option(names = "--time-to", paramLabel = "TIME", description = "The latest window or session start.")
    private String timeTo;

    @Option(names = "--count", description = "Print only the number of entries.")
    private boolean count;

    @Option(names = "--limit", paramLabel = "N", description = "Print at most N entries, and the cursor of the rest.")
    private Long limit;

    @Option(names = "--after", paramLabel = "CURSOR", description = "Continue after an earlier --limit.")
    private String after;

    @Override
    public Integer call() throws IOException {
        Map<String, Object> query = new LinkedHashMap<>();
        query.put("from", from);
        query.put("to", to);
        query.put("time_from", timeFrom);
        query.put("time_to", timeTo);
        query.put("limit", limit);
        query.put("after", after);
        boolean isScan = count || query.values().stream().anyMatch(Objects::nonNull);
        if ((store == null && isScan) || (limit != null && limit < 1)) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), store == null ? "specify the store" : "--limit must be at least 1");
        }
        query.put("key", key);
        Rest rest = target.rest();
        String path = "/jobs/" + Rest.encode(name) + "/stores";
        if (store == null) {
            List<?> stores = (List<?>) rest.get(path);
            return print(stores, stores);
        }
        path += "/" + Rest.encode(store);
        if (count) {
            Map<?, ?> result = (Map<?, ?>) rest.get(path + "/count" + encode(query));
            return print(result, List.of(result.get("count")));
        }
        if (key != null && !isScan) {
            Map<?, ?> result = (Map<?, ?>) rest.get(path + encode(query));
            // The windows or sessions of a key are printed as entries.
            if (output.isJson() || result.containsKey("value")) {
                return print(result, List.of(text(result.get("value"))));
            }
        }
        return printEntries(rest, path, query);
    }

    private int print(Object json, List<?> lines) {
        if (output.isJson()) {
            return output.printJson(json);
        }
        lines.forEach(System.out::println);
        return 0;
    }

    private static String encode(Map<String, Object> query) {
        return query.entrySet().stream()
                .filter(parameter -> parameter.getValue() != null)
                .map(parameter -> parameter.getKey() + "="
                        + Rest.encode(parameter.getValue().toString()))
                .collect(Collectors.joining("&", "?", ""));
    }

    private int printEntries(Rest rest, String path, Map<String, Object> query) throws IOException {
        long remaining = limit == null ? Long.MAX_VALUE : limit;
        Object next = after;
        do {
            query.put("limit", Math.min(remaining, PAGE_SIZE));
            query.put("after", next);
            Map<?, ?> page = (Map<?, ?>) rest.get(path + "/entries" + encode(query));
            for (Object entry : (List<?>) page.get("entries")) {
                output.printResult(line((Map<?, ?>) entry), (Map<?, ?>) entry);
                remaining--;
            }
            next = page.get("next");
        } while (next != null && remaining > 0 && !System.out.checkError());
        if (next != null && remaining == 0) {
            System.err.println("there are more entries; continue with --after=" + next);
        }
        return 0;
    }

    private static String line(Map<?, ?> entry) {
        StringJoiner line = new StringJoiner("\t").add(Printable.of(text(entry.get("key"))));
        for (String bound : List.of("start", "end")) {
            if (entry.get(bound) instanceof Number millis) {
                line.add(Instant.ofEpochMilli(millis.longValue()).toString());
            }
        }
        return line.add(Printable.of(text(entry.get("value")))).toString();
    }

    private static String text(Object value) {
        return value instanceof Map || value instanceof List ? Json.line(value) : String.valueOf(value);
    }
}
