package io.millrace.backup;

import io.millrace.backup.Manifest.Log;
import io.millrace.backup.Source.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiPredicate;

/** Copies what a snapshot has beyond the previous generation. After a lost snapshot it keeps what it has copied. */
final class SnapshotCopy {

    private static final Duration RENEWAL_INTERVAL = Duration.ofSeconds(30);

    private final Repository repository;
    private final Upload upload;
    private final Source source;
    private final BackupRun.Options options;
    private final LongAdder copiedBytes;
    /** The newest copy of each partition, by topic id and index. */
    private final Map<String, Log> logs = new ConcurrentHashMap<>();

    private final Map<String, List<Blob>> filesByHash = new HashMap<>();

    SnapshotCopy(
            Repository repository, Upload upload, Source source, BackupRun.Options options, LongAdder copiedBytes) {
        this.repository = repository;
        this.upload = upload;
        this.source = source;
        this.options = options;
        this.copiedBytes = copiedBytes;
    }

    /** @param exists whether the object with a key has at least so many bytes */
    void continueFrom(Contents previous, BiPredicate<String, Long> exists) {
        previous.blobs().filter(blob -> exists.test(blob.key(), blob.bytes())).forEach(upload::share);
        for (Manifest.File file : previous.manifest().files()) {
            if (file.parts().stream().allMatch(part -> exists.test(part.key(), part.bytes()))) {
                filesByHash.put(file.sha256(), file.parts());
            }
        }
        for (Log log : previous.manifest().logs()) {
            if (log.chunks().stream().allMatch(chunk -> exists.test(chunk.key(), chunk.bytes()))) {
                logs.put(key(log.topicId(), log.partition()), log);
            }
        }
    }

    private static String key(String topicId, int partition) {
        return topicId + " " + partition;
    }

    Manifest copy(Snapshot snapshot) throws IOException, InterruptedException {
        Blob metadata = upload.blob(snapshot.metadata());
        List<Manifest.File> files = new ArrayList<>();
        for (Source.File file : snapshot.files()) {
            if (!filesByHash.containsKey(file.sha256())) {
                filesByHash.put(file.sha256(), copyFile(snapshot, file));
            }
            files.add(new Manifest.File(file.path(), file.size(), file.sha256(), filesByHash.get(file.sha256())));
        }
        return new Manifest(snapshot.secured(), metadata, files, copyLogs(snapshot));
    }

    private List<Blob> copyFile(Snapshot snapshot, Source.File file) throws IOException {
        List<Blob> parts = new ArrayList<>();
        MessageDigest digest = Blob.newDigest();
        ByteArrayOutputStream part = new ByteArrayOutputStream();
        for (long position = 0; position < file.size(); ) {
            byte[] bytes = source.file(snapshot, file.path(), position);
            if (bytes.length == 0) {
                break;
            }
            digest.update(bytes);
            part.write(bytes);
            position += bytes.length;
            copiedBytes.add(bytes.length);
            if (part.size() >= LogCopy.CHUNK_BYTES || position >= file.size()) {
                parts.add(upload.blob(part.toByteArray()));
                part.reset();
            }
        }
        if (!HexFormat.of().formatHex(digest.digest()).equals(file.sha256())) {
            throw new Source.UnavailableException(file.path() + " changed while it was copied");
        }
        return parts;
    }

    private List<Log> copyLogs(Snapshot snapshot) throws IOException, InterruptedException {
        List<Future<Log>> pending = new ArrayList<>();
        List<Log> copied = new ArrayList<>();
        try (ExecutorService threads = Executors.newFixedThreadPool(options.threads())) {
            snapshot.partitions().stream()
                    .sorted(Comparator.comparing(Source.Partition::topic).thenComparingInt(Source.Partition::index))
                    .forEach(partition -> pending.add(threads.submit(() -> copyLog(snapshot, partition))));
            try {
                long renewalNanos = System.nanoTime() + RENEWAL_INTERVAL.toNanos();
                while (copied.size() < pending.size()) {
                    try {
                        copied.add(
                                pending.get(copied.size()).get(renewalNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
                    } catch (TimeoutException _) {
                        source.renew(snapshot);
                        upload.checkNotOvertaken();
                        renewalNanos = System.nanoTime() + RENEWAL_INTERVAL.toNanos();
                        options.progress()
                                .accept(copied.size() + " of " + pending.size() + " partitions, "
                                        + (copiedBytes.sum() >> 20) + " MiB copied");
                    }
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } finally {
                threads.shutdownNow();
            }
        }
        return copied;
    }

    private Log copyLog(Snapshot snapshot, Source.Partition partition) throws IOException {
        String key = key(partition.topicId(), partition.index());
        Log log = new LogCopy(
                        repository,
                        upload,
                        partition,
                        offset -> source.records(snapshot, partition, offset),
                        copiedBytes)
                .run(logs.get(key), options.isScheduled());
        logs.put(key, log);
        return log;
    }
}
