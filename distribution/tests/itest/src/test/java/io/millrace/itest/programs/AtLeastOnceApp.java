package io.millrace.itest.programs;

import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.internals.TopologyMetadata;

/**
 * A program that knows nothing of transactions, and is configured by environment variables. It reads the topic {@code
 * TOPIC} and writes {@code TOPIC-out}. The values {@code block} and {@code throw} do so until the file {@code REPAIRED}
 * exists.
 */
public final class AtLeastOnceApp {

    private AtLeastOnceApp() {}

    /** Skips what cannot be written. */
    public static final class Skip implements ProductionExceptionHandler {
        @Override
        public Response handleError(ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception e) {
            return Response.resume();
        }

        @Override
        public void configure(Map<String, ?> config) {}
    }

    public static void main(String[] args) throws Exception {
        String topic = System.getenv("TOPIC");
        Properties properties = new Properties();
        properties.put("application.id", topic);
        properties.put("bootstrap.servers", "unused.invalid:9092");
        properties.put("production.exception.handler", Skip.class);
        properties.put("config.providers", "env");
        properties.put("config.providers.env.class", "org.apache.kafka.common.config.provider.EnvVarConfigProvider");
        properties.put("client.id", "${env:TOPIC}");

        StreamsBuilder builder = new StreamsBuilder();
        KafkaStreams[] streams = new KafkaStreams[1];
        if (!System.getenv().containsKey("MISWIRED")) {
            Consumed<String, String> consumed = Consumed.with(Serdes.String(), Serdes.String());
            KStream<String, String> input = builder.stream(
                    topic, consumed.withTimestampExtractor((record, _) -> "untimed".equals(record.value()) ? -1 : 1));
            input.mapValues(value -> process(value, streams[0]))
                    .to(topic + "-out", Produced.with(Serdes.String(), Serdes.String()));
        }
        streams[0] = new KafkaStreams(builder.build(), properties);
        streams[0].setUncaughtExceptionHandler(_ -> StreamThreadExceptionResponse.REPLACE_THREAD);
        streams[0].start();
    }

    private static String process(String value, KafkaStreams streams) {
        while (value.matches("block|throw") && !Files.exists(Path.of(System.getenv("REPAIRED")))) {
            if (value.equals("throw")) {
                throw new IllegalStateException("cannot log in with " + System.getenv("DB_PASS"));
            }
            LockSupport.parkNanos(50_000_000);
        }
        return switch (value) {
            case "large" -> "x".repeat(2_000_000);
            case "reflect" -> reflect(streams);
            default -> System.getenv().getOrDefault(value, value);
        };
    }

    /** Reads what frameworks read. */
    private static String reflect(KafkaStreams streams) {
        try {
            Field topology = KafkaStreams.class.getDeclaredField("topologyMetadata");
            Field config = KafkaStreams.class.getDeclaredField("applicationConfigs");
            topology.setAccessible(true);
            config.setAccessible(true);
            return ((TopologyMetadata) topology.get(streams)).allFullSourceTopicNames() + " "
                    + ((StreamsConfig) config.get(streams)).getString("client.id") + " "
                    + TaskId.class.getField("topicGroupId").get(new TaskId(7, 1));
        } catch (ReflectiveOperationException e) {
            return e.toString();
        }
    }
}
