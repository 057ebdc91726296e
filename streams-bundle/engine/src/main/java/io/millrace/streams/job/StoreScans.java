package io.millrace.streams.job;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.streams.flow.StorePage;
import io.millrace.streams.flow.StoreScan;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Parses range queries of state stores, and merges the nodes' pages into one response. Pure. */
final class StoreScans {

    private static final ObjectMapper MAPPER = new ObjectMapper();
    private static final int DEFAULT_LIMIT = 100;
    private static final int MAX_LIMIT = 10_000;
    private static final List<String> BOUNDS = List.of("key", "from", "to", "time_from", "time_to");
    private static final List<String> PAGING = List.of("limit", "after");

    private StoreScans() {}

    /** @throws HttpError if a parameter is unknown or invalid */
    static StoreScan parse(HttpCall call) {
        boolean isCount = call.path().get(4).equals("count");
        List<String> known = new ArrayList<>(BOUNDS);
        known.addAll(isCount ? List.of() : PAGING);
        Set<String> unknown = new TreeSet<>(call.query().keySet());
        known.forEach(unknown::remove);
        if (!unknown.isEmpty()) {
            throw new HttpError(400, "unknown query parameters " + unknown + "; use " + String.join(", ", known));
        }
        String key = call.parameter("key").orElse(null);
        if (key != null
                && (call.parameter("from").isPresent() || call.parameter("to").isPresent())) {
            throw new HttpError(400, "key cannot be combined with from or to");
        }
        String limit = call.parameter("limit").orElse(Integer.toString(DEFAULT_LIMIT));
        if (!limit.matches("[1-9]\\d{0,4}") || Integer.parseInt(limit) > MAX_LIMIT) {
            throw new HttpError(400, "limit is \"" + limit + "\"; it must be a number from 1 to " + MAX_LIMIT);
        }
        return new StoreScan(
                Run.unqualified(call.path().get(3)),
                call.parameter("from").orElse(key),
                call.parameter("to").orElse(key),
                time(call, "time_from"),
                time(call, "time_to"),
                call.parameter("after").orElse(null),
                isCount ? 0 : Integer.parseInt(limit));
    }

    private static Long time(HttpCall call, String parameter) {
        String text = call.parameter(parameter).orElse(null);
        try {
            return text == null
                    ? null
                    : (Long)
                            (text.matches("\\d+")
                                    ? Long.parseLong(text)
                                    : Instant.parse(text).toEpochMilli());
        } catch (DateTimeParseException | NumberFormatException | ArithmeticException e) {
            throw new HttpError(
                    400,
                    parameter + " is \"" + text + "\"; it must be epoch milliseconds or a time such as"
                            + " 2026-01-31T12:00:00Z");
        }
    }

    /** Encodes a page for the node that merges. */
    static JsonNode encode(StorePage page) {
        ObjectNode node = MAPPER.createObjectNode()
                .put("partition_count", page.partitionCount())
                .put("has_more", page.hasMore());
        ObjectNode counts = node.putObject("counts");
        page.counts().forEach((partition, count) -> counts.put(partition.toString(), count));
        ArrayNode entries = node.putArray("entries");
        page.entries()
                .forEach(entry -> entries.addObject()
                        .put("cursor", entry.cursor())
                        .put("partition", entry.partition())
                        .put("json", entry.json()));
        return node;
    }

    static StorePage decode(JsonNode node) {
        Map<Integer, Long> counts = new HashMap<>();
        node.path("counts")
                .properties()
                .forEach(count -> counts.put(
                        Integer.valueOf(count.getKey()), count.getValue().asLong()));
        List<StorePage.Entry> entries = new ArrayList<>();
        node.path("entries")
                .forEach(entry -> entries.add(new StorePage.Entry(
                        entry.path("cursor").asText(),
                        entry.path("partition").asInt(),
                        entry.path("json").asText())));
        return new StorePage(
                node.path("partition_count").asInt(),
                counts,
                entries,
                node.path("has_more").asBoolean());
    }

    /**
     * Builds the response from the first page that has each partition. Two nodes have the same one while it moves, and
     * all nodes have a global store.
     *
     * @throws HttpError if no page has one of the partitions, because the result would be incomplete
     */
    static JsonNode merge(StoreScan scan, List<StorePage> pages) {
        Map<Integer, Long> counts = new HashMap<>();
        List<StorePage.Entry> entries = new ArrayList<>();
        // A full page says nothing about the entries beyond its last one.
        String horizon = null;
        for (StorePage page : pages) {
            page.entries().stream()
                    .filter(entry -> !counts.containsKey(entry.partition()))
                    .forEach(entries::add);
            if (page.hasMore() && !counts.keySet().containsAll(page.counts().keySet())) {
                String last = page.entries().getLast().cursor();
                horizon = horizon == null || last.compareTo(horizon) < 0 ? last : horizon;
            }
            page.counts().forEach(counts::putIfAbsent);
        }
        int partitionCount =
                pages.stream().mapToInt(StorePage::partitionCount).max().orElse(0);
        List<Integer> missing = IntStream.range(0, Math.max(1, partitionCount))
                .filter(partition -> !counts.containsKey(partition))
                .boxed()
                .toList();
        if (!missing.isEmpty()) {
            throw new HttpError(
                    503,
                    "the partitions " + missing + " of store " + scan.store()
                            + " are not running on any node; retry when the job is RUNNING");
        }
        ObjectNode response = MAPPER.createObjectNode().put("store", scan.store());
        if (scan.isCount()) {
            return response.put(
                    "count", counts.values().stream().mapToLong(Long::longValue).sum());
        }
        entries.sort(Comparator.comparing(StorePage.Entry::cursor));
        return withEntries(response, entries, scan.limit(), horizon);
    }

    private static JsonNode withEntries(ObjectNode response, List<StorePage.Entry> sorted, int limit, String horizon) {
        List<StorePage.Entry> shown = sorted.stream()
                .filter(entry -> horizon == null || entry.cursor().compareTo(horizon) <= 0)
                .limit(limit)
                .toList();
        ArrayNode array = response.putArray("entries");
        shown.forEach(entry -> array.addRawValue(new RawValue(entry.json())));
        boolean hasMore = horizon != null || sorted.size() > shown.size();
        return response.put(
                "next",
                !hasMore ? null : shown.size() == limit ? shown.getLast().cursor() : horizon);
    }
}
