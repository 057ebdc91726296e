package io.millrace.launcher;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;
import java.util.Set;
import java.util.stream.Stream;

/** Files and directories that only their owner can read, on file systems with POSIX permissions. */
public final class PrivateFiles {

    static final int GROUP = 070;
    static final int OTHERS = 07;
    private static final int STICKY = 01000;

    private PrivateFiles() {}

    /** Creates a file that must not exist yet. */
    public static Path create(Path file) throws IOException {
        return Files.createFile(file, ownerOnly(file));
    }

    /** Opens a file for writing, and creates it if it is missing. */
    public static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE), ownerOnly(file));
    }

    /** Replaces a file atomically, and keeps its owner. */
    public static void write(Path file, String content) throws IOException {
        replace(file, content, ownerOnly(file));
    }

    /** Like {@link #write}, but with the default permissions, for a certificate next to its key. */
    public static void writePublic(Path file, String content) throws IOException {
        replace(file, content);
    }

    private static void replace(Path file, String content, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(part);
        Files.createFile(part, attributes);
        Files.writeString(part, content);
        if (Files.exists(file)) {
            copyOwner(file, part);
        }
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Gives a file the owner of another one, such as a service's OS user. Has no effect without root privileges. */
    public static void copyOwner(Path source, Path file) throws IOException {
        UserPrincipal owner = Files.getOwner(source);
        if (!owner.equals(Files.getOwner(file))) {
            try {
                Files.setOwner(file, owner);
            } catch (FileSystemException e) {
                // A node that cannot read the file reports that itself.
            }
        }
    }

    /**
     * Creates a directory with its parents, and restricts it. An existing one keeps its mode if this process may not
     * change it, as for a volume of a container, or if other users have their own directories in it, as in /tmp.
     */
    public static Path createDirectory(Path directory) throws IOException {
        Files.createDirectories(directory);
        if ((mode(directory) & (GROUP | OTHERS)) != 0 && !isShared(directory)) {
            revoke(directory, GROUP | OTHERS);
        }
        return directory;
    }

    private static boolean isShared(Path directory) throws IOException {
        if ((mode(directory) & STICKY) != 0) {
            return true;
        }
        UserPrincipal owner = Files.getOwner(directory);
        try (Stream<Path> entries = Files.list(directory)) {
            for (Path entry : entries.toList()) {
                if (!entry.endsWith("lost+found")
                        && Files.isDirectory(entry)
                        && !Files.getOwner(entry).equals(owner)) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Removes permission bits if this process may. Keeps the setgid bit, on which group-owned volumes rely. */
    static void revoke(Path path, int bits) throws IOException {
        int mode = mode(path);
        if ((mode & bits) != 0) {
            try {
                Files.setAttribute(path, "unix:mode", mode & ~bits);
            } catch (FileSystemException e) {
                // Another user's file, or a read-only mount. A node reports what stays readable.
            }
        }
    }

    /** Returns 0 on a file system without modes. */
    static int mode(Path path) throws IOException {
        return hasModes(path) ? (int) Files.getAttribute(path, "unix:mode") & 07777 : 0;
    }

    private static FileAttribute<?>[] ownerOnly(Path file) {
        return hasModes(file)
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                }
                : new FileAttribute<?>[0];
    }

    private static boolean hasModes(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }
}
