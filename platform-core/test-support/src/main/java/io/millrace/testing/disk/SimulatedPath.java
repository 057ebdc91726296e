package io.millrace.testing.disk;

import java.io.File;
import java.net.URI;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.WatchEvent;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;

/** @param names a path of the default file system, which is used only to combine and compare names */
record SimulatedPath(SimulatedFileSystem fileSystem, Path names) implements Path {

    static Path names(Path path) {
        return ((SimulatedPath) path).names;
    }

    private Path wrap(Path other) {
        return other == null ? null : new SimulatedPath(fileSystem, other);
    }

    /** Kafka's {@code FileRecords} takes a file, but opens it through {@link File#toPath}. */
    @Override
    public File toFile() {
        return new File(toString()) {
            @Override
            public Path toPath() {
                return SimulatedPath.this;
            }

            @Override
            public long getTotalSpace() {
                return SimulatedFileStore.BYTES;
            }

            @Override
            public long getUsableSpace() {
                return SimulatedFileStore.BYTES;
            }
        };
    }

    @Override
    public FileSystem getFileSystem() {
        return fileSystem;
    }

    @Override
    public boolean isAbsolute() {
        return names.isAbsolute();
    }

    @Override
    public Path getRoot() {
        return wrap(names.getRoot());
    }

    @Override
    public Path getFileName() {
        return wrap(names.getFileName());
    }

    @Override
    public Path getParent() {
        return wrap(names.getParent());
    }

    @Override
    public int getNameCount() {
        return names.getNameCount();
    }

    @Override
    public Path getName(int index) {
        return wrap(names.getName(index));
    }

    @Override
    public Path subpath(int beginIndex, int endIndex) {
        return wrap(names.subpath(beginIndex, endIndex));
    }

    @Override
    public boolean startsWith(Path other) {
        return names.startsWith(names(other));
    }

    @Override
    public boolean endsWith(Path other) {
        return names.endsWith(names(other));
    }

    @Override
    public Path normalize() {
        return wrap(names.normalize());
    }

    @Override
    public Path resolve(Path other) {
        return wrap(names.resolve(names(other)));
    }

    @Override
    public Path relativize(Path other) {
        return wrap(names.relativize(names(other)));
    }

    @Override
    public Path toAbsolutePath() {
        return wrap(Path.of("/").resolve(names));
    }

    @Override
    public Path toRealPath(LinkOption... options) {
        return toAbsolutePath().normalize();
    }

    @Override
    public int compareTo(Path other) {
        return names.compareTo(names(other));
    }

    @Override
    public String toString() {
        return names.toString();
    }

    @Override
    public URI toUri() {
        throw new UnsupportedOperationException();
    }

    @Override
    public WatchKey register(WatchService watcher, WatchEvent.Kind<?>[] events, WatchEvent.Modifier... modifiers) {
        throw new UnsupportedOperationException();
    }
}
