package io.millrace.cli.backup;

import io.millrace.api.broker.BackupReader;
import io.millrace.backup.Batch;
import io.millrace.backup.Manifest;
import io.millrace.backup.Manifest.Log;
import io.millrace.backup.Repository;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Copies the committed records of one topic from a generation into a new topic, at the same offsets. Each partition
 * continues from wherever the new topic ends, so neither a retry nor a second run loses or doubles a record.
 */
public record TopicRestore(
        Repository backup, String clusterId, Manifest manifest, BackupReader reader, RemoteLogs remotes) {

    private static final String TRANSACTION_LOG = "__transaction_state";
    private static final int THREADS = 4;
    private static final int REQUEST_BYTES = 2 << 20;

    /** The new topic. */
    @FunctionalInterface
    public interface Destination {

        /**
         * Appends the batches only if the partition ends at the expected offset.
         *
         * @return the partition's end offset
         */
        long append(int partition, long startOffset, long expectedEnd, byte[] batches) throws IOException;
    }

    /** The partition has more than was expected, or less. */
    private static final class EndMovedException extends IOException {
        private static final long serialVersionUID = 1;
    }

    public void copy(String topic, Destination destination) throws IOException, InterruptedException {
        Map<Integer, Set<Long>> committing = reader.committingProducers(
                topic, logs(TRANSACTION_LOG).stream().map(this::batches).toList());
        try (ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            CompletionService<Void> copies = new ExecutorCompletionService<>(threads);
            for (Log log : logs(topic)) {
                var _ = copies.submit(() -> {
                    new PartitionCopy(log, destination).run(committing.getOrDefault(log.partition(), Set.of()));
                    return null;
                });
            }
            try {
                for (int left = logs(topic).size(); left > 0; left--) {
                    copies.take().get();
                }
            } catch (ExecutionException e) {
                throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
            } finally {
                threads.shutdownNow();
            }
        }
    }

    private List<Log> logs(String topic) {
        return manifest.logs().stream().filter(log -> log.topic().equals(topic)).toList();
    }

    private BackupReader.Batches batches(Log log) {
        return (offset, sink) -> {
            for (Manifest.Chunk chunk : log.chunks()) {
                if (chunk.nextOffset() <= offset) {
                    continue;
                }
                ByteBuffer bytes = ByteBuffer.wrap(backup.read(log, chunk));
                for (int at = 0; at < bytes.limit(); ) {
                    ByteBuffer batch = bytes.slice(at, Batch.size(bytes, at, bytes.limit() - at));
                    at += batch.limit();
                    if (new Batch(batch).nextOffset() > offset) {
                        sink.accept(batch);
                    }
                }
            }
        };
    }

    private final class PartitionCopy {
        private final Log log;
        private final Destination destination;
        private final long startOffset;
        private final ByteArrayOutputStream request = new ByteArrayOutputStream();
        /** The end offset of the new partition, and what it will be after the request. */
        private long end;

        private long requestEnd;

        PartitionCopy(Log log, Destination destination) {
            this.log = log;
            this.destination = destination;
            this.startOffset = log.remote().map(Manifest.Remote::startOffset).orElse(log.startOffset());
        }

        void run(Set<Long> committing) throws IOException {
            BackupReader.RemoteLog remote = remotes.of(clusterId, log).orElse(null);
            end = destination.append(log.partition(), startOffset, 0, new byte[0]);
            while (end < log.endOffset()) {
                // A partition without records still needs a batch that takes it to its end offset.
                long from = Math.max(end, Math.min(startOffset, log.endOffset() - 1));
                try {
                    reader.readCommitted(remote, batches(log), committing, from, log.endOffset(), this::add);
                    send();
                } catch (EndMovedException _) {
                    // Continues from the actual end.
                }
            }
            if (end > log.endOffset()) {
                throw new IOException("partition " + log.partition() + " ends at offset " + end + ", but the backup at "
                        + log.endOffset());
            }
        }

        private void add(ByteBuffer batch) throws IOException {
            if (request.size() > 0 && request.size() + batch.limit() > REQUEST_BYTES) {
                send();
            }
            request.write(batch.array(), batch.arrayOffset(), batch.limit());
            requestEnd = new Batch(batch).nextOffset();
        }

        private void send() throws IOException {
            end = destination.append(log.partition(), startOffset, end, request.toByteArray());
            request.reset();
            if (end != requestEnd) {
                throw new EndMovedException();
            }
        }
    }
}
