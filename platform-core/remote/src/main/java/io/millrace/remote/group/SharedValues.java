package io.millrace.remote.group;

import io.millrace.remote.settings.ClusterSettings;
import io.millrace.table.CompactedTopic;
import io.millrace.table.ConsumerFactory;
import io.millrace.table.TableReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State shared by a group's nodes, such as plugins, in a compacted topic with keys {@code KIND/NAME}. Thread-safe. */
final class SharedValues implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedValues.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final CompactedTopic topic;
    private final TableReader reader;
    private final Producer<byte[], byte[]> producer;
    /** Guarded by this object's lock. */
    private final Map<String, Map<String, byte[]>> values = new HashMap<>();
    /** Set by whichever thread has read records. */
    private final AtomicBoolean hasChanged = new AtomicBoolean();

    private SharedValues(ClusterSettings cluster, Admin admin) {
        Map<String, Object> producerConfig = cluster.client("millrace-nodes-writer");
        producerConfig.put("linger.ms", 0);
        this.producer = new KafkaProducer<>(producerConfig, new ByteArraySerializer(), new ByteArraySerializer());
        this.topic = new CompactedTopic(topic(cluster.group()), admin, TIMEOUT);
        ConsumerFactory consumers = ConsumerFactory.of(cluster.client("millrace-nodes-reader"));
        // The values of a deleted topic stay until they are replaced, so that no plugin is removed.
        this.reader = new TableReader(topic, 1, consumers, records -> records.forEach(this::apply), () -> {});
    }

    static String topic(String group) {
        return group + "-nodes";
    }

    /** Creates the topic if necessary and blocks until it has been read to the end. */
    static SharedValues open(ClusterSettings cluster, Admin admin, Runnable onChange) {
        SharedValues store = new SharedValues(cluster, admin);
        try {
            store.topic.create(1, -1, Map.of());
            store.readToEnd(0);
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
        Thread.ofPlatform().daemon().name("millrace-nodes").start(() -> store.follow(onChange));
        return store;
    }

    private void readToEnd(long minimumOffset) {
        reader.checkIdentity();
        reader.readToEnd(minimumOffset);
    }

    private void follow(Runnable onChange) {
        try {
            while (true) {
                reader.follow(e -> LOG.error(
                        "cannot read topic {}, so this node misses changes made on other nodes; will retry: {}",
                        topic.name(),
                        AccessErrors.describe(e, "READ on topic " + topic.name())));
                if (hasChanged.getAndSet(false)) {
                    onChange.run();
                }
            }
        } catch (WakeupException | InterruptedException e) {
            LOG.debug("closed");
        } catch (RuntimeException e) {
            LOG.error(
                    "stopped reading topic {}; this node misses changes made on other nodes until it is restarted: {}",
                    topic.name(),
                    e.toString());
        }
    }

    private synchronized void apply(ConsumerRecord<byte[], byte[]> record) {
        hasChanged.set(true);
        String key = record.key() == null ? "" : new String(record.key(), StandardCharsets.UTF_8);
        int slash = key.indexOf('/');
        if (slash > 0) {
            Map<String, byte[]> kind = values.computeIfAbsent(key.substring(0, slash), _ -> new TreeMap<>());
            if (record.value() == null) {
                kind.remove(key.substring(slash + 1));
            } else {
                kind.put(key.substring(slash + 1), record.value());
            }
        }
    }

    synchronized Map<String, byte[]> of(String kind) {
        return new TreeMap<>(values.getOrDefault(kind, Map.of()));
    }

    /** Returns when the value is stored and visible on this node. */
    void put(String kind, String name, byte[] value) {
        byte[] key = (kind + "/" + name).getBytes(StandardCharsets.UTF_8);
        try {
            RecordMetadata stored = topic.await(producer.send(new ProducerRecord<>(topic.name(), 0, key, value)));
            readToEnd(stored.offset() + 1);
        } catch (KafkaException e) {
            throw new IllegalStateException(
                    "cannot publish " + kind + " " + name + " to the other nodes through topic " + topic.name() + ": "
                            + e.getMessage(),
                    e);
        }
    }

    @Override
    public void close() {
        reader.close();
        producer.close(Duration.ofSeconds(1));
    }
}
