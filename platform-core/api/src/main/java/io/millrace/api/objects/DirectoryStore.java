package io.millrace.api.objects;

import io.millrace.api.lock.ProcessLock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Objects as files. A file is written and synced under a temporary name, renamed under its key's lock, and never
 * changed afterwards, so copies can be hard links. An object's version is the hash of its content.
 */
final class DirectoryStore implements ObjectStore {

    private static final int BUFFER_BYTES = 256 * 1024;
    private static final int RENAME_ATTEMPTS = 100;

    private final Path directory;
    private final StoreRoot root;

    DirectoryStore(Path directory) {
        this.directory = directory.toAbsolutePath().normalize();
        this.root = new StoreRoot(this.directory);
    }

    @Override
    public String url() {
        return "file://" + directory;
    }

    @Override
    public void put(String key, long length, Content content) throws IOException {
        store(key, temporary -> write(temporary, length, content), () -> true);
    }

    @Override
    public Optional<String> compareAndSet(String key, String expected, byte[] bytes) throws IOException {
        boolean stored = store(
                key,
                temporary -> write(temporary, bytes.length, () -> new ByteArrayInputStream(bytes)),
                () -> Objects.equals(
                        expected, load(file(key)).map(Versioned::version).orElse(null)));
        return stored ? Optional.of(version(bytes)) : Optional.empty();
    }

    @Override
    public void copy(String from, String to) throws IOException {
        Path source = existing(from);
        store(to, temporary -> link(source, temporary), () -> true);
    }

    private boolean store(String key, Writer writer, Operation<Boolean> condition) throws IOException {
        Path file = file(key);
        return run("write", key, () -> {
            Path temporary = root.temporary();
            try {
                writer.write(temporary);
                try (ProcessLock _ = root.lock(key)) {
                    if (!condition.run()) {
                        return false;
                    }
                    rename(temporary, file);
                    syncParents(file);
                    return true;
                }
            } finally {
                Files.deleteIfExists(temporary);
            }
        });
    }

    private static void write(Path file, long length, Content content) throws IOException {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        long written = 0;
        try (InputStream in = content.open();
                OutputStream out = Files.newOutputStream(file)) {
            byte[] buffer = new byte[Math.clamp(length, 1, BUFFER_BYTES)];
            for (int read; written <= length && (read = in.read(buffer)) >= 0; written += read) {
                out.write(buffer, 0, read);
            }
        }
        if (written != length) {
            throw new IOException("the content does not have the declared " + length + " bytes");
        }
        StoreRoot.sync(file);
    }

    private static void link(Path source, Path target) throws IOException {
        try {
            Files.createLink(target, source);
            Files.setLastModifiedTime(target, FileTime.from(Instant.now()));
        } catch (FileSystemException | UnsupportedOperationException _) {
            Files.deleteIfExists(target);
            write(target, Files.size(source), () -> Files.newInputStream(source));
        }
    }

    /** Repeats if the deletion of another key removes an empty parent meanwhile. */
    private void rename(Path temporary, Path file) throws IOException {
        for (int attempt = 1; ; attempt++) {
            try {
                createParents(file);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
                return;
            } catch (NoSuchFileException e) {
                root.checkPresent();
                if (attempt == RENAME_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private void createParents(Path file) throws IOException {
        Path parent = file.getParent();
        if (!parent.equals(directory) && !Files.isDirectory(parent)) {
            createParents(parent);
            StoreRoot.createDirectory(parent);
        }
    }

    /** Syncs all of them, since another writer may have created one and not synced it yet. */
    private void syncParents(Path file) throws IOException {
        for (Path path = file; !path.equals(directory); path = path.getParent()) {
            try {
                StoreRoot.sync(path.getParent());
            } catch (NoSuchFileException _) {
                root.checkPresent();
            }
        }
    }

    @Override
    public Optional<Versioned> get(String key) throws IOException {
        Path file = file(key);
        return run("read", key, () -> load(file));
    }

    private Optional<Versioned> load(Path file) throws IOException {
        try {
            if (isObject(file)) {
                byte[] bytes = Files.readAllBytes(file);
                return Optional.of(new Versioned(bytes, version(bytes)));
            }
        } catch (NoSuchFileException _) {
            root.checkPresent();
        }
        return Optional.empty();
    }

    @Override
    public InputStream read(String key, long position, long length) throws IOException {
        Path file = existing(key);
        return new FileRange(file.toString(), run("read", key, () -> FileChannel.open(file)), position, length);
    }

    private Path existing(String key) throws IOException {
        Path file = file(key);
        if (!run("read", key, () -> isObject(file))) {
            throw new NoSuchFileException(url() + "/" + key, null, "no such object");
        }
        return file;
    }

    private boolean isObject(Path file) throws IOException {
        root.checkPresent();
        return attributes(file).filter(BasicFileAttributes::isRegularFile).isPresent();
    }

    private Optional<BasicFileAttributes> attributes(Path path) throws IOException {
        try {
            return Optional.of(Files.readAttributes(path, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS));
        } catch (NoSuchFileException _) {
            root.checkPresent();
            return Optional.empty();
        }
    }

    @Override
    public List<Entry> list(String prefix) throws IOException {
        List<Entry> entries = run("list", Keys.checkPrefix(prefix), () -> collect(prefix, new ArrayList<>()));
        entries.sort(Comparator.comparing(Entry::key));
        return entries;
    }

    private List<Entry> collect(String prefix, List<Entry> entries) throws IOException {
        for (String name : names(prefix)) {
            String key = prefix + name;
            BasicFileAttributes found = attributes(directory.resolve(key)).orElse(null);
            if (found != null && found.isDirectory()) {
                collect(key + "/", entries);
            } else if (found != null && found.isRegularFile()) {
                entries.add(
                        new Entry(key, found.size(), found.lastModifiedTime().toInstant()));
            }
        }
        return entries;
    }

    @Override
    public List<String> directories(String prefix) throws IOException {
        return run("list", Keys.checkPrefix(prefix), () -> {
            List<String> directories = new ArrayList<>();
            for (String name : names(prefix)) {
                if (attributes(directory.resolve(prefix + name))
                        .filter(BasicFileAttributes::isDirectory)
                        .isPresent()) {
                    directories.add(name);
                }
            }
            directories.sort(null);
            return directories;
        });
    }

    private List<String> names(String prefix) throws IOException {
        List<String> names = new ArrayList<>();
        try (DirectoryStream<Path> children = Files.newDirectoryStream(directory.resolve(prefix))) {
            children.forEach(child -> names.add(child.getFileName().toString()));
        } catch (NoSuchFileException | NotDirectoryException _) {
            names.clear();
        } catch (DirectoryIteratorException e) {
            throw e.getCause();
        }
        root.checkPresent();
        names.remove(Keys.RESERVED);
        if (prefix.isEmpty()) {
            names.remove("lost+found");
        }
        return names;
    }

    @Override
    public void delete(String key) throws IOException {
        Path file = file(key);
        run("delete", key, () -> {
            if (isObject(file)) {
                root.create();
                try (ProcessLock _ = root.lock(key)) {
                    Files.deleteIfExists(file);
                    syncParents(deleteEmptyParents(file));
                }
            }
            return null;
        });
    }

    /** Returns the highest path that is gone. */
    private Path deleteEmptyParents(Path file) throws IOException {
        Path gone = file;
        try {
            for (; !gone.getParent().equals(directory); gone = gone.getParent()) {
                Files.deleteIfExists(gone.getParent());
            }
            return gone;
        } catch (DirectoryNotEmptyException _) {
            return gone;
        }
    }

    @Override
    public void close() {}

    private Path file(String key) {
        return directory.resolve(Keys.check(key));
    }

    /** Names the store in every failure, and keeps a missing directory from looking like a missing object. */
    private <T> T run(String verb, String key, Operation<T> operation) throws IOException {
        try {
            return operation.run();
        } catch (IOException e) {
            String cause = switch (e) {
                case AccessDeniedException denied ->
                    "no permission for " + denied.getFile() + "; give this user access to the directory";
                case NoSuchFileException missing -> missing.getFile() + " does not exist";
                default -> Objects.requireNonNullElse(e.getMessage(), e.toString());
            };
            throw new IOException("cannot " + verb + " " + url() + "/" + key + ": " + cause, e);
        }
    }

    private static String version(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            throw new AssertionError(e);
        }
    }

    private interface Operation<T> {
        T run() throws IOException;
    }

    private interface Writer {
        void write(Path file) throws IOException;
    }
}
