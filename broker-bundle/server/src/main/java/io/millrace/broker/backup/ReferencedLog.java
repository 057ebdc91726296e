package io.millrace.broker.backup;

import io.millrace.api.broker.BackupReader;
import io.millrace.api.objects.ObjectStore;
import io.millrace.broker.log.follow.LogState;
import io.millrace.broker.tier.EpochStart;
import io.millrace.broker.tier.Manifest;
import io.millrace.broker.tier.PartitionKeys;
import io.millrace.broker.tier.RemoteIndex;
import io.millrace.broker.tier.RemoteSegment;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.zip.CRC32C;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;

/** The remote segments of one partition that a backup refers to. Its methods block, and name an object that fails. */
public record ReferencedLog(ObjectStore store, PartitionKeys keys, Manifest manifest) {

    public static ReferencedLog of(BackupReader.RemoteLog remote) throws IOException {
        PartitionKeys keys =
                new PartitionKeys(remote.clusterId(), Uuid.fromString(remote.topicId()), remote.partition());
        return new ReferencedLog(
                remote.store(), keys, Manifest.decode("the backup of " + keys.manifest(), remote.manifest()));
    }

    RemoteIndex index(RemoteSegment segment) throws IOException {
        try {
            return RemoteIndex.load(store, keys, segment);
        } catch (NoSuchFileException e) {
            throw missing(keys.index(segment), e);
        }
    }

    /** Returns the producers and leader epochs at the end of the last segment. */
    public LogState endState() throws IOException {
        RemoteIndex index = index(manifest.segments().getLast());
        return new LogState(
                manifest.endOffset(),
                index.producers(),
                index.epochs().stream().collect(Collectors.toMap(EpochStart::epoch, EpochStart::startOffset)));
    }

    /**
     * Gives another cluster its own copy of the objects in the same store, and a manifest.
     *
     * @param allowsMissing whether the manifest may name missing objects, which that cluster then reports
     */
    public void copyTo(String clusterId, boolean allowsMissing) throws IOException {
        Map<String, Long> sizes = store.list(keys.prefix()).stream()
                .collect(Collectors.toMap(ObjectStore.Entry::key, ObjectStore.Entry::size));
        List<RemoteSegment> whole = new ArrayList<>();
        for (RemoteSegment segment : manifest.segments()) {
            boolean hasLog = sizes.getOrDefault(keys.log(segment), -1L) == segment.bytes();
            String key = hasLog ? keys.index(segment) : keys.log(segment);
            if (hasLog && sizes.containsKey(key)) {
                whole.add(segment);
            } else if (!allowsMissing) {
                throw failure(
                        key,
                        (sizes.containsKey(key) ? "does not have its " + segment.bytes() + " bytes" : "is missing")
                                + "; name a store that has it with --remote-storage, or restore the rest with"
                                + " --allow-missing-segments",
                        null);
            }
        }
        PartitionKeys target = new PartitionKeys(clusterId, keys.topicId(), keys.partition());
        Parallel.forEach(whole, segment -> {
            store.copy(keys.log(segment), target.log(segment));
            store.copy(keys.index(segment), target.index(segment));
        });
        store.put(target.manifest(), manifest.encode());
    }

    BackupReader.Batches batches(RemoteSegment segment, RemoteIndex index) {
        return (offset, sink) -> {
            for (RemoteIndex.Chunk chunk : index.chunks()) {
                if (chunk.endOffset() <= offset) {
                    continue;
                }
                ByteBuffer bytes = ByteBuffer.wrap(read(keys.log(segment), chunk));
                int position = 0;
                for (RecordBatch batch : MemoryRecords.readableRecords(bytes).batches()) {
                    if (batch.nextOffset() > offset) {
                        sink.accept(bytes.slice(position, batch.sizeInBytes()));
                    }
                    position += batch.sizeInBytes();
                }
            }
        };
    }

    private byte[] read(String key, RemoteIndex.Chunk chunk) throws IOException {
        byte[] bytes;
        try (InputStream in = store.read(key, chunk.position(), chunk.bytes())) {
            bytes = in.readAllBytes();
        } catch (NoSuchFileException e) {
            throw missing(key, e);
        } catch (EOFException e) {
            throw failure(key, "is truncated", e);
        }
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        if ((int) crc.getValue() != chunk.crc32c()) {
            throw failure(key, "is damaged after byte " + chunk.position(), null);
        }
        return bytes;
    }

    private IOException missing(String key, NoSuchFileException cause) {
        return failure(key, "is missing; if the tiered storage has moved, name it with --remote-storage", cause);
    }

    private IOException failure(String key, String problem, IOException cause) {
        return new IOException("the backup refers to " + store.url() + "/" + key + ", which " + problem, cause);
    }
}
