package io.millrace.hosted;

import java.util.List;
import java.util.Optional;
import org.apache.kafka.streams.KafkaClientSupplier;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;

/** The user's side of a {@link TopologyProgram}: a job class, or a {@code KafkaStreams} object of a main method. */
interface ProgramCode {

    /** Returns the context class loader for the program's code. */
    ClassLoader loader();

    /** Returns the topology for one attempt, with no pattern resolved. */
    Topology topology() throws ReflectiveOperationException;

    /** Returns the features that neither the topology nor the settings show. */
    default List<Feature> features() {
        return List.of();
    }

    default Optional<KafkaClientSupplier> clientSupplier() {
        return Optional.empty();
    }

    /** Is called with each instance of Kafka Streams before it starts. */
    default void configure(KafkaStreams streams) {}

    default boolean isPaused() {
        return false;
    }
}
