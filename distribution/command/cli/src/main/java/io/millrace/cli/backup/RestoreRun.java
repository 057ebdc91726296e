package io.millrace.cli.backup;

import io.millrace.backup.Manifest;
import io.millrace.backup.Repository;
import io.millrace.launcher.Instance;
import io.millrace.launcher.PrivateFiles;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * One run of {@code millrace restore}. It checks every file as it copies it, and removes what it has written if it
 * fails.
 *
 * @param logDirs empty for the default one in the data directory
 */
public record RestoreRun(Repository backup, Path data, List<Path> logDirs) {

    private static final String MARKER = Instance.RESTORE_MARKER;
    private static final int BUFFER_BYTES = 1 << 16;
    private static final long SEGMENT_BYTES = 64 << 20;

    /** Writes the broker's own files. */
    public interface Broker {

        /**
         * @param offsets the start and end offset of each partition, by its directory
         * @return the id of the new cluster
         */
        String complete(byte[] metadata, List<Path> logDirs, Map<Path, List<Long>> offsets) throws IOException;
    }

    private interface Content {
        void writeTo(OutputStream out) throws IOException;
    }

    /** @return the id of the new cluster */
    public String run(Manifest manifest, Broker broker) throws IOException {
        List<Path> targets = Stream.concat(Stream.of(data), logDirs.stream()).toList();
        for (Path target : targets) {
            if (!Directories.isEmpty(target)) {
                throw new IOException(target + " is not empty; a restore needs a new or empty directory");
            }
        }
        PrivateFiles.createDirectory(data);
        Files.createFile(data.resolve(MARKER));
        try {
            Directories.sync(data);
            String clusterId = restore(manifest, broker);
            Files.delete(data.resolve(MARKER));
            Directories.sync(data);
            return clusterId;
        } catch (IOException | RuntimeException e) {
            for (Path target : targets.reversed()) {
                clear(target);
            }
            Files.deleteIfExists(data.resolve(MARKER));
            throw e;
        }
    }

    private static void clear(Path directory) throws IOException {
        if (Files.isDirectory(directory)) {
            try (Stream<Path> entries = Files.list(directory)) {
                for (Path entry : entries.toList()) {
                    if (!entry.endsWith("lost+found") && !entry.endsWith(MARKER)) {
                        Directories.deleteTree(entry);
                    }
                }
            }
        }
    }

    private String restore(Manifest manifest, Broker broker) throws IOException {
        // The data directory may be a volume whose mode cannot be changed.
        PrivateFiles.createDirectory(data.resolve("broker"));
        byte[] metadata = backup.read(manifest.metadata(), "the metadata");
        for (Manifest.File file : manifest.files()) {
            Path target = data.resolve(file.path());
            PrivateFiles.createDirectory(target.getParent());
            write(target, out -> backup.copy(file, out));
            for (Path parent = target.getParent(); !parent.equals(data); parent = parent.getParent()) {
                Directories.sync(parent);
            }
        }
        Map<Path, Long> bytesByLogDir = new LinkedHashMap<>();
        for (Path logDir : logDirs.isEmpty() ? List.of(data.resolve("broker").resolve("logs")) : logDirs) {
            bytesByLogDir.put(PrivateFiles.createDirectory(logDir), 0L);
        }
        Map<Path, List<Long>> offsets = new HashMap<>();
        for (Manifest.Log log : manifest.logs().stream()
                .sorted(Comparator.comparingLong(Manifest.Log::bytes).reversed())
                .toList()) {
            Path logDir = Collections.min(bytesByLogDir.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            bytesByLogDir.merge(logDir, log.bytes() + 1, Long::sum);
            Path directory = Files.createDirectory(logDir.resolve(log.topic() + "-" + log.partition()));
            restoreSegments(log, directory);
            offsets.put(directory, List.of(log.startOffset(), log.endOffset()));
        }
        return broker.complete(metadata, new ArrayList<>(bytesByLogDir.keySet()), offsets);
    }

    private void restoreSegments(Manifest.Log log, Path directory) throws IOException {
        for (List<Manifest.Chunk> chunks : segments(log)) {
            write(segment(directory, chunks.getFirst().baseOffset()), out -> {
                for (Manifest.Chunk chunk : chunks) {
                    out.write(backup.read(log, chunk));
                }
            });
        }
        // A log starts no earlier than its first segment, also if compaction has removed the first records.
        long first = log.chunks().isEmpty()
                ? log.endOffset()
                : log.chunks().getFirst().baseOffset();
        if (log.startOffset() < first) {
            Files.createFile(segment(directory, log.startOffset()));
        }
    }

    /** Groups the chunks. A segment's index has offsets relative to its base. */
    private static List<List<Manifest.Chunk>> segments(Manifest.Log log) {
        List<List<Manifest.Chunk>> segments = new ArrayList<>();
        long bytes = SEGMENT_BYTES;
        for (Manifest.Chunk chunk : log.chunks()) {
            if (bytes >= SEGMENT_BYTES
                    || chunk.nextOffset() - segments.getLast().getFirst().baseOffset() >= Integer.MAX_VALUE) {
                segments.add(new ArrayList<>());
                bytes = 0;
            }
            segments.getLast().add(chunk);
            bytes += chunk.bytes();
        }
        return segments;
    }

    private static Path segment(Path directory, long baseOffset) {
        String digits = Long.toString(baseOffset);
        return directory.resolve("0".repeat(20 - digits.length()) + digits + ".log");
    }

    private static void write(Path file, Content content) throws IOException {
        try (FileChannel channel = PrivateFiles.open(file)) {
            OutputStream out = new BufferedOutputStream(Channels.newOutputStream(channel), BUFFER_BYTES);
            content.writeTo(out);
            out.flush();
            channel.force(true);
        }
    }
}
