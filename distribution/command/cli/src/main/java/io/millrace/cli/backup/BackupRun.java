package io.millrace.cli.backup;

import io.millrace.backup.Manifest;
import io.millrace.backup.Manifest.Log;
import io.millrace.backup.Source;
import io.millrace.backup.Source.Snapshot;
import io.millrace.launcher.PrivateFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** One run of {@code millrace backup}. If a snapshot is lost, it takes another and keeps the partitions it has copied. */
public final class BackupRun {

    private static final int ATTEMPTS = 10;
    private static final int THREADS = 4;
    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

    private final BackupDirectory directory;
    private final Source source;
    private final Duration retryBackoff;
    private final Consumer<String> progress;
    /** The newest copy of each partition, by topic id and index. */
    private final Map<String, Log> copies = new ConcurrentHashMap<>();

    private final LongAdder copiedBytes = new LongAdder();
    private String clusterId;

    public BackupRun(BackupDirectory directory, Source source, Duration retryBackoff, Consumer<String> progress) {
        this.directory = directory;
        this.source = source;
        this.retryBackoff = retryBackoff;
        this.progress = progress;
    }

    public long copiedBytes() {
        return copiedBytes.sum();
    }

    public Manifest run() throws IOException, InterruptedException {
        if (!Directories.isEmpty(directory.path()) && !Files.exists(directory.lockFile())) {
            throw new IOException(
                    directory.path() + " is not empty and does not contain a backup; choose another directory");
        }
        PrivateFiles.createDirectory(directory.path());
        try (FileChannel lockFile = PrivateFiles.open(directory.lockFile());
                FileLock lock = lockFile.tryLock()) {
            if (lock == null) {
                throw new IOException("another backup is writing to " + directory.path() + "; wait until it has ended");
            }
            PrivateFiles.createDirectory(directory.logs());
            PrivateFiles.createDirectory(directory.files());
            if (Files.exists(directory.manifestFile())) {
                Manifest previous = directory.manifest();
                clusterId = previous.clusterId();
                previous.logs().forEach(log -> copies.put(key(log.topicId(), log.partition()), log));
                directory.keepOnly(previous);
            } else {
                directory.deleteAllExcept(Set.of());
            }
            Manifest manifest = copyWithRetries();
            directory.commit(manifest);
            return manifest;
        }
    }

    private static String key(String topicId, int partition) {
        return topicId + " " + partition;
    }

    private Manifest copyWithRetries() throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            try {
                Snapshot snapshot = source.snapshot();
                try {
                    return copy(snapshot, Instant.now().truncatedTo(ChronoUnit.SECONDS));
                } finally {
                    release(snapshot);
                }
            } catch (Source.UnavailableException e) {
                if (attempt == ATTEMPTS) {
                    throw new IOException("the backup failed, and any previous one is unchanged: " + e.getMessage(), e);
                }
                progress.accept("taking another snapshot: " + e.getMessage());
                Thread.sleep(retryBackoff);
            }
        }
    }

    private void release(Snapshot snapshot) {
        try {
            source.release(snapshot);
        } catch (IOException _) {
            // It expires by itself.
        }
    }

    private Manifest copy(Snapshot snapshot, Instant time) throws IOException, InterruptedException {
        if (clusterId != null && !clusterId.equals(snapshot.clusterId())) {
            throw new IOException(directory.path() + " has a backup of cluster " + clusterId + ", but this is cluster "
                    + snapshot.clusterId() + "; choose another directory");
        }
        String metadata = Manifest.sha256(snapshot.metadata());
        BackupDirectory.write(directory.files().resolve(metadata), snapshot.metadata());
        for (Manifest.File file : snapshot.files()) {
            copyFile(snapshot, file);
        }
        return new Manifest(
                snapshot.clusterId(), time, snapshot.secured(), metadata, snapshot.files(), copyLogs(snapshot));
    }

    private void copyFile(Snapshot snapshot, Manifest.File file) throws IOException {
        Path target = directory.files().resolve(file.sha256());
        if (Files.exists(target) && Files.size(target) == file.size()) {
            return;
        }
        Path draft = target.resolveSibling("draft");
        MessageDigest digest = Manifest.newDigest();
        try (FileChannel channel = PrivateFiles.open(draft)) {
            OutputStream out = new DigestOutputStream(Channels.newOutputStream(channel.truncate(0)), digest);
            for (byte[] bytes; (bytes = source.file(snapshot, file.path(), channel.position())).length > 0; ) {
                out.write(bytes);
                copiedBytes.add(bytes.length);
            }
            channel.force(true);
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(file.sha256())) {
            throw new Source.UnavailableException(file.path() + " changed while it was copied");
        }
        Files.move(draft, target, StandardCopyOption.ATOMIC_MOVE);
    }

    private List<Log> copyLogs(Snapshot snapshot) throws IOException, InterruptedException {
        List<Future<Log>> pending = new ArrayList<>();
        List<Log> logs = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            snapshot.partitions().stream()
                    .sorted(Comparator.comparing(Source.Partition::topic).thenComparingInt(Source.Partition::index))
                    .forEach(partition -> pending.add(threads.submit(() -> copyLog(snapshot, partition))));
            try {
                long renewalNanos = System.nanoTime() + RENEWAL_INTERVAL.toNanos();
                while (logs.size() < pending.size()) {
                    try {
                        logs.add(pending.get(logs.size()).get(renewalNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
                    } catch (TimeoutException _) {
                        source.renew(snapshot);
                        renewalNanos = System.nanoTime() + RENEWAL_INTERVAL.toNanos();
                        progress.accept(logs.size() + " of " + pending.size() + " partitions, " + (copiedBytes() >> 20)
                                + " MiB copied");
                    }
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } finally {
                threads.shutdownNow();
            }
        }
        return logs;
    }

    private Log copyLog(Snapshot snapshot, Source.Partition partition) throws IOException {
        String key = key(partition.topicId(), partition.index());
        try (LogCopy copy =
                new LogCopy(directory, partition, offset -> source.records(snapshot, partition, offset), copiedBytes)) {
            Log log = copy.run(copies.get(key));
            copies.put(key, log);
            return log;
        }
    }
}
