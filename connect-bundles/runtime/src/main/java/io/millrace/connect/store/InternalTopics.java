package io.millrace.connect.store;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;

/**
 * Where a group of workers keeps what outlives them.
 *
 * @param group what transactional ids of source tasks begin with: {@code GROUP-CONNECTOR-TASK}, as Kafka Connect has it (KIP-618), so that a task here and
 *              its former self on such a worker fence each other
 */
public record InternalTopics(InternalTopic configs, InternalTopic offsets, InternalTopic statuses, String group) {

    /** On the platform's own broker. */
    public static final InternalTopics OWN = new InternalTopics(InternalTopic.own("connect-configs"), InternalTopic.own("connect-offsets"),
            InternalTopic.own("connect-status"), "connect");

    /** Whether a missing topic once existed: the runtime creates configs, offsets and statuses in that order, so a later one proves it. */
    boolean isLost(InternalTopic topic, Set<String> existing) {
        return !existing.contains(topic.name())
                && Stream.of(configs, offsets, statuses).dropWhile(other -> !other.equals(topic)).map(InternalTopic::name).anyMatch(existing::contains);
    }

    /** The record that stores an offset; to be sent by the task's producer. */
    public ProducerRecord<byte[], byte[]> offset(String connector, Map<String, ?> partition, Map<String, ?> offset) {
        List<Object> key = List.of(connector, partition);
        // Kafka Connect's workers find an offset by the bytes of its key, and have the fields as the connector's map gives them.
        return offsets.record(offsets.isForeign() ? PlainJson.writeAsGiven(key) : PlainJson.write(key), offset == null ? null : PlainJson.write(offset));
    }
}
