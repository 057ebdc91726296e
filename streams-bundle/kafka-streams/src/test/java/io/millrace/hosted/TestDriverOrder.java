package io.millrace.hosted;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import org.apache.kafka.common.TopicPartition;

/**
 * The order in which Kafka's TopologyTestDriver takes records from its inputs. It has a heap of them by their first
 * timestamp, so the order of arrival decides among equal ones. Joins of repartitioned records depend on that order.
 */
final class TestDriverOrder {

    private final Map<TopicPartition, Queue<Long>> timestamps = new HashMap<>();
    private final Queue<TopicPartition> inputs = new PriorityQueue<>(
            Comparator.comparingLong(input -> timestamps.get(input).element()));

    void add(TopicPartition input, long timestamp) {
        Queue<Long> waiting = timestamps.computeIfAbsent(input, _ -> new ArrayDeque<>());
        waiting.add(timestamp);
        if (waiting.size() == 1) {
            inputs.add(input);
        }
    }

    /** Returns the input of the next record, or null if none is waiting. */
    TopicPartition peek() {
        return inputs.peek();
    }

    void remove() {
        TopicPartition input = inputs.remove();
        timestamps.get(input).remove();
        if (!timestamps.get(input).isEmpty()) {
            inputs.add(input);
        }
    }
}
