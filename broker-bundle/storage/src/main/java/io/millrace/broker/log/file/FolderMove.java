package io.millrace.broker.log.file;

import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/** Gives a folder of files another name beside the one that it has. */
public final class FolderMove {

    private FolderMove() {
    }

    /**
     * Durable on return. Some file systems rename files and no folders: overlayfs does not where the folder is part of a container's image. There the
     * files go one by one.
     *
     * @param last name of the file without which the folder counts for nothing: it stays until all others are gone, so that whoever finds the folder
     *             after a crash goes on with it
     */
    public static void rename(Path folder, Path renamed, String last) throws IOException {
        try {
            Files.move(folder, renamed, StandardCopyOption.ATOMIC_MOVE);
        } catch (AtomicMoveNotSupportedException notForFolders) {
            moveFiles(folder, renamed, last);
        }
        DurableFile.syncFolder(folder.toAbsolutePath().getParent());
    }

    private static void moveFiles(Path folder, Path renamed, String last) throws IOException {
        Files.createDirectories(renamed);
        List<Path> files = new ArrayList<>();
        try (var all = Files.newDirectoryStream(folder, file -> !file.endsWith(last))) {
            all.forEach(files::add);
        }
        for (Path file : files) {
            Files.move(file, renamed.resolve(file.getFileName()), StandardCopyOption.REPLACE_EXISTING);
        }
        DurableFile.syncFolder(renamed);
        DurableFile.syncFolder(folder);
        if (Files.exists(folder.resolve(last))) {
            Files.move(folder.resolve(last), renamed.resolve(last), StandardCopyOption.REPLACE_EXISTING);
        }
        DurableFile.syncFolder(renamed);
        Files.delete(folder);
    }
}
