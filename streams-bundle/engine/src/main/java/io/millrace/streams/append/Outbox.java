package io.millrace.streams.append;

import io.millrace.api.log.LogWriter.Appended;
import io.millrace.api.log.LogWriter.Producer;
import io.millrace.api.log.LogWriter.Topic;
import io.millrace.api.log.LogWriter;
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
final class Outbox {

    private static final int SPARE = 16;
    private static final int FIRST_BYTES = 4 * 1024;

    private final LogWriter writer;
    private final ProducerSettings settings;
    private final Consumer<RuntimeException> failed;
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Queue<byte[]> spare = new ArrayBlockingQueue<>(SPARE);
    /** Guarded by this object's monitor, as are the next four fields. */
    private final Map<String, WrittenTopic> topics = new HashMap<>();
    private WrittenTopic latest;
    /** The partitions that have an open batch, oldest batch first. */
    private final Set<Lane> filling = new LinkedHashSet<>();
    private Producer producer;
    private CompletableFuture<Void> lastSent = CompletableFuture.completedFuture(null);
    /** Whether the sender thread has exited. From then on, the thread that submits a task runs it. */
    private volatile boolean ended;
    private final Thread thread;

    /** @param onFailure receives the error of a failed batch before the records' callbacks do */
    Outbox(LogWriter writer, ProducerSettings settings, Consumer<RuntimeException> failed) {
        this.writer = writer;
        this.settings = settings;
        this.failed = failed;
        this.thread = Thread.ofVirtual().name("producer " + settings.transactionalId()).start(this::run);
    }

    /** Starts a transaction of the given producer, and drops cached topic metadata that is out of date. */
    synchronized void begin(Producer writing) {
        producer = writing;
        topics.values().removeIf(topic -> !writer.topic(topic.name()).equals(Optional.of(topic.described())));
        latest = null;
    }

    /** Returns the topic's current metadata, or empty if the topic does not exist. */
    Optional<Topic> topic(String name) {
        return writer.topic(name);
    }

    /** Buffers a record. Returns null, and buffers nothing, if the topic or partition does not exist. */
    synchronized SentRecord add(String name, Integer partition, long timestamp, byte[] key, byte[] value, Header[] headers, int bytes, Callback callback) {
        WrittenTopic topic = latest;
        if (topic == null || !name.equals(topic.name())) {
            topic = find(name, partition);
        }
        if (topic == null || !topic.has(partition)) {
            return null;
        }
        Lane lane = topic.lane(partition == null ? topic.partition(key, bytes, settings.batchBytes()) : partition);
        Batch batch = lane.filling();
        if (batch != null && (long) batch.size() + bytes > Math.min(settings.batchBytes(), topic.described().maxBatchBytes())) {
            send(List.of(lane));
            batch = null;
        }
        if (batch == null) {
            batch = begin(lane);
        }
        int index = batch.add(timestamp, key, value, headers, bytes);
        SentRecord sent = new SentRecord(batch, index, timestamp, key == null ? -1 : key.length, value == null ? -1 : value.length, callback);
        if (callback != null) {
            batch.calls(sent);
        }
        return sent;
    }

    private WrittenTopic find(String name, Integer partition) {
        WrittenTopic topic = topics.get(name);
        if (topic == null || !topic.has(partition)) {
            Optional<Topic> described = writer.topic(name);
            if (described.isEmpty()) {
                return null;
            }
            if (topic == null) {
                topic = new WrittenTopic(name, described.get());
                topics.put(name, topic);
            } else {
                topic.describe(described.get());
            }
        }
        latest = topic;
        return topic;
    }

    private Batch begin(Lane lane) {
        byte[] bytes = spare.poll();
        if (filling.isEmpty()) {
            // Wakes the sender thread so that it computes the linger deadline.
            tasks.add(() -> { });
        }
        filling.add(lane);
        return lane.begin(bytes == null ? new byte[Math.min(settings.batchBytes() + Batch.HEADER, FIRST_BYTES)] : bytes);
    }

    private void send(Collection<Lane> lanes) {
        List<Batch> sent = new ArrayList<>(lanes.size());
        List<LogWriter.Batch> batches = new ArrayList<>(lanes.size());
        for (Lane lane : lanes) {
            Batch batch = lane.end();
            sent.add(batch);
            batches.add(new LogWriter.Batch(lane.partition().topic(), lane.partition().partition(),
                    batch.seal(producer, lane.sequence(producer, batch.count()), settings.compression())));
        }
        lanes.forEach(filling::remove);
        CompletableFuture<List<Appended>> answers;
        InterruptException interrupted = null;
        try {
            answers = writer.append(batches, settings.deliveryTimeout());
        } catch (InterruptedException stopped) {
            interrupted = new InterruptException(stopped);
            answers = CompletableFuture.failedFuture(interrupted);
        }
        // A request that is rejected locally can complete before earlier ones, so wait for those as well.
        lastSent = CompletableFuture.allOf(lastSent, answers.handleAsync((all, failure) -> {
            answered(sent, all, failure);
            return null;
        }, this::execute));
        if (interrupted != null) {
            throw interrupted;
        }
    }

    private void answered(List<Batch> sent, List<Appended> answers, Throwable failure) {
        for (int i = 0; i < sent.size(); i++) {
            RuntimeException refused = failure != null ? Refusal.of(failure) : answers.get(i).error() != 0 ? Refusal.of(answers.get(i)) : null;
            if (refused != null) {
                failed.accept(refused);
                keep(sent.get(i).failed(refused));
            } else {
                keep(sent.get(i).answered(answers.get(i)));
            }
        }
    }

    private void keep(byte[] used) {
        if (used.length >= settings.batchBytes() && used.length <= 2L * settings.batchBytes() + Batch.HEADER) {
            // The buffer is discarded if the pool is full.
            boolean _ = spare.offer(used);
        }
    }

    /** Sends all open batches. The future completes when all batches sent so far have completed their callbacks. */
    synchronized CompletableFuture<Void> flush() {
        if (!filling.isEmpty()) {
            send(new ArrayList<>(filling));
        }
        return lastSent;
    }

    /** Fails all unsent batches. The future completes like that of {@link #flush}. */
    synchronized CompletableFuture<Void> drop() {
        return drop(new TransactionAbortedException("the transaction was aborted before the record was sent"));
    }

    private CompletableFuture<Void> drop(RuntimeException why) {
        List<Batch> dropped = filling.stream().map(Lane::end).toList();
        filling.clear();
        lastSent = lastSent.thenRunAsync(() -> dropped.forEach(batch -> keep(batch.failed(why))), this::execute);
        return lastSent;
    }

    /** Returns whether the caller runs inside a callback, where waiting for the sender thread would deadlock. */
    boolean isCalling() {
        return Thread.currentThread() == thread;
    }

    /** Fails all unsent batches and stops the sender thread. Call it after closing the writer. */
    void close(RuntimeException why) {
        execute(() -> {
            synchronized (this) {
                drop(why).thenRunAsync(() -> ended = true, this::execute);
            }
        });
    }

    private void execute(Runnable task) {
        tasks.add(task);
        if (ended) {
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
            while (!ended) {
                long left = untilDue();
                if (left <= 0) {
                    sendOverdue();
                } else {
                    Runnable task = tasks.poll(left, TimeUnit.NANOSECONDS);
                    if (task != null) {
                        task.run();
                    }
                }
            }
            executeAll();
        } catch (InterruptedException nobodyDoesThat) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized long untilDue() {
        return filling.isEmpty() ? Long.MAX_VALUE : filling.iterator().next().filling().openedAt() + settings.lingerNanos() - System.nanoTime();
    }

    private synchronized void sendOverdue() {
        long now = System.nanoTime();
        List<Lane> overdue = new ArrayList<>();
        for (Lane lane : filling) {
            if (now - lane.filling().openedAt() < settings.lingerNanos()) {
                break;
            }
            overdue.add(lane);
        }
        if (!overdue.isEmpty()) {
            send(overdue);
        }
    }
}
