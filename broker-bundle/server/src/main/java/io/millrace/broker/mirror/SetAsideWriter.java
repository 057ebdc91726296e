package io.millrace.broker.mirror;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.millrace.broker.metadata.ClusterMetadata;
import io.millrace.broker.metadata.TopicImage;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes the records that a partition gives up to an ordinary topic, which is created with the first one. After a crash
 * they are written again; the header with their former offset identifies them.
 */
final class SetAsideWriter implements Consumer<Record>, AutoCloseable {

    private static final String MAX_BYTES = Integer.toString(100 << 20);
    private static final Map<String, String> TOPIC_CONFIG = Map.of(
            "cleanup.policy", "delete",
            "retention.ms", "-1",
            "retention.bytes", "-1",
            "max.message.bytes", MAX_BYTES,
            "message.timestamp.type", "CreateTime",
            "message.timestamp.after.max.ms", Long.toString(Long.MAX_VALUE),
            "message.timestamp.before.max.ms", Long.toString(Long.MAX_VALUE));

    private final ClusterMetadata metadata;
    private final Map<String, String> clientSettings;
    private final TopicPartition origin;
    private TopicImage topic;
    private KafkaProducer<byte[], byte[]> producer;
    private volatile Exception failure;

    SetAsideWriter(ClusterMetadata metadata, Map<String, String> clientSettings, TopicPartition origin) {
        this.metadata = metadata;
        this.clientSettings = clientSettings;
        this.origin = origin;
    }

    @Override
    @SuppressWarnings("FutureReturnValueIgnored") // The callback has the result.
    public void accept(Record record) {
        if (producer == null) {
            open();
        }
        checkWritten();
        RecordHeaders headers = new RecordHeaders(record.headers());
        headers.add("millrace.origin", (origin + "@" + record.offset()).getBytes(US_ASCII));
        producer.send(
                new ProducerRecord<>(
                        topic.name(),
                        origin.partition() % topic.partitions(),
                        record.timestamp() < 0 ? null : record.timestamp(),
                        Utils.toNullableArray(record.key()),
                        Utils.toNullableArray(record.value()),
                        headers),
                (_, e) -> failure = e == null ? failure : e);
    }

    private void open() {
        int partitions = metadata.image().topic(origin.topic()).orElseThrow().partitions();
        topic = metadata.topicChanges().ensure(MirrorChanges.setAsideTopic(origin.topic()), partitions, TOPIC_CONFIG);
        Map<String, Object> settings = new HashMap<>(clientSettings);
        settings.put("client.id", "millrace-mirror-" + origin);
        settings.put("max.request.size", MAX_BYTES);
        settings.put("buffer.memory", MAX_BYTES);
        settings.put("enable.metrics.push", false);
        settings.put("metric.reporters", "");
        producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Blocks until all records are committed. */
    void flush() {
        if (producer != null) {
            producer.flush();
        }
        checkWritten();
    }

    private void checkWritten() {
        if (failure != null) {
            throw new KafkaException("cannot write to topic " + topic.name() + ": " + failure.getMessage(), failure);
        }
    }

    @Override
    public void close() {
        if (producer != null) {
            producer.close(Duration.ZERO);
        }
    }
}
