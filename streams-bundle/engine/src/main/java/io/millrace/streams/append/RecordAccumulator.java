package io.millrace.streams.append;

import io.millrace.api.log.LogWriter;
import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.api.log.LogWriter.Topic;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.common.errors.InterruptException;
import org.apache.kafka.common.errors.TransactionAbortedException;
import org.apache.kafka.common.header.Header;

/**
 * Collects records into batches and sends them to the logs. A batch is sent when it is full or its linger time has
 * expired. A flush sends all open batches in one request. A sender thread handles linger expiry and runs the callbacks.
 * Thread-safe.
 */
final class RecordAccumulator {

    private static final int MAX_POOLED_BUFFERS = 16;
    private static final int MAX_POOLED_BYTES = 8 << 20;
    private static final int INITIAL_BUFFER_BYTES = 4 * 1024;

    private final LogWriter writer;
    private final ProducerSettings settings;
    private final Consumer<RuntimeException> onFailure;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Queue<byte[]> bufferPool;
    /** Guarded by this object's monitor, as are the next four fields. */
    private final Map<String, TopicBuffer> topics = new HashMap<>();

    private TopicBuffer lastTopic;
    /** The partitions that have an open batch, oldest batch first. */
    private final Set<PartitionBuffer> openPartitions = new LinkedHashSet<>();

    private Producer producer;
    private CompletableFuture<Void> lastSent = CompletableFuture.completedFuture(null);
    /** Whether the sender thread has exited. From then on, the thread that submits a task runs it. */
    private volatile boolean stopped;

    private final Thread senderThread;

    /** @param onFailure receives the error of a failed batch before the records' callbacks do */
    RecordAccumulator(LogWriter writer, ProducerSettings settings, Consumer<RuntimeException> onFailure) {
        this.writer = writer;
        this.settings = settings;
        this.onFailure = onFailure;
        this.bufferPool =
                new ArrayBlockingQueue<>(Math.clamp(MAX_POOLED_BYTES / settings.batchBytes(), 1, MAX_POOLED_BUFFERS));
        this.senderThread = Thread.ofVirtual()
                .name("producer " + settings.transactionalId())
                .start(this::run);
    }

    /** Starts a transaction of the given producer, and drops cached topic metadata that is out of date. */
    synchronized void begin(Producer newProducer) {
        producer = newProducer;
        topics.values().removeIf(topic -> !writer.topic(topic.name()).equals(Optional.of(topic.metadata())));
        lastTopic = null;
    }

    /** Returns the topic's current metadata, or empty if the topic does not exist. */
    Optional<Topic> topic(String name) {
        return writer.topic(name);
    }

    /** Buffers a record. Returns null, and buffers nothing, if the topic or partition does not exist. */
    synchronized RecordFuture add(
            String name,
            Integer partition,
            long timestamp,
            byte[] key,
            byte[] value,
            Header[] headers,
            int bytes,
            Callback callback) {
        TopicBuffer topic = lastTopic;
        if (topic == null || !name.equals(topic.name())) {
            topic = find(name, partition);
        }
        if (topic == null || !topic.hasPartition(partition)) {
            return null;
        }
        PartitionBuffer buffer =
                topic.buffer(partition == null ? topic.choosePartition(key, bytes, settings.batchBytes()) : partition);
        ProducerBatch batch = buffer.openBatch();
        if (batch != null
                && (long) batch.size() + bytes
                        > Math.min(settings.batchBytes(), topic.metadata().maxBatchBytes())) {
            send(List.of(buffer));
            batch = null;
        }
        if (batch == null) {
            batch = begin(buffer);
        }
        int index = batch.add(timestamp, key, value, headers, bytes);
        RecordFuture sent = new RecordFuture(
                batch, index, timestamp, key == null ? -1 : key.length, value == null ? -1 : value.length, callback);
        if (callback != null) {
            batch.addCallback(sent);
        }
        return sent;
    }

    private TopicBuffer find(String name, Integer partition) {
        TopicBuffer topic = topics.get(name);
        if (topic == null || !topic.hasPartition(partition)) {
            Optional<Topic> metadata = writer.topic(name);
            if (metadata.isEmpty()) {
                return null;
            }
            if (topic == null) {
                topic = new TopicBuffer(name, metadata.get());
                topics.put(name, topic);
            } else {
                topic.updateMetadata(metadata.get());
            }
        }
        lastTopic = topic;
        return topic;
    }

    private ProducerBatch begin(PartitionBuffer buffer) {
        byte[] bytes = bufferPool.poll();
        if (openPartitions.isEmpty()) {
            // Wakes the sender thread so that it computes the linger deadline.
            tasks.add(() -> {});
        }
        openPartitions.add(buffer);
        return buffer.startBatch(
                bytes == null
                        ? new byte[Math.min(settings.batchBytes() + ProducerBatch.HEADER_SIZE, INITIAL_BUFFER_BYTES)]
                        : bytes);
    }

    private void send(Collection<PartitionBuffer> buffers) {
        List<ProducerBatch> sent = new ArrayList<>(buffers.size());
        List<LogWriter.Batch> batches = new ArrayList<>(buffers.size());
        for (PartitionBuffer buffer : buffers) {
            ProducerBatch batch = buffer.takeBatch();
            sent.add(batch);
            batches.add(new LogWriter.Batch(
                    buffer.partition().topic(),
                    buffer.partition().partition(),
                    batch.seal(producer, buffer.reserveSequence(producer, batch.count()), settings.compression())));
        }
        buffers.forEach(openPartitions::remove);
        CompletableFuture<List<Appended>> responses;
        InterruptException interrupted = null;
        try {
            responses = writer.append(batches, settings.deliveryTimeout());
        } catch (InterruptedException e) {
            interrupted = new InterruptException(e);
            responses = CompletableFuture.failedFuture(interrupted);
        }
        // A request that is rejected locally can complete before earlier ones, so wait for those as well.
        lastSent = CompletableFuture.allOf(
                lastSent,
                responses.handleAsync(
                        (results, failure) -> {
                            completeBatches(sent, results, failure);
                            return null;
                        },
                        this::execute));
        if (interrupted != null) {
            throw interrupted;
        }
    }

    private void completeBatches(List<ProducerBatch> sent, List<Appended> responses, Throwable failure) {
        for (int i = 0; i < sent.size(); i++) {
            RuntimeException error = failure != null
                    ? ProducerErrors.of(failure)
                    : responses.get(i).error() != 0 ? ProducerErrors.of(responses.get(i)) : null;
            if (error != null) {
                onFailure.accept(error);
                recycle(sent.get(i).fail(error));
            } else {
                recycle(sent.get(i).complete(responses.get(i)));
            }
        }
    }

    private void recycle(byte[] buffer) {
        if (buffer.length >= settings.batchBytes()
                && buffer.length <= 2L * settings.batchBytes() + ProducerBatch.HEADER_SIZE) {
            // The buffer is discarded if the pool is full.
            boolean _ = bufferPool.offer(buffer);
        }
    }

    /** Sends all open batches. The future completes when all batches sent so far have completed their callbacks. */
    synchronized CompletableFuture<Void> flush() {
        if (!openPartitions.isEmpty()) {
            send(new ArrayList<>(openPartitions));
        }
        return lastSent;
    }

    /** Fails all unsent batches. The future completes like that of {@link #flush}. */
    synchronized CompletableFuture<Void> abortUnsent() {
        return abortUnsent(new TransactionAbortedException("the transaction was aborted before the record was sent"));
    }

    private CompletableFuture<Void> abortUnsent(RuntimeException cause) {
        List<ProducerBatch> dropped =
                openPartitions.stream().map(PartitionBuffer::takeBatch).toList();
        openPartitions.clear();
        lastSent = lastSent.thenRunAsync(() -> dropped.forEach(batch -> recycle(batch.fail(cause))), this::execute);
        return lastSent;
    }

    /** Returns whether the caller runs inside a callback, where waiting for the sender thread would deadlock. */
    boolean isInCallback() {
        return Thread.currentThread() == senderThread;
    }

    /** Fails all unsent batches and stops the sender thread. Call it after closing the writer. */
    void close(RuntimeException cause) {
        execute(() -> {
            synchronized (this) {
                abortUnsent(cause).thenRunAsync(() -> stopped = true, this::execute);
            }
        });
    }

    private void execute(Runnable task) {
        tasks.add(task);
        if (stopped) {
            executeAll();
        }
    }

    private void executeAll() {
        for (Runnable task; (task = tasks.poll()) != null; ) {
            task.run();
        }
    }

    private void run() {
        try {
            while (!stopped) {
                long remainingNanos = nanosUntilLingerExpiry();
                if (remainingNanos <= 0) {
                    sendExpired();
                } else {
                    Runnable task = tasks.poll(remainingNanos, TimeUnit.NANOSECONDS);
                    if (task != null) {
                        task.run();
                    }
                }
            }
            executeAll();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized long nanosUntilLingerExpiry() {
        return openPartitions.isEmpty()
                ? Long.MAX_VALUE
                : openPartitions.iterator().next().openBatch().createdNanos()
                        + settings.lingerNanos()
                        - System.nanoTime();
    }

    private synchronized void sendExpired() {
        long now = System.nanoTime();
        List<PartitionBuffer> expired = new ArrayList<>();
        for (PartitionBuffer buffer : openPartitions) {
            if (now - buffer.openBatch().createdNanos() < settings.lingerNanos()) {
                break;
            }
            expired.add(buffer);
        }
        if (!expired.isEmpty()) {
            send(expired);
        }
    }
}
