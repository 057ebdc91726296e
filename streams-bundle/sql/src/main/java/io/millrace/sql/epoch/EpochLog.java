package io.millrace.sql.epoch;

import io.millrace.sql.dataflow.StoredJson;
import io.millrace.sql.platform.Node;
import io.millrace.sql.platform.PartitionReader;
import io.millrace.sql.platform.Topics;
import io.millrace.sql.type.SqlException;
import io.millrace.sql.type.SqlState;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;

/**
 * The topic that orders the epochs of all sources and tables, and this node's copy of it. Its records state facts about
 * what is already committed, so they need neither transactions nor a leader. Thread-safe.
 */
public final class EpochLog implements AutoCloseable {

    public static final String NAME = "_sql_epochs";

    private static final int VERSION = 1;
    private static final Duration WAIT = Duration.ofMillis(500);

    /** The value of a record. */
    record Stored(int version, EpochRecord record) {}

    private final Node node;
    private final Topics topics;
    private final Timeline timeline = new Timeline();
    private final Thread follower = Thread.ofVirtual().name("sql-epochs").unstarted(this::follow);
    private final ReentrantLock reading = new ReentrantLock();
    /** Guarded by {@link #reading}. */
    private String topicId = "";

    private PartitionReader reader;
    /** Guarded by this. */
    private Producer<byte[], byte[]> producer;

    private volatile boolean writeFailed;
    private volatile boolean following;
    private volatile long position;
    private volatile String failure;
    private volatile boolean closed;

    public EpochLog(Node node) {
        this.node = node;
        this.topics = new Topics(node);
    }

    /** Returns the timeline, which may lack the last few milliseconds. */
    public Timeline timeline() {
        return following || !topics.exists(NAME) ? timeline : sync();
    }

    /** Returns the timeline with every record that any node has appended. */
    public Timeline sync() {
        Optional<String> id = topics.id(NAME).or(() -> topics.latestId(NAME));
        if (id.isEmpty()) {
            return timeline;
        }
        reading.lock();
        try {
            if (!id.get().equals(topicId)) {
                reader = new PartitionReader(topics.reader(NAME, 0), 0);
                topicId = id.get();
                timeline.clear();
            }
            long end = reader.highWatermark();
            reader.forEach(end, this::apply);
            position = end;
            if (!following && !closed) {
                following = true;
                follower.start();
            }
            return timeline;
        } finally {
            reading.unlock();
        }
    }

    private void apply(Record record) {
        if (!record.hasValue()) {
            timeline.remove(Utils.utf8(record.key()));
            return;
        }
        try {
            Stored stored = StoredJson.read(Utils.utf8(record.value()), Stored.class);
            if (stored.version != VERSION) {
                throw new IllegalArgumentException("its version is " + stored.version);
            }
            timeline.apply(record.offset(), stored.record);
        } catch (IllegalArgumentException e) {
            reader = new PartitionReader(reader.log(), record.offset());
            throw new SqlException(
                    SqlState.DATA_CORRUPTED,
                    "topic " + NAME + " has a damaged record, or one of a later release, at offset " + record.offset(),
                    e);
        }
    }

    private void follow() {
        while (!closed) {
            try {
                new PartitionReader(topics.reader(NAME, 0), position).await(WAIT);
                sync();
                failure = writeFailed ? failure : null;
            } catch (RuntimeException | OutOfMemoryError e) {
                failure = "cannot read topic " + NAME + ": " + e.getMessage();
                LockSupport.parkNanos(WAIT.toNanos());
            }
        }
    }

    /** Returns why this node's views cannot advance. */
    public Optional<String> failure() {
        return Optional.ofNullable(failure);
    }

    /** As {@link #append}, but does not wait. */
    public void offer(EpochRecord record) {
        try {
            if (!record.equals(timeline().last(record.key()))) {
                var _ = send(record.key(), record);
            }
        } catch (KafkaException | IllegalStateException e) {
            onWritten(e);
        }
    }

    /** Appends a record unless it is the last of its key, and waits until the timeline has it. */
    public void append(EpochRecord record) {
        if (!record.equals(timeline().last(record.key()))) {
            Node.await(send(record.key(), record));
            sync();
        }
    }

    public void remove(Collection<String> keys) {
        if (topics.latestId(NAME).isPresent()) {
            keys.stream().map(key -> send(key, null)).toList().forEach(Node::await);
        }
    }

    private synchronized Future<RecordMetadata> send(String key, EpochRecord record) {
        if (closed) {
            throw new IllegalStateException("the SQL service has stopped");
        }
        if (!topics.exists(NAME)) {
            topics.create(NAME, 1, Topics.METADATA);
        }
        if (producer == null || writeFailed) {
            closeProducer();
            writeFailed = false;
            producer = node.producer(Map.of("linger.ms", 0));
        }
        return producer.send(
                new ProducerRecord<>(
                        NAME,
                        0,
                        Utils.utf8(key),
                        record == null ? null : Utils.utf8(StoredJson.write(new Stored(VERSION, record)))),
                (_, e) -> onWritten(e));
    }

    private void onWritten(Exception error) {
        writeFailed = error != null;
        if (error != null) {
            failure = "cannot write to topic " + NAME + ": " + error.getMessage();
        }
    }

    private synchronized void closeProducer() {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }

    @Override
    public void close() {
        closed = true;
        closeProducer();
    }
}
