package io.millrace.connect.source;

import io.millrace.connect.task.TaskSetup;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.connect.errors.ConnectException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Allows records above Kafka's default limit of 1 MiB for task classes that declare
 * {@code public static int largestRecordBytes()}, because a connector cannot choose the size of a database row. A
 * topic's limit is raised at the first such record, unless it was set explicitly. Not thread-safe.
 */
final class LargeRecords {

    private static final Logger LOG = LoggerFactory.getLogger(LargeRecords.class);
    private static final String TOPIC_LIMIT = "max.message.bytes";
    /** Leaves room below the default limit for the batch's and the record's own fields. */
    private static final int LARGE_RECORD_THRESHOLD = 1_000_000;

    private static final int TIMEOUT_SECONDS = 30;

    private final TaskSetup setup;
    private final Producer<byte[], byte[]> producer;
    private final int limit;
    private final Set<String> checked = new HashSet<>();

    LargeRecords(TaskSetup setup, Class<?> task, Producer<byte[], byte[]> producer) {
        this.setup = setup;
        this.producer = producer;
        this.limit = limitOf(task);
    }

    /** @return 0 if the class declares none */
    static int limitOf(Class<?> task) {
        try {
            return (Integer) task.getMethod("largestRecordBytes").invoke(null);
        } catch (NoSuchMethodException | NoClassDefFoundError _) {
            return 0;
        } catch (ReflectiveOperationException | RuntimeException e) {
            throw new ConnectException(
                    task.getName()
                            + " does not report its maximum record size; the method must be: public static int"
                            + " largestRecordBytes()",
                    e);
        }
    }

    /** Returns the settings to raise when a record was rejected as too large. */
    static String advice(String topic) {
        return "; raise producer.override.max.request.size and producer.override.buffer.memory of the connector, and "
                + TOPIC_LIMIT + " of topic " + topic;
    }

    static boolean isLarge(ProducerRecord<byte[], byte[]> record) {
        long bytes = (long) length(record.key()) + length(record.value());
        for (Header header : record.headers()) {
            bytes += length(header.value());
        }
        return bytes > LARGE_RECORD_THRESHOLD;
    }

    private static int length(byte[] bytes) {
        return bytes == null ? 0 : bytes.length;
    }

    /** Called before the record is sent. */
    void raiseTopicLimitIfNeeded(ProducerRecord<byte[], byte[]> record) throws InterruptedException {
        if (limit == 0 || !isLarge(record) || setup.config().writesElsewhere() || !checked.add(record.topic())) {
            return;
        }
        // Creates the topic if this is its first record.
        producer.partitionsFor(record.topic());
        ConfigResource topic = new ConfigResource(ConfigResource.Type.TOPIC, record.topic());
        try {
            setup.asAdmin(admin -> {
                ConfigEntry current = admin.describeConfigs(List.of(topic))
                        .all()
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                        .get(topic)
                        .get(TOPIC_LIMIT);
                if (current != null && current.isDefault()) {
                    AlterConfigOp raise = new AlterConfigOp(
                            new ConfigEntry(TOPIC_LIMIT, Integer.toString(limit)), AlterConfigOp.OpType.SET);
                    admin.incrementalAlterConfigs(Map.of(topic, List.of(raise)))
                            .all()
                            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                    LOG.info(
                            "task {}: set {}={} on topic {} for a large record",
                            setup.id(),
                            TOPIC_LIMIT,
                            limit,
                            record.topic());
                }
                return null;
            });
        } catch (ExecutionException | TimeoutException e) {
            LOG.warn(
                    "task {}: cannot raise {} of topic {} for a large record: {}",
                    setup.id(),
                    TOPIC_LIMIT,
                    record.topic(),
                    e.toString());
        }
    }
}
