package io.millrace.connect.store;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * The topics in which a group of workers persists its state.
 *
 * @param group the prefix of source tasks' transactional ids: {@code GROUP-CONNECTOR-TASK}, as in Kafka Connect
 *              (KIP-618), so that a task here and its predecessor on a Kafka Connect worker fence each other
 */
public record InternalTopics(InternalTopic configs, InternalTopic offsets, InternalTopic statuses, String group) {

    /** The topics on the built-in broker. */
    public static final InternalTopics BUILT_IN = new InternalTopics(
            InternalTopic.builtIn("connect-configs"),
            InternalTopic.builtIn("connect-offsets"),
            InternalTopic.builtIn("connect-status"),
            "connect");

    /** Whether a missing topic once existed. Topics are created in order, so a later one proves that it did. */
    boolean isLost(InternalTopic topic, Set<String> existing) {
        return !existing.contains(topic.name())
                && Stream.of(configs, offsets, statuses)
                        .dropWhile(other -> !other.equals(topic))
                        .map(InternalTopic::name)
                        .anyMatch(existing::contains);
    }

    /** Returns the record that stores an offset, to be sent by the task's producer. */
    public ProducerRecord<byte[], byte[]> offset(String connector, Map<String, ?> partition, Map<String, ?> offset) {
        List<Object> key = List.of(connector, partition);
        // Kafka Connect looks up an offset by its key's bytes, with the fields in the order of the connector's map.
        return offsets.record(
                offsets.isExternal() ? PlainJson.writeAsGiven(key) : PlainJson.write(key),
                offset == null ? null : PlainJson.write(offset));
    }
}
