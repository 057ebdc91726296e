package io.millrace.console.data;

import io.millrace.api.http.HttpCall;
import io.millrace.api.http.HttpError;
import io.millrace.caller.KafkaClients;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;

/** The request parameters that select where to read: {@code partition}, {@code from}, {@code value} and cursors. */
record RecordQuery(String topic, HttpCall call) {

    /** Returns all partitions of the topic, or the one that {@code partition} selects. */
    List<TopicPartition> partitions(KafkaClients clients) throws InterruptedException {
        return partitions(clients, topic, number("partition", -1));
    }

    /**
     * Asks the admin client, because a consumer's cached metadata lacks partitions that were just added.
     *
     * @param only the partition to select; negative for all
     */
    static List<TopicPartition> partitions(KafkaClients clients, String topic, long only) throws InterruptedException {
        int count = Topics.describe(clients.admin(), topic).partitions().size();
        if (only >= count) {
            throw new HttpError(
                    404, "topic " + topic + " has no partition " + only + "; it has " + count + ", numbered from 0");
        }
        return IntStream.range(0, count)
                .filter(partition -> only < 0 || partition == only)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .toList();
    }

    /** @param from oldest, offset or time */
    Map<TopicPartition, Long> starts(
            Consumer<byte[], byte[]> consumer,
            String from,
            Map<TopicPartition, Long> startOffsets,
            Map<TopicPartition, Long> endOffsets) {
        Map<TopicPartition, Long> starts = new HashMap<>();
        switch (from) {
            case "oldest" -> starts.putAll(startOffsets);
            case "offset" -> {
                long offset = number("value", 0);
                startOffsets.forEach((partition, begin) ->
                        starts.put(partition, Math.clamp(offset, begin, Math.max(begin, endOffsets.get(partition)))));
            }
            case "time" -> {
                Map<TopicPartition, Long> timestamps = new HashMap<>();
                startOffsets.keySet().forEach(partition -> timestamps.put(partition, Math.max(0, number("value", 0))));
                Map<TopicPartition, OffsetAndTimestamp> found = consumer.offsetsForTimes(timestamps);
                endOffsets.forEach((partition, end) -> starts.put(
                        partition,
                        found.get(partition) == null
                                ? end
                                : found.get(partition).offset()));
            }
            default -> throw new HttpError(422, "from must be newest, oldest, offset or time, not " + from);
        }
        return starts;
    }

    long number(String name, long defaultValue) {
        String text = call.parameter(name).orElse("");
        try {
            return text.isBlank() ? defaultValue : Long.parseLong(text.strip());
        } catch (NumberFormatException _) {
            throw new HttpError(422, name + " must be an integer, not " + text);
        }
    }

    boolean has(String name) {
        return call.parameter(name).isPresent();
    }

    /**
     * Parses a parameter that {@link #cursor(Map)} wrote. It may come from an old link, so an offset that retention has
     * deleted becomes the log start offset.
     *
     * @param defaults the offsets of the partitions that are missing from the cursor
     */
    Map<TopicPartition, Long> cursor(
            String name,
            Map<TopicPartition, Long> defaults,
            Map<TopicPartition, Long> startOffsets,
            Map<TopicPartition, Long> endOffsets) {
        String text = call.parameter(name).orElse("");
        Map<TopicPartition, Long> offsets = new HashMap<>(defaults);
        try {
            for (String entry : text.split(",")) {
                String[] parts = entry.split(":", 2);
                offsets.replace(new TopicPartition(topic, Integer.parseInt(parts[0])), Long.parseLong(parts[1]));
            }
        } catch (NumberFormatException | ArrayIndexOutOfBoundsException _) {
            throw new HttpError(422, name + " must be PARTITION:OFFSET,..., not '" + text + "'");
        }
        offsets.replaceAll((partition, offset) ->
                Math.max(startOffsets.get(partition), Math.min(offset, endOffsets.get(partition))));
        return offsets;
    }

    static String cursor(Map<TopicPartition, Long> offsets) {
        return offsets.entrySet().stream()
                .sorted(Comparator.comparingInt(entry -> entry.getKey().partition()))
                .map(entry -> entry.getKey().partition() + ":" + entry.getValue())
                .collect(Collectors.joining(","));
    }
}
