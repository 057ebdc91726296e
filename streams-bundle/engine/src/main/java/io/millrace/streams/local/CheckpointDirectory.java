package io.millrace.streams.local;

import io.millrace.streams.checkpoint.ChangelogPosition;
import io.millrace.streams.flow.StoreCheckpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The local checkpoint of one changelog partition. It is written to the subdirectory {@code partial}, which is renamed to
 * the next number once it is durable. A crash therefore leaves either the previous checkpoint or the new one. All methods
 * block, and only one thread at a time may call them.
 */
public final class CheckpointDirectory implements AutoCloseable {

    private static final String MANIFEST = "manifest";

    private final Path path;
    private final Path partial;
    private final Runnable onClose;

    /** The checkpoint that was read or published last. Null if there is none. */
    private Path current;

    private Manifest manifest;

    CheckpointDirectory(Path path, Runnable onClose) {
        this.path = path;
        this.partial = path.resolve("partial");
        this.onClose = onClose;
    }

    public Path path() {
        return path;
    }

    /**
     * Reads the manifest of the latest checkpoint.
     *
     * @return its position, or empty if there is no checkpoint
     * @throws IOException if the manifest is damaged
     */
    public Optional<ChangelogPosition> position() throws IOException {
        Optional<Path> latest = latest();
        if (latest.isEmpty()) {
            return Optional.empty();
        }
        manifest = Manifest.decode(Files.readAllBytes(latest.get().resolve(MANIFEST)));
        current = latest.get();
        return Optional.of(manifest.position());
    }

    private Optional<Path> latest() throws IOException {
        return FileTrees.list(path).stream()
                .filter(entry -> entry.getFileName().toString().matches("\\d{1,18}"))
                .max(Comparator.comparingLong(CheckpointDirectory::number));
    }

    private static long number(Path checkpoint) {
        return Long.parseLong(checkpoint.getFileName().toString());
    }

    /**
     * Verifies every file of the checkpoint that {@link #position} found.
     *
     * @throws IOException if a file is missing or damaged
     */
    public StoreCheckpoint verify() throws IOException {
        long bytes = 0;
        for (Map.Entry<String, Long> expected : manifest.checksums().entrySet()) {
            Path file = current.resolve(expected.getKey());
            if (!Files.isRegularFile(file)) {
                throw new IOException("file " + expected.getKey() + " is missing");
            }
            if (FileTrees.checksum(file) != expected.getValue()) {
                throw new IOException("file " + expected.getKey() + " has a wrong checksum");
            }
            bytes += Files.size(file);
        }
        return new StoreCheckpoint(current, manifest.properties(), bytes);
    }

    /** Returns an empty directory for the files of the next checkpoint. */
    public Path begin() throws IOException {
        abort();
        return Files.createDirectories(partial);
    }

    /** Removes the files of an unfinished checkpoint. */
    public void abort() throws IOException {
        FileTrees.delete(partial);
    }

    /** Makes the files that were written since {@link #begin} the durable checkpoint, and removes the previous one. */
    public void publish(ChangelogPosition position, Map<String, String> properties) throws IOException {
        Map<String, Long> checksums = new TreeMap<>();
        for (Path entry : FileTrees.walk(partial)) {
            if (Files.isRegularFile(entry)) {
                String name = partial.relativize(entry).toString();
                checksums.put(name, isUnchanged(name) ? manifest.checksums().get(name) : FileTrees.checksum(entry));
            }
        }
        Manifest next = new Manifest(position, properties, checksums);
        Files.write(partial.resolve(MANIFEST), next.encode());
        for (Path entry : FileTrees.walk(partial)) {
            if (!isUnchanged(partial.relativize(entry).toString())) {
                FileTrees.sync(entry);
            }
        }
        Path published = path.resolve(
                Long.toString(latest().map(CheckpointDirectory::number).orElse(0L) + 1));
        Files.move(partial, published, StandardCopyOption.ATOMIC_MOVE);
        current = published;
        manifest = next;
        FileTrees.sync(path);
        for (Path older : FileTrees.list(path)) {
            if (!older.equals(published)) {
                FileTrees.delete(older);
            }
        }
    }

    /** RocksDB's table files are immutable, and successive checkpoints share them as hard links. */
    private boolean isUnchanged(String name) throws IOException {
        return current != null
                && manifest.checksums().containsKey(name)
                && Files.exists(current.resolve(name))
                && Files.isSameFile(current.resolve(name), partial.resolve(name));
    }

    /** Removes the checkpoint. */
    public void discard() throws IOException {
        current = null;
        manifest = null;
        FileTrees.delete(path);
    }

    /** Lets another task open the directory. */
    @Override
    public void close() {
        onClose.run();
    }
}
