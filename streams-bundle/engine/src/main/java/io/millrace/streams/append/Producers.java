package io.millrace.streams.append;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogWriter;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Creates an in-process producer where the configuration and the broker allow it, and a KafkaProducer otherwise. */
public final class Producers {

    private Producers() {}

    /**
     * @param principal the principal for ACL checks; the credentials in {@code config} must authenticate the same one
     * @param config    a Kafka producer configuration
     */
    public static Producer<byte[], byte[]> of(LocalLogs logs, String principal, Map<String, Object> config) {
        return of(logs, principal, config, Map.of());
    }

    /** @param inProcess settings that override {@code config} for an in-process producer only */
    public static Producer<byte[], byte[]> of(
            LocalLogs logs, String principal, Map<String, Object> config, Map<String, Object> inProcess) {
        if (ProducerSettings.isSupported(config)) {
            Map<String, Object> merged = new HashMap<>(config);
            merged.putAll(inProcess);
            ProducerSettings settings = ProducerSettings.of(merged);
            Optional<LogWriter> writer = logs.writer(principal, settings.clientId(), settings.transactionalId());
            if (writer.isPresent()) {
                return new LogProducer(writer.get(), settings);
            }
        }
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
