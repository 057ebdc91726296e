package io.millrace.hosted;

import io.millrace.api.log.LocalLogs;
import io.millrace.streams.append.Producers;
import java.util.Map;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier;

/** Supplies Kafka Streams with in-process producers where possible, and with Kafka's own clients otherwise. */
final class InProcessClientSupplier extends DefaultKafkaClientSupplier {

    private final LocalLogs logs;
    private final String principal;
    private final ClusterInstances instances;
    private final boolean maySkipRecords;

    InProcessClientSupplier(LocalLogs logs, Settings settings, ClusterInstances instances) {
        this.logs = logs;
        this.principal = "Job:" + settings.job();
        this.instances = instances;
        this.maySkipRecords = settings.values().keySet().stream()
                .anyMatch(key -> key.endsWith(StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG));
    }

    @Override
    public Producer<byte[], byte[]> getProducer(Map<String, Object> config) {
        config.computeIfPresent(
                ProducerConfig.TRANSACTIONAL_ID_CONFIG, (_, id) -> instances.transactionalId((String) id));
        Producer<byte[], byte[]> producer = Producers.of(logs, principal, config);
        return maySkipRecords ? OversizedRecords.rejectBefore(producer, config) : producer;
    }
}
