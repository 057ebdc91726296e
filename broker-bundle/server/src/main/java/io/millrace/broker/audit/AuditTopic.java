package io.millrace.broker.audit;

import io.millrace.broker.access.Audit;
import io.millrace.broker.access.Audit.Event;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jose4j.json.JsonUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies each audit log entry to a topic, as JSON. Requests never wait for it: entries are queued for a producer on its
 * own thread. Entries that do not fit into the queue, or cannot be written, are dropped and counted.
 */
public final class AuditTopic implements AutoCloseable, Consumer<Event> {

    private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);
    private static final int QUEUE_CAPACITY = 10_000;
    private static final Duration CLOSE_TIMEOUT = Duration.ofMillis(500);

    private final String topic;
    private final Map<String, Object> settings;
    private final Runnable createTopic;
    private final BlockingQueue<Event> queue = new ArrayBlockingQueue<>(QUEUE_CAPACITY);
    private final AtomicBoolean isFailing = new AtomicBoolean();
    private final Thread writer;
    private volatile boolean closed;

    /**
     * Starts the writer thread.
     *
     * @param clientSettings the settings of an in-process client
     * @param createTopic creates the topic if it does not exist
     */
    public AuditTopic(String topic, Map<String, String> clientSettings, Runnable createTopic) {
        this.topic = topic;
        this.createTopic = createTopic;
        this.settings = new HashMap<>(clientSettings);
        settings.putAll(Map.of(
                "client.id",
                "audit",
                "acks",
                "all",
                "linger.ms",
                100,
                "buffer.memory",
                4L << 20,
                "max.block.ms",
                30_000L,
                "request.timeout.ms",
                15_000,
                "delivery.timeout.ms",
                30_000,
                "enable.metrics.push",
                false,
                "metric.reporters",
                ""));
        this.writer = Thread.ofPlatform().daemon().name("audit").start(this::write);
        Audit.addListener(this);
    }

    @Override
    public void accept(Event event) {
        if (!queue.offer(event)) {
            drop("the queue is full");
        }
    }

    private void write() {
        Producer<byte[], byte[]> producer = null;
        try {
            while (!closed) {
                Event event = queue.take();
                try {
                    if (producer == null) {
                        createTopic.run();
                        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                    }
                    producer.send(
                            new ProducerRecord<>(topic, null, event.time().toEpochMilli(), null, json(event)),
                            (_, error) -> {
                                if (error == null) {
                                    isFailing.set(false);
                                } else {
                                    drop(error.getMessage());
                                }
                            });
                } catch (RuntimeException e) {
                    drop(e.getMessage());
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            if (producer != null) {
                // Clear the interrupt, or close() would not wait.
                Thread.interrupted();
                producer.close(CLOSE_TIMEOUT);
            }
        }
    }

    private void drop(String reason) {
        Audit.recordLost();
        if (!closed && isFailing.compareAndSet(false, true)) {
            LOG.error(
                    "audit.log.topic={}: entries are being dropped: {}; logs/audit.log still has them, and the metric"
                            + " millrace_audit_lost_total counts them",
                    topic,
                    reason);
        }
    }

    private static byte[] json(Event event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", event.time().toString());
        fields.put("allowed", event.allowed());
        fields.put("principal", event.principal());
        fields.put("host", event.host());
        fields.put("what", event.action());
        fields.put("request", event.detail());
        return JsonUtil.toJson(fields).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        Audit.removeListener(this);
        closed = true;
        writer.interrupt();
        try {
            writer.join(CLOSE_TIMEOUT.multipliedBy(2));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
