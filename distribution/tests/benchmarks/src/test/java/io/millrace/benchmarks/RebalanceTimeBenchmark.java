package io.millrace.benchmarks;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Measures the time from a consumer's subscription until the group is balanced and every member has received a record
 * from each of its partitions, with default settings.
 */
@Timeout(600)
class RebalanceTimeBenchmark {

    private static final int MEMBERS = 6;

    /** Divisible by every number of members. */
    private static final int PARTITIONS = 60;

    /** Keeps a join from coinciding with the heartbeats of the member before. */
    private static final Duration PAUSE = Duration.ofMillis(1_300);

    private static final Duration ROUND = Duration.ofMillis(25);

    private record Member(Consumer<byte[], byte[]> consumer, Set<TopicPartition> received) {}

    @TempDir
    private Path directory;

    @Test
    void run() throws Exception {
        ComparedFigures comparison = new ComparedFigures();
        try (ComparedCluster ours = ComparedCluster.millrace(directory.resolve("millrace"), 1)) {
            measure(ours, comparison);
        }
        try (ComparedCluster kafka = ComparedCluster.kafka(directory.resolve("kafka"), 1)) {
            measure(kafka, comparison);
        }
        comparison.print();
    }

    private static void measure(ComparedCluster cluster, ComparedFigures comparison) throws Exception {
        List<Member> members = new ArrayList<>();
        String topic = cluster.createTopic(PARTITIONS);
        try (Producer<byte[], byte[]> producer = new KafkaProducer<>(
                cluster.clientSettings(Map.of()), new ByteArraySerializer(), new ByteArraySerializer())) {
            while (members.size() < MEMBERS) {
                Member joining = new Member(
                        new KafkaConsumer<>(
                                cluster.clientSettings(Map.of("group.id", "billing", "group.protocol", "consumer")),
                                new ByteArrayDeserializer(),
                                new ByteArrayDeserializer()),
                        new HashSet<>());
                members.add(joining);
                members.forEach(member -> member.received().clear());
                long began = System.nanoTime();
                joining.consumer().subscribe(List.of(topic));
                while (!allConsume(members)) {
                    exchange(producer, topic, members);
                }
                if (members.size() > 1) {
                    comparison.add("join, s", cluster.name(), (System.nanoTime() - began) / 1e9);
                }
                for (long end = System.nanoTime() + PAUSE.toNanos(); System.nanoTime() < end; ) {
                    exchange(producer, topic, members);
                }
            }
        } finally {
            members.forEach(member -> member.consumer().close());
        }
    }

    private static boolean allConsume(List<Member> members) {
        return members.stream()
                .allMatch(member -> member.consumer().assignment().size() == PARTITIONS / members.size()
                        && member.received().containsAll(member.consumer().assignment()));
    }

    private static void exchange(Producer<byte[], byte[]> producer, String topic, List<Member> members)
            throws InterruptedException {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            producer.send(new ProducerRecord<>(topic, partition, null, new byte[1]));
        }
        producer.flush();
        members.forEach(member ->
                member.received().addAll(member.consumer().poll(Duration.ZERO).partitions()));
        Thread.sleep(ROUND);
    }
}
