package io.millrace.streams.flow;

import java.nio.file.Path;
import java.util.Map;

/**
 * The local checkpoint of a state store. Its checksums are verified, and it matches the store's changelog.
 *
 * @param directory  holds the files that {@link CheckpointedStore#save} wrote; they must not be modified
 * @param properties what {@link CheckpointedStore#save} returned
 * @param bytes      the size of the files
 */
public record StoreCheckpoint(Path directory, Map<String, String> properties, long bytes) {}
