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
 * Writes each line of the audit log to a topic, too, as JSON. Whoever is told of never waits for it: lines wait in a queue for a producer with a thread of its
 * own, and what finds no place there, or cannot be written, is counted.
 */
public final class AuditTopic implements AutoCloseable, Consumer<Event> {

    private static final Logger LOG = LoggerFactory.getLogger(AuditTopic.class);
    private static final int MOST_WAITING = 10_000;
    private static final Duration CLOSING = Duration.ofMillis(500);

    private final String topic;
    private final Map<String, Object> settings;
    private final Runnable creation;
    private final BlockingQueue<Event> waiting = new ArrayBlockingQueue<>(MOST_WAITING);
    private final AtomicBoolean isTroubled = new AtomicBoolean();
    private final Thread writer;
    private volatile boolean closed;

    /**
     * Begins at once.
     *
     * @param client   what a client in this process is made with
     * @param creation makes the topic if it is not there
     */
    public AuditTopic(String topic, Map<String, String> client, Runnable creation) {
        this.topic = topic;
        this.creation = creation;
        this.settings = new HashMap<>(client);
        settings.putAll(Map.of("client.id", "audit", "acks", "all", "linger.ms", 100, "buffer.memory", 4L << 20, "max.block.ms", 30_000L, "request.timeout.ms", 15_000,
                "delivery.timeout.ms", 30_000, "enable.metrics.push", false, "metric.reporters", ""));
        this.writer = Thread.ofPlatform().daemon().name("audit").start(this::write);
        Audit.follow(this);
    }

    @Override
    public void accept(Event event) {
        if (!waiting.offer(event)) {
            lose("more is allowed and refused than it takes");
        }
    }

    private void write() {
        Producer<byte[], byte[]> producer = null;
        try {
            while (!closed) {
                Event event = waiting.take();
                try {
                    if (producer == null) {
                        creation.run();
                        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                    }
                    producer.send(new ProducerRecord<>(topic, null, event.time().toEpochMilli(), null, json(event)), (_, failed) -> {
                        if (failed == null) {
                            isTroubled.set(false);
                        } else {
                            lose(failed.getMessage());
                        }
                    });
                } catch (RuntimeException failed) {
                    lose(failed.getMessage());
                }
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        } finally {
            if (producer != null) {
                // A thread that is interrupted does not wait.
                Thread.interrupted();
                producer.close(CLOSING);
            }
        }
    }

    private void lose(String why) {
        Audit.lost();
        if (!closed && isTroubled.compareAndSet(false, true)) {
            LOG.error("audit.log.topic={}: lines are lost there, as {}; logs/audit.log has them, and the meter millrace_audit_lost_total counts them", topic, why);
        }
    }

    private static byte[] json(Event event) {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("time", event.time().toString());
        fields.put("allowed", event.allowed());
        fields.put("principal", event.who());
        fields.put("host", event.host());
        fields.put("what", event.what());
        fields.put("request", event.how());
        return JsonUtil.toJson(fields).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public void close() {
        Audit.unfollow(this);
        closed = true;
        writer.interrupt();
        try {
            writer.join(CLOSING.multipliedBy(2));
        } catch (InterruptedException hurried) {
            Thread.currentThread().interrupt();
        }
    }
}
