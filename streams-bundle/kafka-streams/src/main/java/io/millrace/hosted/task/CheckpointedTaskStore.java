package io.millrace.hosted.task;

import io.millrace.hosted.store.CheckpointFormat;
import io.millrace.streams.flow.CheckpointedStore;
import io.millrace.streams.flow.StoreCheckpoint;
import io.millrace.streams.flow.UnusableCheckpointException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.streams.errors.ProcessorStateException;
import org.apache.kafka.streams.errors.TaskCorruptedException;
import org.apache.kafka.streams.processor.StateStore;
import org.apache.kafka.streams.processor.StateStoreContext;

/** A store of a task that has a changelog and supports local checkpoints. */
final class CheckpointedTaskStore implements CheckpointedStore {

    private static final String TYPE = "type";
    private static final String FORMAT = "format";
    private static final String SEQUENCE = "sequence";

    private final String changelog;
    private final String type;
    private final CheckpointFormat format;

    /** Returns null until the store is initialized. */
    private final Supplier<StoreRestorer> restorer;

    private boolean loaded;

    /** @param type the result of {@link CheckpointFormat#describe} */
    CheckpointedTaskStore(String changelog, String type, CheckpointFormat format, Supplier<StoreRestorer> restorer) {
        this.changelog = changelog;
        this.type = type;
        this.format = format;
        this.restorer = restorer;
    }

    static boolean isOnDisk(StoreCheckpoint checkpoint) {
        return CheckpointFormat.ROCKSDB.equals(checkpoint.properties().get(FORMAT));
    }

    /** Initializes the store, and loads the checkpoint unless it is of another type of store or in another format. */
    void init(StateStore store, StateStoreContext context, Optional<StoreCheckpoint> offered) {
        Optional<StoreCheckpoint> checkpoint =
                offered.filter(found -> type.equals(found.properties().get(TYPE))
                        && format.name().equals(found.properties().get(FORMAT)));
        if (checkpoint.isEmpty()) {
            store.init(context, store);
            return;
        }
        try {
            format.prepare(checkpoint.get());
            store.init(context, store);
            format.load(checkpoint.get(), context, restorer.get()::restore);
        } catch (IOException | ProcessorStateException | TaskCorruptedException e) {
            throw new UnusableCheckpointException(changelog, "it cannot be loaded: " + Failure.line(e), e);
        }
        restorer.get()
                .sequence()
                .ifPresent(sequence -> sequence.observe(
                        Integer.parseInt(checkpoint.get().properties().get(SEQUENCE))));
        loaded = true;
    }

    @Override
    public boolean isLoaded() {
        return loaded;
    }

    @Override
    public long copyBytes() {
        return format.copyBytes();
    }

    @Override
    public Map<String, String> save(Path directory) throws IOException {
        restorer.get().finish();
        Map<String, String> properties = new HashMap<>(format.save(directory));
        properties.put(TYPE, type);
        properties.put(FORMAT, format.name());
        restorer.get().sequence().ifPresent(sequence -> properties.put(SEQUENCE, Integer.toString(sequence.current())));
        return properties;
    }
}
