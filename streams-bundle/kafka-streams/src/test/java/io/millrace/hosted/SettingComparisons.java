package io.millrace.hosted;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.ErrorHandlerContext;
import org.apache.kafka.streams.errors.LogAndContinueExceptionHandler;
import org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler;
import org.apache.kafka.streams.errors.ProductionExceptionHandler;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.TimestampExtractor;
import org.apache.kafka.streams.state.BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers;

/** Programs that run with each setting. */
final class SettingComparisons {

    private SettingComparisons() {}

    static Stream<Comparison> all() {
        return Stream.of(
                new Comparison(
                        "exception handlers",
                        Map.of(
                                "deserialization.exception.handler", LogAndContinueExceptionHandler.class.getName(),
                                "processing.exception.handler",
                                        LogAndContinueProcessingExceptionHandler.class.getName(),
                                "production.exception.handler", Resume.class.getName(),
                                "errors.dead.letter.queue.topic.name", "dead-letters"),
                        SettingComparisons::failing),
                new Comparison(
                        "exception handlers by their deprecated keys",
                        Map.of(
                                "default.deserialization.exception.handler",
                                        LogAndContinueExceptionHandler.class.getName(),
                                "processing.exception.handler",
                                        LogAndContinueProcessingExceptionHandler.class.getName(),
                                "default.production.exception.handler", Resume.class.getName()),
                        SettingComparisons::failing),
                new Comparison(
                        "no cache",
                        Map.of(
                                "statestore.cache.max.bytes",
                                "0",
                                "default.timestamp.extractor",
                                Doubled.class.getName(),
                                "dsl.store.suppliers.class",
                                InMemoryDslStoreSuppliers.class.getName(),
                                "auto.offset.reset",
                                "earliest"),
                        SettingComparisons::twoUpdatesPerRecord),
                new Comparison(
                        "no cache by its deprecated key, and settings that must not change results",
                        Map.of(
                                "cache.max.bytes.buffering", "0",
                                "consumer.auto.offset.reset", "latest",
                                "commit.interval.ms", "500",
                                "num.stream.threads", "2",
                                "max.task.idle.ms", "0",
                                "metadata.max.age.ms", "1000",
                                "topic.segment.ms", "60000",
                                "windowstore.changelog.additional.retention.ms", "60000"),
                        SettingComparisons::twoUpdatesPerRecord));
    }

    private static void twoUpdatesPerRecord(StreamsBuilder builder) {
        builder.<String, String>stream("a")
                .flatMapValues(value -> List.of(value, "+"))
                .groupByKey()
                .reduce(DslComparisons::concat)
                .toStream()
                .to("reduced");
    }

    /** Fails for some records in each of the deserializer, a processor and the serializer. */
    private static void failing(StreamsBuilder builder) {
        builder.stream(
                        "a",
                        Consumed.with(
                                Serdes.String(),
                                Serdes.<String>serdeFrom(
                                        Serdes.String().serializer(), (_, bytes) -> failAt(0, Comparison.text(bytes)))))
                .mapValues(value -> failAt(1, value))
                .to(
                        "survivors",
                        Produced.with(
                                Serdes.String(),
                                Serdes.<String>serdeFrom(
                                        (_, value) -> Comparison.bytes(failAt(2, value)),
                                        Serdes.String().deserializer())));
    }

    private static String failAt(int remainder, String value) {
        if (value.hashCode() % 5 == remainder) {
            throw new IllegalArgumentException("cannot handle " + value);
        }
        return value;
    }

    /** Skips each record that cannot be written. */
    public static final class Resume implements ProductionExceptionHandler {

        @Override
        public void configure(Map<String, ?> config) {
            // It has no settings.
        }

        @Override
        public Response handleError(ErrorHandlerContext context, ProducerRecord<byte[], byte[]> record, Exception e) {
            return Response.resume();
        }

        @Override
        @SuppressWarnings("rawtypes") // As declared by Kafka Streams.
        public Response handleSerializationError(
                ErrorHandlerContext context, ProducerRecord record, Exception e, SerializationExceptionOrigin origin) {
            return Response.resume();
        }
    }

    /** Doubles each record's timestamp. */
    public static final class Doubled implements TimestampExtractor {

        @Override
        public long extract(ConsumerRecord<Object, Object> record, long partitionTime) {
            return record.timestamp() * 2;
        }
    }
}
