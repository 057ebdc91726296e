package io.millrace.hosted.store;

import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.streams.processor.StateStoreContext;
import org.apache.kafka.streams.state.internals.AbstractSegments;
import org.apache.kafka.streams.state.internals.RocksDBStore;
import org.apache.kafka.streams.state.internals.StoreInternals;
import org.rocksdb.Checkpoint;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * The checkpoint of a store on disk: a RocksDB checkpoint of each of its databases, and the fields that Kafka Streams
 * keeps only in memory. Table files are hard links, so saving and loading copy little.
 */
record RocksDbCheckpoint(StoreGraph store, Supplier<Path> taskDirectory) implements CheckpointFormat {

    private static final String DATABASES = "databases";
    private static final String STREAM_TIME = "observedStreamTime";
    private static final String SEGMENTS = "segments";

    /** With exactly-once processing, Kafka Streams refuses a database in which this key says that it is open. */
    private static final String STATUS_KEY = "status";

    @Override
    public String name() {
        return ROCKSDB;
    }

    @Override
    public long copyBytes() {
        return 0;
    }

    @Override
    public Map<String, String> save(Path directory) throws IOException {
        List<RocksDBStore> databases = new ArrayList<>(store.parts(RocksDBStore.class));
        Map<String, String> properties = new HashMap<>();
        for (AbstractSegments<?> list : store.parts(AbstractSegments.class)) {
            Map<?, ?> segments = (Map<?, ?>) Fields.get(list, SEGMENTS).orElseThrow();
            properties.put(
                    SEGMENTS, segments.keySet().stream().map(Object::toString).collect(Collectors.joining(",")));
            segments.values().stream()
                    .filter(RocksDBStore.class::isInstance)
                    .forEach(segment -> databases.add((RocksDBStore) segment));
        }
        store.max(STREAM_TIME).ifPresent(time -> properties.put(STREAM_TIME, Long.toString(time)));
        Path root = Files.createDirectory(directory.resolve(DATABASES));
        for (RocksDBStore database : databases) {
            Path relative = taskDirectory
                    .get()
                    .relativize(StoreInternals.directory(database).toPath());
            save(database, root.resolve(relative));
        }
        return properties;
    }

    private static void save(RocksDBStore database, Path target) throws IOException {
        Files.createDirectories(target.getParent());
        RocksDB rocksDb = StoreInternals.database(database);
        try (WriteOptions options = new WriteOptions();
                Checkpoint checkpoint = Checkpoint.create(rocksDb)) {
            rocksDb.delete(
                    StoreInternals.offsetsColumnFamily(database),
                    options.setDisableWAL(true),
                    STATUS_KEY.getBytes(StandardCharsets.UTF_8));
            checkpoint.createCheckpoint(target.toAbsolutePath().toString());
        } catch (RocksDBException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    @Override
    public void prepare(StoreCheckpoint checkpoint) throws IOException {
        Path root = checkpoint.directory().resolve(DATABASES);
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = taskDirectory.get().resolve(root.relativize(file));
                Files.createDirectories(target.getParent());
                if (!file.toString().endsWith(".sst") || !link(target, file)) {
                    Files.copy(file, target);
                }
            }
        }
    }

    /** Returns false if the file system has no hard links. */
    private static boolean link(Path link, Path existing) {
        try {
            Files.createLink(link, existing);
            return true;
        } catch (IOException | UnsupportedOperationException _) {
            return false;
        }
    }

    @Override
    public void load(
            StoreCheckpoint checkpoint, StateStoreContext context, Consumer<ConsumerRecord<byte[], byte[]>> restore) {
        Map<String, String> properties = checkpoint.properties();
        if (properties.containsKey(STREAM_TIME)) {
            store.set(STREAM_TIME, Long.valueOf(properties.get(STREAM_TIME)));
        }
        // A versioned store does not find the segments of an existing database by itself.
        for (AbstractSegments<?> list : store.parts(AbstractSegments.class)) {
            Pattern.compile(",")
                    .splitAsStream(properties.get(SEGMENTS))
                    .filter(id -> !id.isEmpty())
                    .forEach(id -> list.getOrCreateSegment(Long.parseLong(id), context));
        }
    }
}
