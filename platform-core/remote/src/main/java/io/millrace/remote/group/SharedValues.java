package io.millrace.remote.group;

import io.millrace.remote.settings.ClusterSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** State shared by a group's nodes, such as plugins, in a compacted topic with keys {@code KIND/NAME}. Thread-safe. */
final class SharedValues implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(SharedValues.class);
    private static final int TIMEOUT_SECONDS = 30;
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private final String topic;
    private final TopicPartition partition;
    private final Runnable onChange;
    private final Producer<byte[], byte[]> producer;
    private final Consumer<byte[], byte[]> consumer;
    private final Thread reader;
    private final Map<String, Map<String, byte[]>> values = new HashMap<>();
    /** Guarded by this object's lock, like the values. */
    private long position;

    private volatile boolean closed;
    /** Accessed only by the reader thread. */
    private boolean readFailing;

    private SharedValues(String topic, ClusterSettings cluster, Runnable onChange) {
        this.topic = topic;
        this.partition = new TopicPartition(topic, 0);
        this.onChange = onChange;
        Map<String, Object> producerConfig = cluster.client("millrace-nodes-writer");
        producerConfig.put("linger.ms", 0);
        this.producer = new KafkaProducer<>(producerConfig, new ByteArraySerializer(), new ByteArraySerializer());
        Map<String, Object> consumerConfig = cluster.client("millrace-nodes-reader");
        consumerConfig.put("enable.auto.commit", false);
        this.consumer = new KafkaConsumer<>(consumerConfig, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        this.reader = Thread.ofPlatform().daemon().name("millrace-nodes").unstarted(this::read);
    }

    static String topic(String group) {
        return group + "-nodes";
    }

    /** Creates the topic if necessary and blocks until it has been read to the end. */
    static SharedValues open(ClusterSettings cluster, Admin admin, Runnable onChange)
            throws InterruptedException, ExecutionException, TimeoutException {
        String topic = topic(cluster.group());
        try {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) -1).configs(Map.of("cleanup.policy", "compact"))))
                    .all()
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            if (!(e.getCause() instanceof TopicExistsException)) {
                throw e;
            }
        }
        SharedValues store = new SharedValues(topic, cluster, onChange);
        long end = admin.listOffsets(Map.of(store.partition, OffsetSpec.latest()), new ListOffsetsOptions())
                .partitionResult(store.partition)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .offset();
        store.reader.start();
        store.await(end);
        return store;
    }

    private void read() {
        try {
            consumer.assign(List.of(partition));
            consumer.seekToBeginning(List.of(partition));
            while (!closed) {
                try {
                    pollOnce();
                    readFailing = false;
                } catch (ApiException e) {
                    if (!readFailing) {
                        LOG.error(
                                "cannot read topic {}, so this node misses changes made on other nodes; will retry: {}",
                                topic,
                                AccessErrors.describe(e, "READ on topic " + topic));
                    }
                    readFailing = true;
                    Thread.sleep(POLL_INTERVAL);
                }
            }
        } catch (WakeupException | InterruptedException e) {
            LOG.debug("closed");
        } catch (RuntimeException e) {
            LOG.error(
                    "stopped reading topic {}; this node misses changes made on other nodes until it is restarted: {}",
                    topic,
                    e.toString());
        } finally {
            consumer.close(org.apache.kafka.clients.consumer.CloseOptions.timeout(Duration.ofSeconds(1)));
        }
    }

    private void pollOnce() {
        var records = consumer.poll(POLL_INTERVAL);
        synchronized (this) {
            records.forEach(this::apply);
            position = consumer.position(partition);
            notifyAll();
        }
        if (!records.isEmpty()) {
            onChange.run();
        }
    }

    private void apply(ConsumerRecord<byte[], byte[]> record) {
        String key = new String(record.key(), StandardCharsets.UTF_8);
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

    private synchronized void await(long offset) throws InterruptedException, TimeoutException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (position < offset) {
            long remainingMs = TimeUnit.NANOSECONDS.toMillis(deadline - System.nanoTime());
            if (remainingMs <= 0) {
                throw new TimeoutException(
                        "topic " + topic + " was not read to offset " + offset + " within " + TIMEOUT_SECONDS + " s");
            }
            wait(remainingMs);
        }
    }

    synchronized Map<String, byte[]> of(String kind) {
        return new TreeMap<>(values.getOrDefault(kind, Map.of()));
    }

    /** Returns when the value is stored and visible on this node. */
    void put(String kind, String name, byte[] value) {
        try {
            long offset = producer.send(
                            new ProducerRecord<>(topic, 0, (kind + "/" + name).getBytes(StandardCharsets.UTF_8), value))
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .offset();
            await(offset + 1);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(
                    "interrupted while publishing " + kind + " " + name + " to the other nodes", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new IllegalStateException(
                    "cannot publish " + kind + " " + name + " to the other nodes through topic " + topic + ": "
                            + (e.getCause() == null
                                    ? e.getMessage()
                                    : e.getCause().getMessage()),
                    e);
        }
    }

    @Override
    public void close() {
        closed = true;
        consumer.wakeup();
        producer.close(Duration.ofSeconds(1));
    }
}
