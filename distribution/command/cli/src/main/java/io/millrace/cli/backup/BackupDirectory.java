package io.millrace.cli.backup;

import io.millrace.backup.Batch;
import io.millrace.backup.Manifest;
import io.millrace.launcher.PrivateFiles;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The files of a backup: {@code manifest}, record batches in {@code logs}, and everything else in {@code files} under
 * its SHA-256. A backup only adds files and appends to them until it replaces the manifest, so the previous backup
 * stays usable up to that moment.
 */
public record BackupDirectory(Path path) {

    private static final int BUFFER_BYTES = 1 << 16;

    Path manifestFile() {
        return path.resolve("manifest");
    }

    /** Also marks the directory as a backup's before there is a manifest. */
    Path lockFile() {
        return path.resolve("millrace-backup.lock");
    }

    Path logs() {
        return path.resolve("logs");
    }

    Path files() {
        return path.resolve("files");
    }

    Path chunk(Manifest.Chunk chunk) {
        return logs().resolve(chunk.name());
    }

    public Manifest manifest() throws IOException {
        if (Files.notExists(manifestFile())) {
            throw new IOException(
                    Files.exists(lockFile())
                            ? "the backup in " + path
                                    + " is incomplete: it has no manifest; run 'millrace backup' again"
                            : path + " does not contain a backup");
        }
        return Manifest.decode(
                Files.readAllBytes(manifestFile()), manifestFile().toString());
    }

    /** Makes this the backup, and deletes what only earlier ones need. */
    void commit(Manifest manifest) throws IOException {
        Directories.sync(logs());
        Directories.sync(files());
        write(manifestFile(), manifest.encode());
        Directories.sync(path);
        keepOnly(manifest);
    }

    /** Frees the space of everything that the manifest does not name, such as what a failed backup has written. */
    void keepOnly(Manifest manifest) throws IOException {
        Set<Path> used = new HashSet<>(Set.of(files().resolve(manifest.metadata())));
        manifest.files().forEach(file -> used.add(files().resolve(file.sha256())));
        for (Manifest.Log log : manifest.logs()) {
            for (Manifest.Chunk chunk : log.chunks()) {
                Path file = chunk(chunk);
                used.add(file);
                if (Files.exists(file) && Files.size(file) > chunk.bytes()) {
                    try (FileChannel channel = PrivateFiles.open(file)) {
                        channel.truncate(chunk.bytes());
                    }
                }
            }
        }
        deleteAllExcept(used);
    }

    void deleteAllExcept(Set<Path> used) throws IOException {
        for (Path directory : List.of(logs(), files())) {
            try (Stream<Path> files = Files.list(directory)) {
                for (Path file : files.filter(file -> !used.contains(file)).toList()) {
                    Files.delete(file);
                }
            }
        }
    }

    /** Replaces the file in one step. */
    static void write(Path file, byte[] content) throws IOException {
        Path draft = file.resolveSibling(file.getFileName() + ".tmp");
        try (FileChannel channel = PrivateFiles.open(draft)) {
            channel.truncate(0);
            for (ByteBuffer bytes = ByteBuffer.wrap(content); bytes.hasRemaining(); ) {
                channel.write(bytes);
            }
            channel.force(true);
        }
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
    }

    /** Reads the whole backup and checks every checksum. */
    public Manifest verify() throws IOException {
        Manifest manifest = manifest();
        copyFile(manifest.metadata(), "the metadata", OutputStream.nullOutputStream());
        for (Manifest.File file : manifest.files()) {
            copyFile(file.sha256(), file.path(), OutputStream.nullOutputStream());
        }
        for (Manifest.Log log : manifest.logs()) {
            for (Manifest.Chunk chunk : log.chunks()) {
                copyChunk(log, chunk, OutputStream.nullOutputStream());
            }
        }
        return manifest;
    }

    void copyFile(String sha256, String content, OutputStream out) throws IOException {
        Path file = files().resolve(sha256);
        MessageDigest digest = Manifest.newDigest();
        try (InputStream in = open(file, content)) {
            in.transferTo(new DigestOutputStream(out, digest));
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(sha256)) {
            throw damaged(file, content, "has a wrong checksum");
        }
    }

    void copyChunk(Manifest.Log log, Manifest.Chunk chunk, OutputStream out) throws IOException {
        Path file = chunk(chunk);
        String content = "partition " + log.topic() + "-" + log.partition();
        int checksum = 0;
        try (InputStream in = new BufferedInputStream(open(file, content), BUFFER_BYTES)) {
            if (Files.size(file) < chunk.bytes()) {
                throw damaged(file, content, "has " + Files.size(file) + " of its " + chunk.bytes() + " bytes");
            }
            for (long position = 0; position < chunk.bytes(); ) {
                byte[] prefix = in.readNBytes(Batch.PREFIX_BYTES);
                int size = Batch.size(ByteBuffer.wrap(prefix), 0, chunk.bytes() - position);
                byte[] bytes = Arrays.copyOf(prefix, Math.max(size, prefix.length));
                in.readNBytes(bytes, prefix.length, bytes.length - prefix.length);
                Batch batch = new Batch(ByteBuffer.wrap(bytes));
                if (size < 0 || !batch.isValid()) {
                    throw damaged(file, content, "has a corrupt batch at byte " + position);
                }
                checksum = batch.extend(checksum);
                out.write(bytes);
                position += size;
            }
        }
        if (checksum != chunk.checksum()) {
            throw damaged(file, content, "has a wrong checksum");
        }
    }

    private static InputStream open(Path file, String content) throws IOException {
        if (Files.notExists(file)) {
            throw damaged(file, content, "is missing");
        }
        return Files.newInputStream(file);
    }

    private static IOException damaged(Path file, String content, String problem) {
        return new IOException("the backup is damaged: " + file + " (" + content + ") " + problem
                + "; use another backup, or delete the file and run 'millrace backup' again");
    }
}
