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

/** Files that appear with all their content, those with secrets for their owner alone. */
public final class PrivateFile {

    private PrivateFile() {
    }

    /** One that nobody else may read, where the file system knows owners. */
    public static void write(Path file, String content) throws IOException {
        boolean hasOwners = FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
        replace(file, content, hasOwners ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------"))}
                : new FileAttribute<?>[0]);
    }

    /** One that others may read. */
    static void replace(Path file, String content, FileAttribute<?>... attributes) throws IOException {
        Files.createDirectories(file.toAbsolutePath().getParent());
        Path part = file.resolveSibling(file.getFileName() + ".part");
        Files.deleteIfExists(part);
        Files.createFile(part, attributes);
        Files.writeString(part, content);
        if (Files.exists(file)) {
            giveToOwnerOf(file, part);
        }
        Files.move(part, file, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
    }

    /** For what another user has to read, such as the one that a service runs as. Who is not root can give nothing away, and keeps it. */
    public static void giveToOwnerOf(Path example, Path file) throws IOException {
        UserPrincipal owner = Files.getOwner(example);
        if (!owner.equals(Files.getOwner(file))) {
            try {
                Files.setOwner(file, owner);
            } catch (FileSystemException notAllowed) {
                // A node that cannot read it says so.
            }
        }
    }
}
