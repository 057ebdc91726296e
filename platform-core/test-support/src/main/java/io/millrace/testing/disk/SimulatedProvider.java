package io.millrace.testing.disk;

import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributeView;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileTime;
import java.nio.file.spi.FileSystemProvider;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The operations on the names of a {@link SimulatedFileSystem}. */
final class SimulatedProvider extends FileSystemProvider {

    private final SimulatedFileSystem fileSystem;

    SimulatedProvider(SimulatedFileSystem fileSystem) {
        this.fileSystem = fileSystem;
    }

    /** Returns null if there is no such file. */
    private Inode find(Path path) throws IOException {
        synchronized (fileSystem.disk) {
            Inode inode = fileSystem.disk.root(fileSystem);
            for (Path name : SimulatedPath.names(path)) {
                inode = inode instanceof DirectoryInode directory ? directory.get(name.toString()) : null;
            }
            return inode;
        }
    }

    private Inode require(Path path) throws IOException {
        Inode inode = find(path);
        if (inode == null) {
            throw new NoSuchFileException(path.toString());
        }
        return inode;
    }

    private DirectoryInode directory(Path path) throws IOException {
        if (require(path) instanceof DirectoryInode directory) {
            return directory;
        }
        throw new NotDirectoryException(path.toString());
    }

    /** @param inode null removes the name */
    private void link(Path path, Inode inode) throws IOException {
        synchronized (fileSystem.disk) {
            if (inode != null && find(path) != null) {
                throw new FileAlreadyExistsException(path.toString());
            }
            DirectoryInode parent = directory(path.getParent());
            parent.put(path.getFileName().toString(), inode);
            parent.modifiedAt = fileSystem.disk.now();
            fileSystem.disk.changed();
        }
    }

    private Inode create(Path path, Inode inode) throws IOException {
        inode.modifiedAt = fileSystem.disk.now();
        link(path, inode);
        return inode;
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        boolean creates = options.contains(StandardOpenOption.CREATE_NEW)
                || (options.contains(StandardOpenOption.CREATE) && find(path) == null);
        FileChannel channel =
                new SimulatedChannel(fileSystem, creates ? create(path, new FileInode()) : require(path), options);
        return options.contains(StandardOpenOption.TRUNCATE_EXISTING) ? channel.truncate(0) : channel;
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path path, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        List<Path> accepted = new ArrayList<>();
        synchronized (fileSystem.disk) {
            for (String name : directory(path).names()) {
                Path entry = path.resolve(name);
                if (filter.accept(entry)) {
                    accepted.add(entry);
                }
            }
        }
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return accepted.iterator();
            }

            @Override
            public void close() {}
        };
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        create(path, new DirectoryInode());
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        link(link, require(existing));
    }

    @Override
    public void delete(Path path) throws IOException {
        if (require(path) instanceof DirectoryInode directory && directory.size() > 0) {
            throw new DirectoryNotEmptyException(path.toString());
        }
        link(path, null);
    }

    @Override
    public boolean deleteIfExists(Path path) throws IOException {
        boolean exists = find(path) != null;
        if (exists) {
            delete(path);
        }
        return exists;
    }

    @Override
    public void copy(Path source, Path target, CopyOption... options) throws IOException {
        byte[] bytes = Files.readAllBytes(source);
        if (List.of(options).contains(StandardCopyOption.REPLACE_EXISTING)) {
            deleteIfExists(target);
        }
        Files.write(target, bytes, StandardOpenOption.CREATE_NEW);
    }

    /** Only within a directory. */
    @Override
    public void move(Path source, Path target, CopyOption... options) throws IOException {
        if (!source.getParent().equals(target.getParent())) {
            throw new UnsupportedOperationException("a move to another directory: " + source + " to " + target);
        }
        synchronized (fileSystem.disk) {
            require(source);
            if (options.length == 0 && find(target) != null) {
                throw new FileAlreadyExistsException(target.toString());
            }
            DirectoryInode parent = directory(source.getParent());
            parent.rename(source.getFileName().toString(), target.getFileName().toString());
            parent.modifiedAt = fileSystem.disk.now();
            fileSystem.disk.changed();
        }
    }

    @Override
    public boolean exists(Path path, LinkOption... options) {
        try {
            return find(path) != null;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        require(path);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        synchronized (fileSystem.disk) {
            return type.cast(InodeAttributes.of(require(path)));
        }
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return type.cast(new BasicFileAttributeView() {
            @Override
            public String name() {
                return "basic";
            }

            @Override
            public BasicFileAttributes readAttributes() throws IOException {
                return Files.readAttributes(path, BasicFileAttributes.class);
            }

            @Override
            public void setTimes(FileTime modified, FileTime accessed, FileTime created) throws IOException {
                require(path).modifiedAt = modified.toMillis();
            }
        });
    }

    @Override
    public String getScheme() {
        return "simulated";
    }

    @Override
    public FileStore getFileStore(Path path) {
        return new SimulatedFileStore();
    }

    @Override
    public boolean isSameFile(Path path, Path other) throws IOException {
        return require(path) == require(other);
    }

    @Override
    public boolean isHidden(Path path) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) {
        throw new UnsupportedOperationException();
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Path getPath(URI uri) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String attributes, LinkOption... options) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void setAttribute(Path path, String attribute, Object value, LinkOption... options) {
        throw new UnsupportedOperationException();
    }
}
