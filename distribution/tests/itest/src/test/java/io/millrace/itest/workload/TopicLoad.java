package io.millrace.itest.workload;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** An idempotent producer that writes to one topic, and remembers where each record was acknowledged. */
abstract class TopicLoad implements Load {

    /** A record at its place in a topic. */
    record Entry(int partition, long offset, long timestamp, String key, String value) {
        static Entry of(ConsumerRecord<String, String> record) {
            return new Entry(record.partition(), record.offset(), record.timestamp(), record.key(), record.value());
        }
    }

    final SecuredCluster cluster;
    final String topic;
    final Queue<Entry> acknowledged = new ConcurrentLinkedQueue<>();
    private final KafkaProducer<String, String> producer;

    TopicLoad(SecuredCluster cluster, String topic, Map<String, String> config) throws Exception {
        this.cluster = cluster;
        this.topic = topic;
        cluster.createTopic(topic, config);
        producer = cluster.producer(Map.of("enable.idempotence", true));
    }

    @Override
    public void step(int number) throws Exception {
        write("key " + number % 100, "%-4000d".formatted(number));
    }

    final void write(String key, String value) throws Exception {
        RecordMetadata at =
                producer.send(new ProducerRecord<>(topic, key, value)).get();
        acknowledged.add(new Entry(at.partition(), at.offset(), at.timestamp(), key, value));
    }

    /** Returns the records of a topic, sorted like {@link #expected}. */
    final List<Entry> read(String name) {
        return byPartition(cluster.read(name).stream().map(Entry::of));
    }

    final List<Entry> expected() {
        return byPartition(acknowledged.stream());
    }

    private static List<Entry> byPartition(Stream<Entry> entries) {
        return entries.sorted(Comparator.comparingInt(Entry::partition)).toList();
    }

    @Override
    public long progress() throws Exception {
        return acknowledged.size();
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
    }
}
