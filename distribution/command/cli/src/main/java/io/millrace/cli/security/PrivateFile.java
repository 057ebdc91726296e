package io.millrace.cli.security;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipal;

/** Writes files atomically. Files with secrets are readable only by their owner. */
public final class PrivateFile {

    private PrivateFile() {}

    /** Writes a file that only its owner can read, if the file system has POSIX permissions. */
    public static void write(Path file, String content) throws IOException {
        boolean isPosix = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        replace(
                file,
                content,
                isPosix
                        ? new FileAttribute<?>[] {
                            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))
                        }
                        : new FileAttribute<?>[0]);
    }

    /** Replaces a file atomically. Without attributes, it gets the default permissions. */
    static void replace(Path file, String content, FileAttribute<?>... attributes) throws IOException {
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
}
