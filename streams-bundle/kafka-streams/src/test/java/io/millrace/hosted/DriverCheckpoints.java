package io.millrace.hosted;

import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.Task;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/** The local checkpoints of a {@link FlowDriver}. */
final class DriverCheckpoints {

    private final Map<TopicPartition, StoreCheckpoint> checkpoints = new HashMap<>();
    private final Map<TopicPartition, Long> offsets = new HashMap<>();
    private int loaded;

    /** @param offset returns the offset of a changelog that the committed state corresponds to */
    void save(Task task, Path root, ToLongFunction<TopicPartition> offset) {
        task.checkpointedStores().forEach((topic, store) -> {
            TopicPartition changelog = new TopicPartition(topic, task.partition());
            try {
                Path directory = Files.createTempDirectory(root, "checkpoint");
                checkpoints.put(changelog, new StoreCheckpoint(directory, store.save(directory), 1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            offsets.put(changelog, offset.applyAsLong(changelog));
        });
    }

    void prepare(Task task) {
        task.prepare(topic -> Optional.ofNullable(checkpoints.get(new TopicPartition(topic, task.partition()))));
    }

    /** Returns the offset from which a prepared task must replay a changelog. */
    long replayFrom(Task task, TopicPartition changelog) {
        if (!checkpoints.containsKey(changelog)
                || !task.checkpointedStores().get(changelog.topic()).isLoaded()) {
            return 0;
        }
        loaded++;
        return offsets.get(changelog);
    }

    int saved() {
        return checkpoints.size();
    }

    /** Returns how often a store was loaded from a checkpoint. */
    int loaded() {
        return loaded;
    }
}
