package io.millrace.streams.append;

import io.millrace.api.log.LocalLogs;
import io.millrace.api.log.LogWriter;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Makes producers: such as append to the logs in this process where that can be done, else Kafka's own. */
public final class Producers {

    private Producers() {
    }

    /**
     * @param principal as whom it writes, as access rules have it; the configuration has the same for Kafka's own
     * @param config    of a Kafka producer
     */
    public static Producer<byte[], byte[]> of(LocalLogs logs, String principal, Map<String, Object> config) {
        if (ProducerSettings.areMet(config)) {
            ProducerSettings settings = ProducerSettings.of(config);
            Optional<LogWriter> writer = logs.writer(principal, settings.clientId(), settings.transactionalId());
            if (writer.isPresent()) {
                return new LogProducer(writer.get(), settings);
            }
        }
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }
}
